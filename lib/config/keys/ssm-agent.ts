import { isJsonObject, type JsonObject } from '../../core/base/json.js';
import { installsSsmAgent } from '../../core/spec/user-data.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import type { FlavorRegistry } from '../../ports/flavor.js';
import { declaredBootScript } from '../own-script.js';
import type { KeyRules, ValidatedFlavorConfig } from './key-rules.js';

/** The script with the agent's installer before it, if the instance's properties ask for that. */
export const prependSsmInstallerIfRequested = (
  flavors: FlavorRegistry,
  instance: JsonObject,
  script: string,
): string => (installsSsmAgent(instance) ? flavors.withSsmAgent(script) : script);

const wrong = (message: string): readonly DocumentMistake[] => [
  { path: ['Instance', 'Properties', 'InstallSsmAgent'], message },
];

/** Checks that the boot script can run after the SSM agent's installer. */
const installerMistakes = (
  { Instance }: JsonObject,
  { flavor, properties, allocation, flavors, sizeIssue }: ValidatedFlavorConfig,
): readonly DocumentMistake[] => {
  const instance = isJsonObject(Instance) ? Instance.Properties : undefined;
  if (!isJsonObject(instance) || !installsSsmAgent(instance)) return [];
  if (instance.UserDataBase64 !== undefined)
    return wrong(
      'cannot be set together with UserDataBase64, which is passed on unchanged; write the script into RunInstancesInput.UserData',
    );
  for (const slot of allocation.kind === 'size' ? [undefined] : allocation.logicalIds) {
    const script = declaredBootScript(flavor, properties, allocation, slot, instance);
    if (script === undefined)
      return wrong(
        "would replace the launch template's user data; write the boot script into RunInstancesInput.UserData, or into the flavor",
      );
    if (script !== '' && !script.startsWith('#!'))
      return wrong(
        'needs a boot script that begins with "#!"; otherwise set it to false, and install the agent in your own user data',
      );
    const tooLong = sizeIssue(flavors.withSsmAgent(script));
    if (tooLong !== undefined) return wrong(`${tooLong}, with the agent's installer`);
  }
  return [];
};

export const ssmAgentRules: KeyRules = { flavorMistakes: installerMistakes };
