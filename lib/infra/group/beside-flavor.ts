const EMPTY_SCRIPT = /^(?:#![^\n]*|<powershell><\/powershell>)?$/;

/** Whether rendered user data has any commands. */
export const userDataHasCommands = (script: string): boolean => !EMPTY_SCRIPT.test(script.trim());

const marked = new WeakSet<object>();

/** Marks the props of a group whose `userData` runs beside its flavor. */
export function markUserDataToRunAfterFlavor<Props extends object>(props: Props): Props {
  marked.add(props);
  return props;
}

export const runsUserDataAfterFlavor = (props: object): boolean => marked.has(props);

/**
 * The flavor and the user's commands as a combo. The commands come last, so that a failed download cannot keep a member's server
 * from starting. Without commands the flavor stays as it is, and so does the config hash.
 */
export const flavorWithUserData = (flavor: unknown, script: string): unknown =>
  userDataHasCommands(script)
    ? {
        Plugin: 'combo',
        Properties: [flavor, { Plugin: 'vanilla', Properties: { Init: script.split('\n') } }],
      }
    : flavor;
