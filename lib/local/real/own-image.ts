import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { DebianRelease, GuestImage, ImageLayer, ImageOverlayFolders } from './guest-image.js';

/**
 * An image layer that disables the systemd services which the layers below have enabled. It relies on `/etc/machine-id`, which the
 * base image's last step writes.
 */
export const DISABLE_SERVICES_LAYER: ImageLayer = {
  name: 'without-services',
  script: "find /etc/systemd/system -path '*.wants/*' -type l -newer /etc/machine-id -delete",
};

/** Debian with a user's packages. Their services are disabled, so that the boot script decides what runs. */
export const imageWithPackages = (release: DebianRelease, packages: readonly string[]): GuestImage => ({
  release,
  layers: [{ name: 'packages', packages: [...new Set(packages)].sort() }, DISABLE_SERVICES_LAYER],
});

const NEEDED = {
  systemd: 'usr/lib/systemd/systemd',
  'cloud-init': 'usr/bin/cloud-init',
  curl: 'usr/bin/curl',
};

/** A user's root file system as an image. Instances write to overlays, so the folder never changes. */
export const imageFromRootFolder = (folder: string): ImageOverlayFolders => {
  if (/[:,\s]/.test(folder))
    throw new Error(`an overlay cannot use "${folder}": move it to a path without spaces, ":" and ","`);
  const missing = Object.entries(NEEDED).filter(([, path]) => !existsSync(join(folder, path)));
  if (missing.length === 0) return [folder];
  const names = missing.map(([name]) => name).join(', ');
  throw new Error(`"${folder}" lacks ${names}: give the folder of an unpacked or mounted root file system`);
};
