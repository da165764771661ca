import { SAVED_BOOT_SCRIPT_PATH, shellLinesThatSaveScript } from './kept-script.js';

/**
 * A boot script for the warm pool. It runs `script` with `HOLDFAST_WARM=1`, so that the script can avoid taking work,
 * and shuts down on success. cloud-init runs user data only at the first boot.
 */
export const warmPoolBootScript = (script: string): string =>
  [
    '#!/bin/bash',
    ...(script === ''
      ? []
      : [
          'mkdir -p /var/lib/holdfast',
          ...shellLinesThatSaveScript(script),
          `HOLDFAST_WARM=1 ${SAVED_BOOT_SCRIPT_PATH} || exit 1`,
        ]),
    'sync',
    'shutdown -P now',
    '',
  ].join('\n');
