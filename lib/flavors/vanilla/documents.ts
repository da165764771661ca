import type { NodeCommand, NodeDocument } from '../../ports/flavor.js';
import {
  BASE64_PARAMETER_PATTERN,
  defineDocument,
  encodeBase64Text,
  encodeCommandParameter,
} from '../node/documents.js';
import { documentScript } from '../script/document-script.js';
import { type HealthCheck, healthCheckLimitsOf, type StopCommand, stopTimeoutSeconds } from './schema.js';

const NUMBER = '^[0-9]{1,5}$';

export const vanillaCheckDocument: NodeDocument = defineDocument({
  name: 'vanilla-look',
  kind: 'look',
  description: 'Runs the health check that a user declared for a node',
  parameters: {
    Kind: { description: 'Type of check', pattern: '^(?:http|tcp|command)$' },
    Port: { description: 'Port for http and tcp; otherwise 0', pattern: NUMBER },
    Text: { description: 'The path or the command, in base64', pattern: BASE64_PARAMETER_PATTERN },
    Timeout: { description: 'Timeout of one check, in seconds', pattern: NUMBER },
    Interval: { description: 'Seconds between failures that count', pattern: NUMBER },
    Threshold: { description: 'Failures in a row that make it unhealthy', pattern: NUMBER },
  },
  timeoutSeconds: 30,
  script: documentScript(import.meta.url, './look.sh'),
});

export const vanillaStopDocument: NodeDocument = defineDocument({
  name: 'vanilla-stop',
  kind: 'act',
  description: 'Runs the stop command that a user declared for a node',
  parameters: {
    Text: { description: 'The command, in base64', pattern: BASE64_PARAMETER_PATTERN },
    Timeout: { description: 'Seconds after which it is killed', pattern: NUMBER },
  },
  timeoutSeconds: 3_660,
  script: documentScript(import.meta.url, './stop.sh'),
});

export const firstBootResultDocument: NodeDocument = defineDocument({
  name: 'vanilla-first-boot',
  kind: 'look',
  description: "Reads the result of a node's boot script from the log of cloud-init",
  parameters: {},
  timeoutSeconds: 30,
  script: documentScript(import.meta.url, './first-boot.sh'),
});

/** The search is a document of its own, because it can take longer than a health check waits for the boot script's result. */
export const volumeWritesDocument: NodeDocument = defineDocument({
  name: 'vanilla-writes',
  kind: 'look',
  description: "Searches a pet's volumes for a file that its instance has written",
  parameters: {},
  timeoutSeconds: 30,
  script: documentScript(import.meta.url, './writes.sh'),
});

export const vanillaCheckCommand = (check: HealthCheck): NodeCommand => {
  const { HTTP, TCP, Command = '' } = check;
  const { timeout, interval, threshold } = healthCheckLimitsOf(check);
  const kind = HTTP ? 'http' : TCP ? 'tcp' : 'command';
  return {
    document: vanillaCheckDocument.name,
    parameters: {
      Kind: kind,
      Port: String(HTTP?.Port ?? TCP?.Port ?? 0),
      Text: HTTP?.Path === undefined ? encodeCommandParameter(Command) : encodeBase64Text(HTTP.Path),
      Timeout: String(timeout),
      Interval: String(interval),
      Threshold: String(threshold),
    },
    timeoutSeconds: 60,
  };
};

export const vanillaStopCommand = (command: StopCommand): NodeCommand => ({
  document: vanillaStopDocument.name,
  parameters: { Text: encodeCommandParameter(command.Command), Timeout: String(stopTimeoutSeconds(command)) },
  timeoutSeconds: 60,
});
