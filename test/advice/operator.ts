import { expect } from 'vitest';
import { type ControlPlane, holdfast } from './command-line.js';

export { holdfast };

interface Step {
  readonly kind: string;
  readonly does: string;
  readonly command?: string;
  readonly target?: string;
  readonly until?: string;
  readonly precondition?: string;
  readonly loses?: string;
}

interface Status {
  readonly items: readonly {
    readonly group?: string;
    readonly diagnosis?: { readonly kind: string };
    readonly steps?: readonly Step[];
  }[];
  readonly progressing?: readonly unknown[];
}

/** The effects of the steps that are no commands. The operator does not see them, and any other such step changes nothing. */
export interface Remedies {
  /** The value that a person would give each key of the document. */
  readonly edit?: Readonly<Record<string, unknown>>;
  readonly account?: Readonly<Record<string, () => unknown>>;
  /** Ends a passing fault, while the operator waits. */
  readonly passes?: () => unknown;
  /** The command by which the operator ends a hold that a step has set. */
  readonly afterwards?: string;
  /** The cause of a notice that the steps themselves leave. */
  readonly leaves?: string;
  /** Whether a step may lose data now; never, by default. */
  readonly mayLoseData?: () => boolean;
}

const MOST_CHANGES = 3;
const POLL_MS = 60_000;
/** How long a change gets to take effect: the longest back-off, and a boot. */
const EFFECT_MS = 20 * 60_000;
const OPEN_WAIT_MS = 10 * 60_000;
/** How long an instance gets to boot after the end of a wait. */
const BOOT_MS = 3 * 60_000;
/** Known independently of the advice, so that a missing warning is noticed. */
const LOSES_DATA = / (?:flavor recover|flavor restore|volume forget|group destroy-instance) /;

const problemsIn = ({ items }: Status) => items.filter(({ diagnosis }) => diagnosis !== undefined);

const pollStatus = async (
  plane: ControlPlane,
  ms: number,
  isDone: (status: Status) => boolean,
): Promise<Status> => {
  for (const end = plane.clock.now() + ms; ; await plane.clock.advance(POLL_MS)) {
    const status: Status = JSON.parse((await holdfast(plane, 'status --json')).out);
    if (isDone(status) || plane.clock.now() >= end) return status;
  }
};

export const untilReported = async (plane: ControlPlane, cause: string): Promise<void> => {
  const causes = (status: Status) => problemsIn(status).map(({ diagnosis }) => diagnosis?.kind);
  const status = await pollStatus(plane, 60 * 60_000, (it) => causes(it).includes(cause));
  expect(causes(status), (await holdfast(plane, 'status')).out).toContain(cause);
};

/** Such as `wait`, `edit Scaling.Max`, `account quota` or `group rollback web`. */
const nameOf = ({ kind, target, command }: Step): string =>
  target === undefined
    ? (command?.replace('holdfast ', '').replace(/ (?:i|vol|m)-\S+/, '') ?? kind)
    : `${kind} ${target}`;

/**
 * An operator who sees only `status --json`, and takes the first step that it has not tried.
 * @returns the steps that it took, without those that only inspect.
 */
