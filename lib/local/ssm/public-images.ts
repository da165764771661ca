import type { LocalImage } from '../ec2/world.js';

/** Aliases under which AWS and distributions publish their newest images; each ends in, or holds, an architecture. */
const ALIASES: readonly RegExp[] = [
  /^\/aws\/service\/ami-amazon-linux-latest\/[\w.-]{0,200}(x86_64|arm64)[\w-]*$/,
  /^\/aws\/service\/debian\/release\/\d+\/latest\/(amd64|arm64)$/,
  /^\/aws\/service\/canonical\/ubuntu\/server\/[\w.]+\/stable\/[\w.]+\/(amd64|arm64)\/hvm\/[\w-]+\/ami-id$/,
];

const UBUNTU_SUFFIX = 'ubuntu';

/**
 * Returns the image for a public SSM alias: the last listed one with the alias's architecture, or `undefined` for an unknown alias.
 * Ubuntu's root device differs from that of Amazon Linux and Debian, so its aliases get a copy of that image, which the account may
 * not have yet.
 */
export function resolvePublicImageAlias(name: string, images: readonly LocalImage[]): LocalImage | undefined {
  const architecture = ALIASES.map((alias) => alias.exec(name)?.[1]).find((found) => found !== undefined);
  if (architecture === undefined) return undefined;
  const wanted = architecture === 'arm64' ? 'arm64' : 'x86_64';
  const image = images.findLast((it) => it.architecture === wanted && !it.id.endsWith(UBUNTU_SUFFIX));
  if (image === undefined || !name.includes('/ubuntu/')) return image;
  return {
    ...image,
    id: `${image.id}${UBUNTU_SUFFIX}`,
    name: `${image.name}-${UBUNTU_SUFFIX}`,
    rootDevice: '/dev/sda1',
  };
}
