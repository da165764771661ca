/** The operator of the matrix. It reads `status` from the top, takes the first step that it can, and never gives up a write. */

import { holdfast } from '../command-line.js';
import { ID } from '../story.js';
import { IMAGES, type Settings, TYPES } from './kinds.js';
import type { Cure } from './obstacles.js';
import type { BootFault, Outage } from './outages.js';
import type { Scene } from './scene.js';

interface Step {
  readonly kind: string;
  readonly does: string;
  readonly command?: string;
  readonly target?: string;
}

interface Item {
  readonly name: string;
  readonly cause: string;
  readonly steps?: readonly Step[];
}

/** Known independently of the advice, so that a missing warning changes nothing. */
const LOSES_WRITES =
  /flavor recover|flavor restore|volume forget|group destroy |Allocation\.LogicalIDs|terminate the survivors|AllowQuorumLoss: set|writes that it accepted/;
/** The targets of the steps that send a person to a member's log or boot output. */
const READS_LOG = /^(servers|late-boots|dependency|Instance\.Properties|Flavor\.Properties)$/;
/** These steps mean the resource that their entry names. */
const REFERS_TO_CAUSE = /^(volume|policy|request-rate)$/;
const TERMINATES = /^terminate (the dead members )?i-/;
const STARTS_SERVERS = /start each server/;
const READS_BOOT_OUTPUT = /get-console-output --instance-id (\S+)/;
const STACK_FLAG = '--stack prod ';
const CHANGES_TYPE = /no capacity, first change the type/;
/** The page says to terminate the members whose servers are down. */
const REFERS_TO_MANUAL = /upgrade-cluster\.md/;

/** A first step that says to wait is obeyed for this long, while the other entries are read. */
const WAIT_MS = 10 * 60_000;
const REPEAT_MS = 15 * 60_000;

export interface Visit {
  readonly problems: readonly string[];
  readonly did: readonly string[];
  /** A step that loses writes was printed. With `did`, it stood above the step that was taken. */
  readonly sawLoss: boolean;
}

