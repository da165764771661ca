// Usage: node specs.mjs SCAN FOLDER
// Reads the output of `aws dynamodb scan` for a restored table, and writes each group's last spec into a new folder.
// It prints the commands that restore what no spec holds, and comments on what to check. It calls nothing.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const WEEK_MINUTES = 7 * 24 * 60;
const HELD = ['paused', 'stopped', 'failed'];
const ASIDE_COMMANDS = { protected: 'protect', standby: 'standby', detached: 'detach' };

/** Converts a value from DynamoDB's JSON. */
const plain = ({ M, L, N, S, BOOL }) => {
  if (M) return Object.fromEntries(Object.entries(M).map(([name, value]) => [name, plain(value)]));
  return L?.map(plain) ?? (N === undefined ? (S ?? BOOL) : Number(N));
};

const quoted = (text) => `'${text.replace(/\p{Cc}/gu, ' ').replaceAll("'", "'\\''")}'`;

/** A request gets its whole duration again, because nobody could renew it while the table was lost. */
const options = ({ reason, at, since, until }) => {
  const minutes = Math.ceil((until - (at ?? since)) / 60_000);
  const duration = at === undefined ? minutes : Math.min(WEEK_MINUTES, minutes);
  return `--reason ${quoted(reason)}${until === undefined ? '' : ` --for ${duration}m`}`;
};

/** A held rollout may have a bad config, and a restored group has no earlier revision to launch repairs from. */
const takesSteady = ({ rollout, steady }) => HELD.includes(rollout?.status) && !rollout.isRollback && steady;

const propertiesOf = (group, items) => {
  const stored = ({ specHash }) => JSON.parse(items.get(`${group.pk} SPEC#${specHash}`).document).properties;
  if (!takesSteady(group)) return stored(group);
  const { Instance, Flavor } = stored(group.steady);
  return { ...stored(group), Instance, Flavor };
};

/** The commit counts each stand-in and standby in the size. A group that follows a load scales in by itself. */
const scaleOf = ({ id, watch }, { Allocation: { Size }, Scaling }) =>
  Size === undefined || watch !== 'watched' || Scaling?.Track?.length || Scaling?.Rules?.length
    ? undefined
    : `holdfast group scale ${id} ${Size} --yes`;

function* linesOf(group, properties, isInForce) {
  const { id, watch, aside = [], freeze, rollout } = group;
  if (freeze && isInForce(freeze)) yield `holdfast freeze ${id} ${options(freeze)}`;
  for (const entry of aside.filter(isInForce)) {
    if (entry.left)
      yield `# ${id}: ${entry.instance} is detached; remove its tag infrakit.group before the commit`;
    else yield `holdfast group ${ASIDE_COMMANDS[entry.as]} ${id} ${entry.instance} ${options(entry)}`;
  }
  if (watch !== 'watched') yield `holdfast group unwatch ${id}`;
  const isHalfDone = [...HELD, 'running', 'rolling-back'].includes(rollout?.status);
  if (isHalfDone)
    yield `# ${id}: a rollout is half done (${rollout.status}); the file has the config of revision ${takesSteady(group) ? group.steady.number : group.revision}`;
  const scale = scaleOf(group, properties);
  if (scale) yield isHalfDone ? `# ${id}: after its restart, run ${scale}` : scale;
}

const restore = (scan, folder) => {
  const { Items } = JSON.parse(readFileSync(scan, 'utf8'));
  if (!Array.isArray(Items))
    throw new Error(`${scan} has no Items: give the JSON output of aws dynamodb scan`);
  const items = new Map(Items.map((M) => plain({ M })).map((item) => [`${item.pk} ${item.sk}`, item]));
  const lastSweep = items.get('FLEET SEEN')?.at ?? 0;
  const isInForce = ({ until, left }) => left || until === undefined || until > lastSweep;
  mkdirSync(folder);
  for (const group of items.values()) {
    if (group.sk !== 'GROUP') continue;
    if (['destroying', 'destroyed'].includes(group.watch)) {
      console.log(`# ${group.id} was destroyed: remove its file, or your pipeline creates it again`);
      continue;
    }
    try {
      const document = { ID: group.id, Properties: propertiesOf(group, items) };
      writeFileSync(join(folder, `${group.id}.json`), `${JSON.stringify(document, null, 2)}\n`);
      for (const line of linesOf(group, document.Properties, isInForce)) console.log(line);
    } catch (error) {
      console.error(`${group.pk} cannot be read (${error.message}): use your own file for this group`);
      process.exitCode = 1;
    }
  }
  const { freeze, ...fleet } = items.get('FLEET FLEET') ?? {};
  if (freeze && isInForce(freeze)) console.log(`# the whole fleet was frozen: ${quoted(freeze.reason)}`);
  for (const [name, value] of Object.entries(fleet))
    if (name.startsWith('evacuated_') && isInForce(value))
      console.log(`holdfast evacuate --zone ${value.zone} ${options(value)}`);
};

try {
  const [scan, folder] = process.argv.slice(2);
  if (folder === undefined) throw new Error('usage: node specs.mjs SCAN FOLDER');
  restore(scan, folder);
} catch (error) {
  console.error(error.message);
  process.exitCode = 2;
}
