import type { ReleaseName } from '../../released/releases.js';
import { releasedCode } from '../../support/released.js';
import { publishImage } from '../../support/scenario/scenario-images.js';
import { ID, OPTIONS } from '../../support/scenario/scenario-losses.js';
import { holdfast, minutes, OLD, server, startServer } from '../../support/scenario/scenario-server.js';
import { startWorld, type World } from '../../support/world.js';
import type { Finding, Outcome } from '../simulation.js';
import type { Incident, NewerDataStory, Release } from './stories.js';

/**
 * Compares each instance that gets a volume with the newest release that has written to it. It reads only EC2's attachments, and
 * the images in the order of their commits. Software writes as soon as it has its volume, unless its release cannot boot.
 */
const witnessAttachments = (world: World, images: readonly string[], writers: ReadonlySet<string>) => {
  const violations: Finding[] = [];
  const newest = new Map<string, number>();
  let judged = 0;
  world.cloud.ec2.onAttached(({ id: volume }, { id, imageId, checks }) => {
    const [revision, written = 0] = [images.indexOf(imageId) + 1, newest.get(volume)];
    judged += 1;
    if (revision < written)
      violations.push({
        rule: 'older',
        message: `${id} starts release ${revision} on ${volume}, which release ${written} has written`,
      });
    else if (writers.has(imageId) && checks.system !== 'impaired') newest.set(volume, revision);
  });
  return { violations, judged: () => judged };
};

const incidentsIn = (world: World): Record<Incident, (id: string) => unknown> => ({
  'an instance is terminated': (id) => world.others.terminate(id),
  'a host fails': (id) => world.others.crash(id, 'system'),
  'software dies': (id) => world.software().kill(id),
  'a node is cut off': (id) => world.software().cutOff(id),
  'commands are lost': () => world.faults.add({ kind: 'command-lost', chance: 0.5, forMs: 240_000 }),
  'a function dies': () => world.faults.add({ kind: 'crash', when: 'after', service: 'EC2', call: 3 }),
  'a user replaces an instance': (id) => holdfast(world, `group destroy-instance ${ID} ${id} --yes`),
  'a user resumes': () => holdfast(world, `group resume ${ID}`),
  'a user stops the rollout': () => holdfast(world, `group stop-update ${ID}`),
  'a user freezes': () => holdfast(world, `freeze ${ID} --reason story --for 3m`),
});

/** Plays one story, on this code or on a release's. `facts` counts the attachments that were judged. */
export const runStory = async (story: NewerDataStory, code?: ReleaseName): Promise<Outcome<number>> => {
  const world = await startWorld({ ...OPTIONS, seed: story.seed });
  const [images, writers] = [[OLD], new Set([OLD])];
  const { violations, judged } = witnessAttachments(world, images, writers);
  const incidents: Partial<Record<Release | Incident, (id: string) => unknown>> = incidentsIn(world);
  const release = (kind: Release | Incident) => {
    const image = publishImage(world, kind === 'an image is broken');
    images.push(image);
    if (kind === 'a script fails') world.faults.add({ kind: 'boot-fails', image });
    if (kind === 'a release migrates') world.faults.add({ kind: 'slow-start', ms: 420_000, image });
    if (kind === 'a release migrates' || kind === 'a release works') writers.add(image);
    return world.commit(server({ names: story.pets, image }), { Confirm: true });
  };
  try {
    if (code !== undefined) world.plane.deploy(await releasedCode(code));
    await startServer(world, { names: story.pets });
    for (const [seconds, step] of story.steps) {
      await world.advance(seconds);
      const last = world.members(ID).findLast(({ state }) => state === 'running');
      const incident = incidents[step];
      if (incident === undefined) await release(step);
      else if (last !== undefined) await incident(last.id);
    }
    await minutes(world, 8);
    const events = (await world.events(ID)).map(({ reason }) => reason);
    return { violations, lines: [JSON.stringify(story), ...events], facts: judged() };
  } finally {
    await world.stop();
  }
};
