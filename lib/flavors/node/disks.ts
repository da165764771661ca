import { BOOTHOOK_HEADER } from '../../core/spec/user-data.js';
import type { VolumeMount } from '../../ports/flavor.js';
import { compactScript } from '../script/compact-script.js';
import { buildBareBootScript } from './boot-script.js';
import { SAVED_BOOT_SCRIPT_PATH, shellLinesThatSaveScript } from './kept-script.js';

const mountDisks = compactScript(import.meta.url, './disks.sh');

/** The distribution's services that a flavor's boot script names in its setting `Replaces`. They must not start on the volume. */
const replacedBy = (script: string): string =>
  [...script.matchAll(/^Replaces='([\w. -]+)'$/gm)].map(([, units]) => units).join(' ');

/**
 * cloud-init's folder for the current instance. Each instance ID has its own, so an instance that is launched from an image of this
 * one starts anew.
 */
const INSTANCE = '/var/lib/cloud/instance';

/**
 * Wraps the mounts in a boothook. cloud-init runs a boothook at every boot, in `cloud-init.service`: before
 * `network-online.target`, and on Debian and Ubuntu before `sysinit.target` (cloud-init, `systemd/cloud-init.service.tmpl`).
 * Version 22 swallows its output (`handlers/boot_hook.py`). The script is left where cloud-init finds user scripts, and so runs at
 * its usual time.
 */
const asBoothook = (mounts: string, script: string): string =>
  [
    BOOTHOOK_HEADER,
    '#!/bin/bash',
    `[ ! -e ${INSTANCE}/holdfast ] || exit 0`,
    `: >${INSTANCE}/holdfast`,
    'exec > >(tee -a /var/log/cloud-init-output.log >/dev/console) 2>&1',
    mounts.slice(mounts.indexOf('\n') + 1),
    ...(script === ''
      ? []
      : [
          ...shellLinesThatSaveScript(script),
          `ln -s ${SAVED_BOOT_SCRIPT_PATH} ${INSTANCE}/scripts/holdfast`,
        ]),
    '',
  ].join('\n');

/**
 * Returns a boot script that mounts the volumes, and runs `script`, in any language, only if that succeeds. Its setting `Disks`
 * lists each volume's ID, device letter and mount point, and `new` if it may be formatted.
 */
export const prependVolumeMountsToScript = (disks: readonly VolumeMount[], script: string): string => {
  const words = disks.map(({ volume, letter, mount, blank }) =>
    [volume, letter, mount, blank ? 'new' : 'kept'].join(':'),
  );
  const mounts = buildBareBootScript(
    'disks',
    { Disks: words.join(' '), Replaces: replacedBy(script) },
    mountDisks(),
  );
  const mountsOrEnds = `${mounts.trimEnd()} || exit 1`;
  if (disks.some(({ beforeServices }) => beforeServices)) return asBoothook(mountsOrEnds, script);
  if (script === '') return mounts;
  return [mountsOrEnds, ...shellLinesThatSaveScript(script), `exec ${SAVED_BOOT_SCRIPT_PATH}`, ''].join('\n');
};
