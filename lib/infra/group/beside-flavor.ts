const EMPTY_SCRIPT = /^(?:#![^\n]*|<powershell><\/powershell>)?$/;

/** Whether rendered user data has any commands. */
export const userDataHasCommands = (script: string): boolean => !EMPTY_SCRIPT.test(script.trim());

const marked = new WeakSet<object>();

/** Marks a group's props so that its `userData` runs after its flavor's boot script, in addition to it. */
export function markUserDataToRunAfterFlavor<Props extends object>(props: Props): Props {
  marked.add(props);
  return props;
}

export const runsUserDataAfterFlavor = (props: object): boolean => marked.has(props);

/**
 * Combines the flavor and the user's commands into a `combo` flavor. The commands come last, so that a failed download cannot keep
 * a member's server from starting. Without commands the flavor is returned unchanged, so that no instance is replaced.
 */
export const flavorWithUserData = (flavor: unknown, script: string): unknown =>
  userDataHasCommands(script)
    ? {
        Plugin: 'combo',
        Properties: [flavor, { Plugin: 'vanilla', Properties: { Init: script.split('\n') } }],
      }
    : flavor;
