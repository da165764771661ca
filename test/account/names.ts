/** Every stack of this program begins so. */
export const STACK = 'HoldfastTry';

/** The stack of what only a run needs, beside the one of the control plane. */
export const watchStackOf = (stack: string): string => stack.replace(STACK, `${STACK}Watch`);

/** The stack, and the control plane, of the production page's app. */
export const productionStackOf = (stack: string): string => stack.replace(STACK, `${STACK}Prod`);

/** The names of a run's control planes. */
export const planesOf = (stack: string): string[] => [stack, productionStackOf(stack)];

/** All stacks that a run may create. */
export const stacksOf = (stack: string): readonly string[] => [...planesOf(stack), watchStackOf(stack)];

/** The group of the pet with a volume. */
export const LEDGER = 'ledger';

/** The ensemble that `--full` founds, as its members' role names it. */
export const CLUSTER = 'try';

/** A document of Systems Manager that a run asks a question with. */
export const documentOf = (stack: string): string => `${stack}-question`;

/** The path of the secrets that a run asks its questions with. No group uses that cluster. */
export const questionPathOf = (stack: string): string => `/holdfast/${stack}/question`;

/** On the instances of a run beside the tag of its control plane: nothing without both is ever ended. */
export const TRY_TAG = 'holdfast-try';
/** On its stacks: who made them, as `HOST/PID`. */
export const RUN_TAG = 'holdfast-try-run';

/** The group, and the construct, whose deployment `--full` cancels. */
export const CANCELLED = 'cancelled';

/** The `StatefulGroup` that `--full` deploys and shrinks. */
export const STATEFUL = 'stateful';
