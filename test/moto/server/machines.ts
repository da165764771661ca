/**
 * What runs on the instances of an AWS that is not the local cloud's, told by lines of JSON what EC2 and Systems Manager want of it:
 * our models of swarm, etcd and the others or, with `MACHINES=real`, machines that execute user data and documents. Their calls of
 * Parameter Store go to that AWS, under their instance's role.
 */
import { createInterface } from 'node:readline';
import { S3Client } from '@aws-sdk/client-s3';
import { SSMClient } from '@aws-sdk/client-ssm';
import { nodeDocuments } from '../../../lib/flavors/index.js';
import { noPersistence } from '../../../lib/local/disk/persist.js';
import { defaultWorld } from '../../../lib/local/ec2/world.js';
import { noFaults } from '../../../lib/local/faults/faults.js';
import { type CloudForSimulatedMachines, models } from '../../../lib/local/models/index.js';
import {
  type CloudForRealNodes,
  type RealNodeInstanceFields,
  startRealNodes,
} from '../../../lib/local/real/real-nodes.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { realClock } from '../../../lib/local/time/paced-clock.js';

type Sight = RealNodeInstanceFields & { readonly checksEndAs: 'ok' };

type StateEvent =
  | { readonly kind: 'booted'; readonly instance: Omit<Sight, 'state' | 'checksEndAs'> }
  | { readonly kind: 'halted' | 'ended'; readonly id: string }
  | {
      readonly kind: 'run';
      readonly number: number;
      readonly id: string;
      readonly document: string;
      readonly parameters: Readonly<Record<string, string>>;
      /** The deployed one, with the parameters in it. */
      readonly script: string;
    };

const letters = (name: string) => name.replace(/[^a-z]/gi, '').toLowerCase();
/** CloudFormation makes names such as `Shop-ControlPlaneDocumentsSwarmLook1A2B-x7`: the longest kind in it is meant. */
const kindOf = (document: string): string =>
  nodeDocuments
    .map(({ name }) => name)
    .filter((name) => letters(document).includes(letters(name)))
    .reduce((longest, name) => (name.length > longest.length ? name : longest), '');

const complain = (error: unknown) =>
  void process.stderr.write(`MACHINES: ${error instanceof Error ? error.stack : error}\n`);

const sights = new Map<string, Sight>();
const listeners = {
  boot: new Set<(it: Sight) => void>(),
  halt: new Set<(it: Sight) => void>(),
  end: new Set<(it: Sight) => void>(),
};
const clients = new Map<string, SSMClient>();

const cloud: CloudForSimulatedMachines & CloudForRealNodes = {
  clock: realClock(complain),
  random: seededRandom(1),
  ec2: {
    // `makeNetwork` makes the same networks.
    world: defaultWorld,
    others: { impair: () => {}, shutDown: () => {} },
    instances: () => [...sights.values()],
    instance: (id) => sights.get(id),
    onBoot: (listener) => void listeners.boot.add(listener),
    onHalt: (listener) => void listeners.halt.add(listener),
    onEnd: (listener) => void listeners.end.add(listener),
  },
  clients: (principal) => {
    const name = principal.slice(principal.lastIndexOf('/') + 1);
    // By its id, or by its role.
    const accessKeyId = sights.get(name)?.instanceProfile ?? name;
    const known = clients.get(accessKeyId);
    const credentials = { accessKeyId, secretAccessKey: 'x' };
    const ssm = known ?? new SSMClient({ credentials });
    clients.set(accessKeyId, ssm);
    return { ssm, s3: new S3Client({ credentials, forcePathStyle: true }) };
  },
  keep: noPersistence.keep,
};
const real =
  process.env.MACHINES === 'real'
    ? await startRealNodes({
        cloud,
        onError: ({ where, error }) => complain(new Error(where, { cause: error })),
      })
    : undefined;
const machines = real ?? models(cloud, { faults: noFaults(), timing: { agentMs: 0 } });

const halted = (id: string, state: 'stopping' | 'terminated') => {
  const before = sights.get(id);
  if (before === undefined) return;
  const sight = { ...before, state };
  sights.set(id, sight);
  for (const listener of state === 'terminated' ? listeners.end : listeners.halt) listener(sight);
  if (state === 'terminated') sights.delete(id);
};

const hear = async (told: StateEvent): Promise<void> => {
  if (told.kind === 'booted') {
    const sight: Sight = { ...told.instance, state: 'running', checksEndAs: 'ok' };
    sights.set(sight.id, sight);
    for (const listener of listeners.boot) listener(sight);
  } else if (told.kind === 'run') {
    const { number, id, document, script } = told;
    const kind = kindOf(document);
    const known = nodeDocuments.find(({ name }) => name === kind);
    // The models know a script by its name.
    const parameters = real ? {} : told.parameters;
    const values = Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, [value]]));
    const delivery = { arrived: () => true, ...(known ? { document: { ...known, script } } : {}) };
    const result = await machines.runOnNode(id, kind, values, delivery);
    process.stdout.write(`${JSON.stringify({ number, result })}\n`);
  } else halted(told.id, told.kind === 'ended' ? 'terminated' : 'stopping');
};

for await (const line of createInterface({ input: process.stdin })) hear(JSON.parse(line)).catch(complain);
await real?.stop();
process.exit();
