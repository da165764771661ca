import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Colorizer } from '../../lib/cli/render/paint.js';
import { BELIEFS } from './beliefs.js';
import { cancelCreate } from './cancelled-create.js';
import { type Clients, errorText } from './clients.js';
import { deployAllowed } from './deploy-allowed.js';
import { deployApp, OWN_APP } from './deploy-app.js';
import { askDryRuns } from './dry-runs.js';
import { askFullDisk } from './full-disk.js';
import { hear } from './hear.js';
import { commitAfterIdle } from './idle-commit.js';
import { createPetInterface } from './interfaces.js';
import { judge } from './judge.js';
import { askLargeReads } from './large-reads.js';
import { end, play, step } from './life.js';
import { playMore } from './more.js';
import { MORE_BELIEFS } from './more-beliefs.js';
import { RUN_TAG, watchStackOf } from './names.js';
import type { Options } from './options.js';
import { playPet } from './pet.js';
import { planeOf } from './plane.js';
import { playProduction } from './production.js';
import { askOfStack } from './questions.js';
import type { Account } from './read-account.js';
import { findLeft, leftText, removeAll } from './remove.js';
import { isAsBelieved, reportJson, reportText } from './report.js';
import { askOfDeletedKey, askOfSecrets } from './secrets.js';
import { createSecurityGroup } from './security-group.js';
import { shrinkStateful } from './shrink-stateful.js';
import { eventsOf, outputOf } from './stacks.js';
import { askStopProtection } from './stop-protection.js';
import { newTrail } from './trail.js';

export interface Run {
  readonly options: Options;
  readonly account: Account;
  readonly clients: Clients;
  readonly say: (line: string) => void;
  readonly look: { readonly width: number; readonly paint: Colorizer };
  /** Raised when the user wants to stop: what was made is removed then, too. */
  readonly signal: AbortSignal;
}

/** A life in the account, its teardown, and the report. @returns whether all was as believed. */
export async function runLife(run: Run): Promise<boolean> {
  const { options, account, clients, say, signal } = run;
  const { stack } = options;
  const trail = newTrail();
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-try-'));
  const began = new Date().toISOString();
  const heard = new AbortController();
  let hearing: Promise<void> = Promise.resolve();
  const noteFailure = (name: string) => (error: unknown) => {
    if (!signal.aborted) trail.failures.push({ step: name, error: errorText(error) });
  };
  try {
    const tags = { [RUN_TAG]: `${hostname()}/${process.pid}` };
    const { network, volumeKey } = account;
    const securityGroup = network.securityGroup ?? (await createSecurityGroup(clients, stack, network.vpc));
    const made = {
      stack,
      instanceType: options.instanceType,
      ...(options.subnets.length > 0 && { placement: { subnets: network.subnets, securityGroup } }),
      ...(volumeKey !== undefined && { volumeKey }),
    };
    const petInterface = await createPetInterface(clients, made);
    const context: Readonly<Record<string, string>> = {
      petInterface,
      ...(volumeKey !== undefined && { volumeKey }),
      ...(options.full && { network: JSON.stringify({ ...network, securityGroup }) }),
    };
    const asked = { clients, stack, folder, trail, say, signal };
    let deployed = context;
    await step(asked, 'deploy', `stack ${stack} is deployed: some minutes`, () =>
      deployAllowed(
        trail,
        (without) => {
          deployed = { ...context, without: JSON.stringify(without) };
          return deployApp({ app: OWN_APP, stack, tags, folder, signal, context: deployed });
        },
        () => eventsOf(clients.cloudformation, watchStackOf(stack)),
      ),
    );
    const queue = await outputOf(clients.cloudformation, watchStackOf(stack), 'EventsQueue');
    hearing = hear(clients, { queue, stack }, trail, heard.signal).catch(noteFailure('listening'));
    const plane = await planeOf(stack, signal);
    await step(asked, 'first answer', 'it is asked for the first time', () => plane.holdfast('group', 'ls'));
    await askOfStack(asked);
    const bucket = await outputOf(clients.cloudformation, stack, 'ConfigBucket');
    const life = { ...asked, ...made, plane, bucket, tags };
    await play(life);
    await askDryRuns(life);
    await askLargeReads(life);
    await askOfSecrets(life);
    await commitAfterIdle(life, options.idleMinutes);
    if (options.full) {
      await cancelCreate(life, deployed);
      await playMore(life);
      await shrinkStateful(life, deployed);
    }
    await askStopProtection(life);
    await askFullDisk(life);
    await end(life);
    // After `web` is gone, so that the run needs no more vCPUs.
    await playPet(life, petInterface, options);
    if (options.full) await playProduction(life, account.region);
  } catch (error) {
    noteFailure('the life')(error);
  } finally {
    heard.abort();
    await hearing;
    // The teardown is not stopped by what stopped the life.
    const unstopped = { trail, say, signal: new AbortController().signal };
    await step(unstopped, 'remove', `all of ${stack} is removed: some minutes`, async () => {
      const key = await outputOf(clients.cloudformation, stack, 'SecretsKey').catch(() => undefined);
      await removeAll(clients, stack);
      if (key !== undefined) await askOfDeletedKey({ clients, trail }, key);
      trail.answers.left = leftText(await findLeft(clients, stack));
    }).catch((error: unknown) => {
      trail.failures.push({ step: 'remove', error: errorText(error) });
      say('not all could be removed. Try again by: npm run try:aws -- --clean');
    });
  }
  const findings = judge(options.full ? [...BELIEFS, ...MORE_BELIEFS] : BELIEFS, trail);
  writeFileSync(options.report, reportJson({ began, account, stack }, findings, trail));
  say(`\n${reportText(findings, trail, run.look)}\n\nEverything that was seen is in ${options.report}.`);
  rmSync(folder, { recursive: true });
  return isAsBelieved(findings, trail);
}
