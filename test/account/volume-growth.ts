/** A pet's disk is filled, and its volume and file system have to grow without a commit. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeVolumesModificationsCommand } from '@aws-sdk/client-ec2';
import { instanceOf, type Made } from './documents.js';
import type { Belief } from './judge.js';
import { commit, keepHistory, type Life, membersOf, step } from './life.js';
import { documentOf } from './names.js';
import { inspectScript, KEPT, type Sight, sightOf, verdictOn } from './pet-file.js';
import { ask, askByDocument, onlineNode } from './questions.js';
import { runScript } from './run-script.js';

export const GROWING = 'growing';

const MOUNT = '/srv/growing';
const FIRST_GIB = 1;
const POLL_MS = 15_000;
const POLLS = 40;

export const growingDocument = (made: Made, subnet: string): string => {
  const { Plugin, Properties } = instanceOf(made);
  const Ebs = { VolumeSize: FIRST_GIB, MaxVolumeSize: 4, Encrypted: true };
  const pet = {
    Allocation: { LogicalIDs: ['pet'] },
    Instance: {
      Plugin,
      Properties: { ...Properties, Subnets: [subnet], Volumes: { data: { Mount: MOUNT, Ebs } } },
    },
    Flavor: {
      Plugin: 'vanilla',
      Properties: { Init: ['#!/bin/sh', 'true'], HealthCheck: { Command: `mountpoint -q ${MOUNT}` } },
    },
  };
  return JSON.stringify({ groups: { [GROWING]: { Properties: pet } } });
};

/** Takes 95% of the free space. */
const FILL = `fallocate -l $(($(df -k --output=avail ${MOUNT} | tail -n 1) * 95 / 100))K ${MOUNT}/filler || exit`;

/** Fills the disk, and watches it for ten minutes. @returns `KEPT` once the file system has grown on the same instance, or what differs. */
export async function fillAndWatch(
  onPet: (script: string) => Promise<Sight | undefined>,
  wait: (ms: number) => Promise<unknown>,
): Promise<string> {
  const text = randomUUID();
  const first = await onPet(`${FILL}\n${inspectScript(MOUNT, text)}`);
  let verdict = verdictOn(first, { text });
  if (first === undefined || verdict !== KEPT) return verdict;
  for (let polls = 0; polls < POLLS; polls += 1) {
    await wait(POLL_MS);
    const sight = await onPet(inspectScript(MOUNT));
    verdict = verdictOn(sight, { text, instance: first.instance, aboveGib: FIRST_GIB });
    if (verdict === KEPT) break;
  }
  return verdict;
}

export async function playGrowth(life: Life, subnet: string): Promise<void> {
  const { clients, plane, stack, signal } = life;
  const wait = (ms: number) => sleep(ms, undefined, { signal });
  const onPet = async (script: string) => {
    const node = await onlineNode(clients.ssm, await membersOf(plane, GROWING));
    if (node === undefined) return undefined;
    const { answer } = await runScript(clients.ssm, documentOf(stack), node, script, wait);
    return answer.kind === 'done' ? sightOf(node, answer.output.stdout) : undefined;
  };
  await step(life, 'growing pet', 'a pet with MaxVolumeSize is committed', () =>
    commit(life, GROWING, growingDocument(life, subnet)),
  );
  await step(life, 'filled volume', 'its disk is filled, and has to grow by itself', () =>
    askByDocument(life, 'fileAfterFilling', () => fillAndWatch(onPet, wait)),
  );
  await ask(life, 'optimizing', async () =>
    life.trail.answers.fileAfterFilling === KEPT ? modificationOf(life) : 'no growth',
  );
  await keepHistory(life, GROWING);
}

async function modificationOf({ clients, plane }: Life): Promise<string | undefined> {
  const { Volumes } = await plane.call('Volume.List', { ID: GROWING });
  const { VolumesModifications: [change] = [] } = await clients.ec2.send(
    new DescribeVolumesModificationsCommand({ VolumeIds: Volumes.map(({ ID }) => ID) }),
  );
  if (change?.StartTime === undefined) return undefined;
  const { ModificationState, StartTime, EndTime = new Date() } = change;
  return `${ModificationState} after ${Math.round((+EndTime - +StartTime) / 1000)} s`;
}

export const GROWTH_BELIEFS: readonly Belief[] = [
  {
    name: 'volume that grows by itself',
    says: 'a volume that is 95% full grows within ten minutes, and its ext4 follows on the same instance and with its file',
    source:
      'EBS User Guide, "Monitor the progress of Amazon EBS volume modifications": a larger size takes effect in seconds',
    observed:
      'commands on a pet with MaxVolumeSize that fill its disk, and then read the size of the file system',
    expected: { is: KEPT },
    seen: ({ answers }) => answers.fileAfterFilling,
  },
  {
    name: 'optimizing after a growth',
    says: 'how long EC2 optimizes a change of size alone, and so refuses the next',
    source: 'the same page gives a time only for a change of performance',
    observed: 'DescribeVolumesModifications once the file system has grown',
    expected: 'open question',
    seen: ({ answers }) => answers.optimizing,
  },
];
