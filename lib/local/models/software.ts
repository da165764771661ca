import { unpackedUserData } from '../cloud-init.js';

/** The settings at the top of a flavor's boot script. */
export interface BootScriptSettings {
  /** The flavor's name, such as `swarm/manager`. */
  readonly flavor: string;
  readonly settings: Readonly<Record<string, string>>;
}

/** Whether a boot script ends with the shutdown of a warm instance. */
export const isWarmPoolUserData = (userData: string | undefined): boolean =>
  userData !== undefined &&
  unpackedUserData(Buffer.from(userData, 'base64')).toString('utf8').endsWith('\nsync\nshutdown -P now\n');

const SETTING = /^([A-Z][A-Za-z0-9]*)='([^']*)'$/;

/**
 * Reads each flavor's settings from user data: lines of `Name='value'`, the first of which names the flavor. Other boot
 * scripts give none.
 * @param userData base64, as EC2 stores it.
 */
export const parseBootScriptSettings = (userData: string | undefined): readonly BootScriptSettings[] => {
  if (userData === undefined) return [];
  const found: { flavor: string; settings: Record<string, string> }[] = [];
  let open: Record<string, string> | undefined;
  for (const line of unpackedUserData(Buffer.from(userData, 'base64')).toString('utf8').split('\n')) {
    const [, name, value] = SETTING.exec(line) ?? [];
    if (name === undefined || value === undefined) open = undefined;
    else if (name === 'Flavor') {
      open = {};
      found.push({ flavor: value, settings: open });
    } else if (open !== undefined) open[name] = value;
  }
  return found;
};