export const operatorOf = (scene: Scene, outage: Outage, cure: Cure | undefined, bootFault?: BootFault) => {
  const { world, nodes, members } = scene;
  const takenAt = new Map<string, number>();
  let waitingSince: number | undefined;
  /** The changes that the operator has made, and believes to be the fix. */
  const made = new Set<Partial<Settings>>();
  const isChange = (it: Cure | undefined) => it !== undefined && 'change' in it;

  const commit = async (change: Partial<Settings>): Promise<string | undefined> => {
    if (made.has(change) || scene.isDeploying()) return undefined;
    made.add(change);
    const refusal = await scene.change(change);
    const did = `commit ${JSON.stringify(change)}`;
    return refusal === undefined ? did : `${did}, refused; ${(await cureBy(refusal)) ?? refusal.trim()}`;
  };

  const applyCure = async (text: string): Promise<string | undefined> => {
    if (cure === undefined) return undefined;
    if (!('change' in cure)) return cure.apply(text) ? 'cure' : undefined;
    // The small type cannot be a cure while its servers die.
    return cure.change.types && outage.fix?.types && made.has(outage.fix) ? undefined : commit(cure.change);
  };
  const cureBy = async (text: string) => (cure?.named.test(text) ? applyCure(text) : undefined);

  /** The operator logs in to the members that run, and fixes what their logs show. */
  const readLogs = async (): Promise<string | undefined> => {
    const running = members().filter(({ state }) => state === 'running');
    if (cure?.isInLog && running.some(({ id }) => nodes.bootOf(id) !== 'done')) {
      const did = await applyCure('');
      if (did) return did;
    }
    const { fix, dies } = outage;
    if (fix === undefined || dies === undefined || !running.some(dies)) return undefined;
    // An image that has replaced a deleted one is not given up again.
    return fix.image && scene.settings().image === IMAGES.other ? undefined : commit(fix);
  };

  const terminate = (ids: readonly string[]) => {
    ids.forEach(world.others.terminate);
    return ids.length === 0 ? undefined : `terminate ${ids.length}`;
  };

  /** A server that the outage kills at every start needs its fix instead. */
  const startServers = (ids: readonly string[]) => {
    const dead = members().filter((it) => ids.includes(it.id) && !outage.dies?.(it));
    for (const { id } of dead) nodes.reboot(id, 1);
    return dead.length === 0 ? undefined : `start ${dead.length} servers`;
  };

  const hasBootEnded = (id: string) =>
    nodes.bootOf(id) === 'ended' || world.cloud.ec2.instance(id)?.state === 'stopped';

  const start = async (ids: readonly string[], does: string): Promise<string | undefined> => {
    const stopped = members().filter(({ id, state }) => ids.includes(id) && state === 'stopped');
    if (stopped.length === 0) return undefined;
    if (cure?.blocksStart && isChange(cure)) {
      // Another type in the document helps only new instances.
      if (!CHANGES_TYPE.test(does)) return undefined;
      for (const { id } of stopped) world.others.changeType(id, TYPES.large);
    } else if (cure?.blocksStart) await applyCure('');
    for (const { id } of stopped) world.others.start(id);
    return `start ${stopped.length}`;
  };

  const runCommand = async (line: string, ids: readonly string[]): Promise<string | undefined> => {
    const isRollback = line.startsWith('group rollback');
    if (/destroy-instance|report-unhealthy/.test(line) && ids.some(nodes.serves)) return undefined;
    // The operator knows which revision is its own fix: it consents to no other, and does not withdraw it.
    const isFixed = made.size > 0 && scene.settings().image !== IMAGES.release;
    if (isFixed ? isRollback : line.includes('--without-canary')) return undefined;
    const { exitCode, err } = await holdfast(world, line, {
      types: [],
      replies: (question) => (question.includes('Type the name') ? ID : 'y'),
    });
    if (exitCode !== 0) return `${line}, refused; ${(await cureBy(err)) ?? err.trim()}`;
    if (isRollback) {
      made.clear();
      scene.edit({ image: IMAGES.old, key: undefined });
    }
    return line;
  };

  /** @returns what was done; `undefined` if the step gives the operator nothing to do. */
  const take = async (step: Step, item: Item): Promise<string | undefined> => {
    const { kind, does, command = '', target = '' } = step;
    const text = `${command} ${does}`;
    const blamesRelease = kind === 'edit' && outage.hits === 'released' && /release|revision/.test(does);
    const meant = kind === 'edit' || REFERS_TO_CAUSE.test(target) ? `${text} ${item.cause}` : text;
    const cured =
      (blamesRelease ? undefined : await cureBy(meant)) ??
      (READS_LOG.test(target) ? await readLogs() : undefined);
    if (cured !== undefined) return cured;
    if (world.now() < (takenAt.get(text) ?? 0) + REPEAT_MS) return undefined;
    const ids = members().flatMap(({ id }) => (text.includes(id) ? id : []));
    const did = await (async () => {
      if (TERMINATES.test(does)) return terminate(ids);
      if (target === 'late-boots') return terminate(ids.filter(hasBootEnded));
      if (STARTS_SERVERS.test(does)) return startServers(ids);
      if (REFERS_TO_MANUAL.test(does))
        return terminate(members().flatMap((it) => (outage.dies?.(it) ? it.id : [])));
      if (does.startsWith('start i-')) return start(ids, does);
      return kind === 'command' ? runCommand(command.replace('holdfast ', ''), ids) : undefined;
    })();
    if (did !== undefined) takenAt.set(text, world.now());
    return did;
  };

  /** A failed deployment has withdrawn its changes. Its reason may name another obstacle. */
  const readFailure = async (): Promise<string | undefined> => {
    const reason = scene.takeFailure();
    if (reason === undefined) return undefined;
    made.clear();
    if (scene.settings().image === IMAGES.release) scene.edit({ image: IMAGES.old });
    return isChange(cure) ? cureBy(reason) : undefined;
  };

  const visit = async (): Promise<Visit> => {
    // The command line omits the reads of the AWS CLI unless it addresses a stack.
    const { out } = await holdfast(world, `${bootFault ? STACK_FLAG : ''}status --json`);
    const { items }: { items: readonly Item[] } = JSON.parse(out.replaceAll(STACK_FLAG, ''));
    const problems = items.map(({ name }) => name);
    const again = await readFailure();
    if (again !== undefined) return { problems, did: [again], sawLoss: false };
    let sawLoss = false;
    for (const item of items) {
      const { steps = [] } = item;
      const [first] = steps;
      if (first?.kind === 'wait') waitingSince ??= world.now();
      const waits = first?.kind === 'wait' && world.now() < (waitingSince ?? 0) + WAIT_MS;
      for (const [index, step] of steps.entries()) {
        const isLoss = ({ command, does }: Step) => LOSES_WRITES.test(`${command} ${does}`);
        sawLoss ||= isLoss(step);
        const [, booted] = READS_BOOT_OUTPUT.exec(step.command ?? '') ?? [];
        if (!waits && booted !== undefined && bootFault?.cureBy(booted))
          return { problems, did: ['repair the volumes'], sawLoss };
        if (waits || isLoss(step) || step.kind === 'inspect' || step.kind === 'wait') continue;
        const did = [await take(step, item)];
        if (did[0] === undefined) continue;
        // The same step for several volumes is one task.
        for (const other of steps.slice(index + 1))
          if (other.target === step.target && /vol-/.test(other.does) && !isLoss(other))
            did.push(await take(other, item));
        return { problems, did: did.filter((it) => it !== undefined), sawLoss };
      }
    }
    return { problems, did: [], sawLoss };
  };

  return { visit };
};
