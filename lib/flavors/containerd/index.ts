import type { Flavor, NodeDocument, ProbeAnswer } from '../../ports/flavor.js';
import { buildBootScript } from '../node/boot-script.js';
import { defineDocument } from '../node/documents.js';
import { flavorPropertyValidator } from '../property-issues.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';
import { judgeContainerdCheck } from './judge.js';
import { type ContainerdProperties, containerdSchema } from './schema.js';

export { containerdSchema } from './schema.js';

const boot = compactScript(import.meta.url, './boot.sh');

const containerdCheckDocument: NodeDocument = defineDocument({
  name: 'containerd-look',
  kind: 'look',
  description: "Reports the state of the node's containerd task, and probes it",
  parameters: {},
  timeoutSeconds: 30,
  script: documentScript(import.meta.url, './look.sh'),
});

/**
 * The flavor for instances that run one OCI image without Docker. An instance is healthy if the task that the boot script started
 * runs and passes its probe; one whose task has exited is replaced, not restarted. Members are independent, so there is no drain
 * and no quorum.
 */
export const containerdFlavor: Flavor = {
  name: 'containerd',

  documents: [containerdCheckDocument],

  validate: flavorPropertyValidator(containerdSchema),

  prepare: (properties) => ({
    init: buildBootScript('containerd', settingsOf(containerdSchema.parse(properties)), boot()),
    tags: {},
  }),

  probe: () => ({
    kind: 'each',
    command: { document: containerdCheckDocument.name, parameters: {}, timeoutSeconds: 60 },
  }),

  judge: (_properties, _context, members, answer) =>
    new Map(members.map(({ id }) => [id, judgeContainerdCheck(outputs(answer).get(id))])),

  members: () => undefined,

  drain: () => undefined,

  quorum: () => undefined,

  keepsVolumes: () => true,

  canBeWarm: () => true,
};

const outputs = (answer: ProbeAnswer) =>
  answer.kind === 'output' ? answer.byInstance : new Map<never, never>();

const settingsOf = (properties: ContainerdProperties): Readonly<Record<string, string>> => {
  const { Image, Archive, Args = [], Env = {}, Memory, Probe } = properties;
  return {
    Image,
    Archive: Archive?.URL ?? Archive?.Path ?? '',
    Sum: Archive?.SHA256 ?? '',
    Args: strings(Args),
    Env: strings(Object.entries(Env).map(([name, value]) => `${name}=${value}`)),
    Memory: Memory === undefined ? '' : String(Memory),
    ProbeKind: probeKind(Probe),
    ProbePort: String(Probe?.HTTP?.Port ?? Probe?.TCP?.Port ?? ''),
    ProbePath: Probe?.HTTP?.Path ?? '',
  };
};

const probeKind = (probe: ContainerdProperties['Probe']): string => {
  if (probe === undefined) return '';
  return probe.HTTP === undefined ? 'tcp' : 'http';
};

/** Encodes NUL-terminated strings as base64, so that any text passes through the shell. */
const strings = (all: readonly string[]): string =>
  Buffer.from(all.map((one) => `${one}\0`).join('')).toString('base64');