export const followAdvice = async (plane: ControlPlane, remedies: Remedies): Promise<readonly string[]> => {
  const tried = new Map<string, string>();
  const named = (...kinds: string[]) =>
    [...tried].flatMap(([name, kind]) => (kinds.includes(kind) ? name : []));
  const openIn = (status: Status) =>
    problemsIn(status).filter(({ diagnosis }) => diagnosis?.kind !== remedies.leaves);
  const isOver = (status: Status) => openIn(status).length === 0 && status.progressing === undefined;
  for (let pause = 0; ; ) {
    await pollStatus(plane, pause, isOver);
    const status = await pollStatus(plane, EFFECT_MS, (it) => isOver(it) || openIn(it).length > 0);
    if (isOver(status)) return named('wait', 'command', 'edit', 'account');
    const offered = openIn(status).flatMap(({ group, steps = [] }) =>
      steps.map((step) => ({ ...step, group })),
    );
    for (const { steps } of problemsIn(status))
      expect(steps?.[0]?.loses, 'the loss of a first step').toBeUndefined();
    for (const { kind, command } of offered) await expectAccepted(plane, kind, command);
    const step = offered.find((it) => !tried.has(nameOf(it)));
    if (step !== undefined) tried.set(nameOf(step), step.kind);
    if (step === undefined || named('command', 'edit', 'account').length > MOST_CHANGES)
      throw new Error(
        `the advice did not end the incident: ${[...tried.keys()].join(', ')}\n${(await holdfast(plane, 'status')).out}`,
      );
    pause = await take(plane, step, remedies);
  }
};

/** Every offered command has to be accepted, not only the one that is taken. Those that cannot pretend are tried when they are taken. */
const expectAccepted = async (plane: ControlPlane, kind: string, command = ''): Promise<void> => {
  if (!command.startsWith('holdfast ') || (kind !== 'command' && kind !== 'inspect')) return;
  const line = command.replace('holdfast ', '');
  if (kind === 'inspect' && !line.startsWith('group ')) return;
  if (line.endsWith(' --end')) return;
  if (kind === 'command' && !(await holdfast(plane, `${line} --help`)).out.includes('--pretend')) return;
  const { exitCode, err } = await holdfast(plane, kind === 'inspect' ? line : `${line} --pretend`);
  if (exitCode !== 0) throw new Error(`status offers "${command}", which is refused: ${err}`);
};

/** @returns how long the step gets to take effect. */
const take = async (
  plane: ControlPlane,
  step: Step & { readonly group?: string },
  remedies: Remedies,
): Promise<number> => {
  const { kind, command = '', target = '', until, group = '' } = step;
  if (step.loses !== undefined || LOSES_DATA.test(command)) {
    expect(step).toMatchObject({ precondition: expect.any(String), loses: expect.any(String) });
    if (!remedies.mayLoseData?.()) throw new Error(`"${nameOf(step)}" loses data needlessly`);
  }
  if (kind === 'wait') {
    await remedies.passes?.();
    return until === undefined ? OPEN_WAIT_MS : Date.parse(until) - plane.clock.now() + BOOT_MS;
  }
  if (kind === 'inspect' && command === '') return 0;
  if (kind === 'account') {
    await remedies.account?.[target]?.();
    return EFFECT_MS;
  }
  const value = remedies.edit?.[target];
  const [, removed] = /, and remove ([\w.]+)/.exec(step.does) ?? [];
  expect(command).toMatch(/^holdfast /);
  const { exitCode, err } = await holdfast(plane, command.replace('holdfast ', ''), {
    types: [],
    replies: (question) =>
      question.includes('[y/N]') ? 'y' : question.includes('Type the name') ? group : '',
    edits: (text) => {
      if (value === undefined) return text;
      const rest = removed === undefined ? text : withKey(text, `Instance.Properties.${removed}`, undefined);
      const edited = withKey(rest, target, value);
      return step.does.includes('"Abandon"') ? withKey(edited, 'Abandon', remedies.edit?.Abandon) : edited;
    },
  });
  expect(exitCode, `${command}: ${err}`).toBe(0);
  if (kind === 'command' && remedies.afterwards !== undefined) {
    await plane.clock.advance(EFFECT_MS);
    expect((await holdfast(plane, remedies.afterwards)).exitCode).toBe(0);
  }
  return kind === 'inspect' ? 0 : EFFECT_MS;
};

export const withKey = (text: string, key: string, value: unknown): string => {
  const document = JSON.parse(text);
  const path = key.split('.');
  let parent = document.Properties;
  for (const name of path.slice(0, -1)) parent = parent[name] ??= {};
  parent[path.at(-1) ?? ''] = value;
  return JSON.stringify(document);
};
