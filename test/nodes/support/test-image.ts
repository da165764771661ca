import {
  buildGuestImage,
  type DebianRelease,
  type GuestImage,
  type ImageLayer,
  type ImageOverlayFolders,
} from '../../../lib/local/real/guest-image.js';
import { softwareImage } from '../../../lib/local/real/software-image.js';

/** What instances boot. `plain` is no image: no systemd, and this machine's own root. */
export type TestImage = GuestImage | 'plain';

const NODES = process.env.HOLDFAST_NODES ?? 'bookworm';
if (NODES !== 'bookworm' && NODES !== 'trixie' && NODES !== 'plain')
  throw new Error(`HOLDFAST_NODES is "${NODES}"; set it to bookworm, trixie or plain`);

export const RELEASE: DebianRelease = NODES === 'plain' ? 'bookworm' : NODES;

/** The image of a suite that names none. */
export const DEFAULT_IMAGE: TestImage = NODES === 'plain' ? NODES : softwareImage(RELEASE);

/** Debian with systemd and cloud-init, and these layers. */
export const bareImage = (...layers: readonly ImageLayer[]): GuestImage => ({ release: RELEASE, layers });

/** The image with all flavors' software, and these layers. */
export const softwareImageWith = (...layers: readonly ImageLayer[]): GuestImage =>
  bareImage(...softwareImage(RELEASE).layers, ...layers);

/** A source that is gone, as a release's backports are after some years. The installer of `postgres` needs all sources, and waits. */
export const retiredBackports = (mirror = 'file:/var/local/packages'): ImageLayer => ({
  name: 'retired-backports',
  script: `echo 'deb ${mirror} stable-backports main' >/etc/apt/sources.list.d/backports.list`,
});

export const built = async (image: TestImage): Promise<ImageOverlayFolders | undefined> =>
  image === 'plain'
    ? undefined
    : buildGuestImage(image, (name) => process.stderr.write(`building the image ${name}\n`));
