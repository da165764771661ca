import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { lastLine } from '../../core/text/last-line.js';
import { runProgramOrThrow } from './run-program.js';
import { shellFile } from './shell-file.js';

export type DebianRelease = 'bookworm' | 'trixie';

/** One step of an image, applied in the order of these fields. */
export interface ImageLayer {
  /** The layer's name, which becomes part of its folder's name in the cache. */
  readonly name: string;
  /** Debian packages to install, without recommendations. Their services are enabled, as Debian leaves them. */
  readonly packages?: readonly string[];
  /** Packages for a repository inside the image, so that `apt-get install` works without a network. */
  readonly offers?: readonly string[];
  /** Maps paths in the image to paths on this machine. The cache compares only the files' sizes. */
  readonly files?: Readonly<Record<string, string>>;
  /** A bash script that runs as root inside the image. */
  readonly script?: string;
}

/** Debian with systemd and cloud-init, and the layers on top of it. */
export interface GuestImage {
  readonly release: DebianRelease;
  readonly layers: readonly ImageLayer[];
}

/** The folders of an image's overlay, topmost first. */
export type ImageOverlayFolders = readonly string[];

const CACHE = '/var/cache/holdfast/images';
const BUILD_ROOT = shellFile(import.meta.url, './build-root.sh');
const BUILD_LAYER = shellFile(import.meta.url, './build-layer.sh');

/** The part of Debian's cloud images that boot scripts can rely on. */
const BASE = 'systemd-sysv,dbus,cloud-init,ca-certificates,curl,openssl,iproute2,e2fsprogs,procps';

/**
 * Builds a folder unless it is there, one process at a time. An interrupted build leaves no folder under the final name.
 * Arguments: the folder, the folder of its inputs, the command, which builds in `<folder>.new`.
 */
const ONCE = `folder=$1 inputs=$2; shift 2
exec 9>"$folder.lock"; flock 9
[ ! -d "$folder" ] || exit 0
rm -rf --one-file-system "$folder.new" && mv "$inputs" "$folder.new" || exit
unshare --mount --pid --fork --kill-child --mount-proc "$@" >"$folder.log" 2>&1 9>&- || { tail -n 20 "$folder.log" >&2; exit 1; }
rm -rf "$folder.new/files" && mv "$folder.new" "$folder"`;

/**
 * Builds the parts of an image that are not in the cache yet. Needs root, `mmdebstrap` and apt's mirror.
 * @param onBuild called with the name of each part that has to be built, which can take minutes.
 * @param onProgress called every few seconds of a build with the newest line of its log.
 */
export async function buildGuestImage(
  { release, layers }: GuestImage,
  onBuild: (name: string) => void = () => {},
  onProgress: (line: string) => void = () => {},
): Promise<ImageOverlayFolders> {
  const base = folderFor(release, [BUILD_ROOT, BASE]);
  if (!existsSync(base)) {
    onBuild(release);
    await buildOnce(base, { name: release }, BUILD_ROOT, [release, BASE]).finally(
      followLog(base, onProgress),
    );
  }
  const built = [join(base, 'root')];
  for (const layer of layers) {
    const { name, packages = [], offers = [], files = {}, script } = layer;
    const sizes = Object.entries(files).map(([path, source]) => [path, statSync(source).size]);
    const folder = folderFor(`${release}-${name}`, [BUILD_LAYER, built, packages, offers, sizes, script]);
    if (!existsSync(folder)) {
      onBuild(`${release}-${name}`);
      const args = [join(base, 'apt'), built.join(':'), packages.join(' '), offers.join(' ')];
      await buildOnce(folder, layer, BUILD_LAYER, args).finally(followLog(folder, onProgress));
    }
    built.unshift(join(folder, 'root'));
  }
  return built;
}

const PROGRESS_MS = 5_000;

/**
 * Reports the newest line of a build's log every few seconds.
 * @returns a function that stops the reports.
 */
const followLog = (folder: string, onProgress: (line: string) => void): (() => void) => {
  let shown = '';
  const timer = setInterval(() => {
    const line = existsSync(`${folder}.log`) ? lastLine(readFileSync(`${folder}.log`, 'utf8')) : '';
    if (line !== shown) onProgress(line.slice(0, 76));
    shown = line;
  }, PROGRESS_MS);
  return () => clearInterval(timer);
};

const folderFor = (name: string, recipe: unknown): string =>
  join(CACHE, `${name}-${createHash('sha256').update(JSON.stringify(recipe)).digest('hex').slice(0, 12)}`);

const buildOnce = async (folder: string, layer: ImageLayer, build: string, args: readonly string[]) => {
  mkdirSync(CACHE, { recursive: true });
  const inputs = mkdtempSync(join(CACHE, 'inputs-'));
  try {
    mkdirSync(join(inputs, 'files'));
    for (const [path, source] of Object.entries(layer.files ?? {})) {
      mkdirSync(dirname(join(inputs, 'files', path)), { recursive: true });
      // On Node 24, `cpSync` keeps the links inside a folder despite `dereference`.
      await runProgramOrThrow('cp', ['-RLT', '--preserve=mode', '--', source, join(inputs, 'files', path)]);
    }
    writeFileSync(join(inputs, 'script'), layer.script ?? '');
    writeFileSync(join(inputs, 'build'), build);
    const command = ['bash', `${folder}.new/build`, `${folder}.new`, ...args];
    await runProgramOrThrow('bash', ['-c', ONCE, 'build', folder, inputs, ...command]);
  } finally {
    rmSync(inputs, { recursive: true, force: true });
  }
};
