/** `npm run try:aws`: what Holdfast believes of AWS, held against a real account. */
import { appendFileSync } from 'node:fs';
import { doctorReportText } from '../../lib/cli/doctor/report.js';
import { colorizerFor } from '../../lib/cli/render/paint.js';
import { checkAccount } from './check-account.js';
import { type Clients, clientsOf, errorText } from './clients.js';
import { costsOf, dollars } from './costs.js';
import { refuseWhatIsNotOurs, refuseWhileInUse } from './earlier-run.js';
import { HELP, type Options, Refusal, readOptions } from './options.js';
import { type Account, readAccount } from './read-account.js';
import { findLeft, leftText, removeAll } from './remove.js';
import { runLife } from './run.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** The first signal ends the life and removes what it made; the second ends the program. */
function stopping(options: Options): AbortSignal {
  const stopped = new AbortController();
  const stop = () => {
    if (stopped.signal.aborted) {
      say(`\nstopped. What is left of ${options.stack} is removed by: npm run try:aws -- --clean`);
      process.exit(130);
    }
    say(`\nstopping, after what was made is removed. Stop it again to leave that there.`);
    stopped.abort();
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, stop);
  return stopped.signal;
}

const planText = ({ stack, instanceType, idleMinutes, full }: Options, where: string): string => {
  const costs = costsOf(full);
  const more = `
  cancel a deployment while it creates a group
  terminate an instance while its snapshots are pending, and ask other open questions on snapshots
  put an instance behind a load balancer, and terminate it
  launch one on Spot, and have EC2 take it back
  found three members of etcd, roll them, and terminate one
  deploy the release before over this one, and this one again
  deploy a StatefulGroup with four members of etcd, shrink it to three, remove it twice while it is protected, and then for good`;
  const production = `
  deploy the app of the production page with PostgreSQL, write a key and a row from a client, and wait for a backup`;
  return `${where} A run would
  deploy a control plane as stack ${stack}, and a queue beside it
  launch a group of ${instanceType}, terminate one of it, roll, scale and destroy it
  time a health check, also after stopping the SSM agent of another instance
  try dry runs of faulty launches, a large read of metrics, and a commit after ${idleMinutes} idle minutes${full ? more : ''}
  compare a root volume with its image, and let an unrelated instance read secrets before and after encrypt-again.sh
  terminate an instance with stop protection, and fill its root disk
  launch a pet on an existing network interface, with Debian 13 and InstallSsmAgent
  write a file on its encrypted volume, and read it after a replacement, a reboot and a larger VolumeSize
${full ? '  take a snapshot of that volume, overwrite the file, restore the snapshot, and read the file back\n' : ''}  make that pet's kernel panic, and time its forced termination${full ? production : ''}
  remove all of that, and write what it saw to a file
It takes about ${full ? 'four and a half hours' : 'an hour and a half'} and costs at most $${dollars(costs).toFixed(2)}:
${costs.map(({ what, usd }) => `  ${what}: $${usd.toFixed(3)}`).join('\n')}
Nothing was changed. To do it, add --yes-this-costs-money.`;
};

/** Prints the doctor's report. @throws {Refusal} when a check failed. */
async function refuseUnfit(options: Options, account: Account): Promise<void> {
  const { region, findings } = await checkAccount(options, account);
  say(`${doctorReportText(region, findings, colorizerFor(process.stdout, process.env))}\n`);
  const failed = findings.filter(({ status }) => status === 'failed').map(({ subject }) => subject);
  if (failed.length > 0) throw new Refusal(`fix the failed checks above: ${failed.join('; ')}`);
}

/** Where a run would go, or why it would not begin. */
const whereText = async (clients: Clients, options: Options): Promise<string> => {
  try {
    const account = await readAccount(clients, options);
    await refuseUnfit(options, account);
    return `Account ${account.id}, region ${account.region}, VPC ${account.network.vpc}.`;
  } catch (error) {
    if (error instanceof Refusal) return `It cannot begin yet: ${error.message}.`;
    throw error;
  }
};

/** @throws {Refusal} now, and not when there is a report that would be lost. */
function refuseUnwritable(file: string): void {
  try {
    appendFileSync(file, '');
  } catch (error) {
    throw new Refusal(`--report ${file} cannot be written: ${errorText(error)}`);
  }
}

/** @throws {Refusal} before anything is removed that no run has made. */
async function clean(clients: Clients, { stack }: Options): Promise<void> {
  await refuseWhatIsNotOurs(clients.cloudformation, stack);
  const left = await findLeft(clients, stack);
  say(`left by an earlier run: ${leftText(left)}`);
  await removeAll(clients, stack);
}

async function main(): Promise<number> {
  const options = readOptions(process.argv.slice(2));
  if (options.help) {
    say(HELP);
    return 0;
  }
  // For the SDK, the CDK and our own commands alike.
  if (options.region !== undefined) process.env.AWS_REGION = options.region;
  if (options.profile !== undefined) process.env.AWS_PROFILE = options.profile;
  const clients = clientsOf(process.env);
  if (!options.agreed && !options.clean) {
    say(planText(options, await whereText(clients, options)));
    return 0;
  }
  if (options.clean) {
    await clean(clients, options);
    return 0;
  }
  const account = await readAccount(clients, options);
  process.env.AWS_REGION = account.region;
  refuseUnwritable(options.report);
  await refuseWhileInUse(clients.cloudformation, options.stack);
  const signal = stopping(options);
  await clean(clients, options);
  // After the cleaning, since instances of an earlier run count against the quota.
  await refuseUnfit(options, account);
  const look = { width: process.stdout.columns || 120, paint: colorizerFor(process.stdout, process.env) };
  const isAsBelieved = await runLife({ options, account, clients, say, look, signal });
  if (signal.aborted) return 130;
  return isAsBelieved ? 0 : 1;
}

// Whoever reads may stop reading, and a terminal may be closed: what was made is removed all the same.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
try {
  process.exitCode = await main();
} catch (error) {
  const refused = error instanceof Refusal;
  process.stderr.write(`${refused ? error.message : errorText(error)}\n`);
  process.exitCode = refused ? 2 : 1;
}
