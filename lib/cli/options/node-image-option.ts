import { resolve } from 'node:path';
import type { CommandArguments, NodeImage } from '../command.js';
import { usageError } from '../failure.js';

const RELEASES = { 12: 'bookworm', 13: 'trixie' } as const;

/** The pattern of a Debian package name (Debian Policy Manual, 5.6.1). */
const PACKAGE = /^[a-z0-9][a-z0-9+.-]{1,99}$/;

/** The image that `up` gives real nodes; `undefined` if no flag names one. */
export const nodeImageOf = (given: CommandArguments, folder: string): NodeImage | undefined => {
  const [root, debian] = [given.text('nodeRoot'), given.text('nodeDebian')];
  const packages = given.texts('nodePackages').flatMap((list) => list.split(','));
  if (root !== undefined) {
    if (debian !== undefined || packages.length > 0)
      throw usageError('--node-root is a complete image; leave out --node-packages and --node-debian');
    return { root: resolve(folder, root) };
  }
  if (debian === undefined && packages.length === 0) return undefined;
  if (debian !== undefined && debian !== '12' && debian !== '13')
    throw usageError(`--node-debian is ${JSON.stringify(debian)}; give 12 or 13`);
  const wrong = packages.find((name) => !PACKAGE.test(name));
  if (wrong !== undefined)
    throw usageError(
      `--node-packages has ${JSON.stringify(wrong)}; give names of Debian packages, such as jq,patroni`,
    );
  return { release: RELEASES[debian ?? '12'], packages };
};
