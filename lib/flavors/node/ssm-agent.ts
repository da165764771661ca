import { compactScript } from '../script/compact-script.js';
import { SAVED_BOOT_SCRIPT_PATH, shellLinesThatSaveScript } from './kept-script.js';

const installer = compactScript(import.meta.url, './ssm-agent.sh');

/**
 * The path at which the SSM agent's installer saves the boot script that follows it. It cannot be `SAVED_BOOT_SCRIPT_PATH`, from
 * which the installer itself runs on a pet with volumes or a warm instance.
 */
const NEXT_SCRIPT = `${SAVED_BOOT_SCRIPT_PATH}.next`;

/** A boot script that installs the SSM agent unless the image has one, and then runs `script`, in any language. */
export const prependSsmAgentInstaller = (script: string): string =>
  [
    '#!/bin/bash',
    installer().trimEnd(),
    ...(script === '' ? [] : [...shellLinesThatSaveScript(script, NEXT_SCRIPT), `exec ${NEXT_SCRIPT}`]),
    '',
  ].join('\n');
