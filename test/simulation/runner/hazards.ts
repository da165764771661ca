import { balancerDimensions } from '../../../lib/local/elb/local-elb.js';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { METRIC } from '../generators/keys/loads.js';
import { queueOf, TARGET_GROUP } from '../generators/spec-of.js';
import type { Hazard } from '../generators/story.js';
import type { SimulatedWorld } from './world.js';

/** Longer than EC2's two minutes of warning. */
const RECLAIMED_BOOT_MS = 150_000;

/** Changes the surroundings of a group. A hazard that lasts ends by itself, or when the faults stop. */
export const raise = (world: SimulatedWorld, hazard: Hazard): void => {
  const { cloud, clock, truth, faults, models } = world;
  const { ec2 } = cloud;
  const until = clock.now() + ('ms' in hazard ? hazard.ms : 0);
  const lasts = () => clock.now() < until && !world.isClosing;
  const isRunning = (id: string) => ec2.instance(id)?.state === 'running';
  switch (hazard.do) {
    case 'set-load':
      setLoad(world, hazard);
      return;
    case 'set-alarm':
      truth.signals.alarm(hazard.name).set(clock.now(), hazard.state);
      cloud.cloudwatch.setAlarm(hazard.name, hazard.state);
      return;
    case 'fail-zone': {
      const fail = ({
        id,
        zone,
        tags,
      }: {
        id: string;
        zone: string;
        tags: Readonly<Record<string, string>>;
      }) => {
        if (!lasts() || zone !== hazard.zone || tags['holdfast.stack'] === undefined || !isRunning(id))
          return;
        ec2.others[hazard.how](id);
        clock.at(until, () => void (isRunning(id) && ec2.others.heal(id)));
      };
      ec2.instances().forEach(fail);
      ec2.onBoot((sight) => void clock.at(clock.now() + 1, () => fail(sight)));
      return;
    }
    case 'end-young':
      ec2.onBoot(({ id }) => {
        clock.at(clock.now() + hazard.ageMs, () => {
          if (!lasts() || !isRunning(id)) return;
          ec2.others[hazard.how](id);
          if (hazard.how === 'shutDown') truth.halted.add(id);
        });
      });
      return;
    case 'reclaim-boots':
      faults.add({ kind: 'slow-boot', ms: RECLAIMED_BOOT_MS, forMs: hazard.ms });
      ec2.books.onChange(({ id }, before) => {
        if (before !== undefined || !lasts()) return;
        clock.at(clock.now() + 20_000, () => {
          if (!truth.isSpot(id) || ec2.instance(id)?.state !== 'pending') return;
          ec2.others.interruptSpot(id);
          truth.leaving.add(id);
          truth.taken.add(id);
          truth.reclaimedBoots.set(id, clock.now());
        });
      });
      return;
    case 'cut-off-launches':
      ec2.onBoot(({ id }) => {
        if (!lasts()) return;
        models?.cutOff(id);
        clock.at(until, () => void (isRunning(id) && models?.reconnect(id)));
      });
  }
};

/** Every source shows the same load, so a document may track any of them. */
const setLoad = (
  { cloud: { cloudwatch, sqs }, clock, truth }: SimulatedWorld,
  { plane, group, value }: Extract<Hazard, { do: 'set-load' }>,
): void => {
  truth.signals.load.set(clock.now(), value);
  cloudwatch.measureEachMinute();
  fillQueue(sqs, queueOf(plane, group), value ?? 0);
  cloudwatch.setMetric(
    { namespace: METRIC.Namespace, metric: METRIC.Name, dimensions: METRIC.Dimensions },
    value,
  );
  cloudwatch.setMetric(
    { namespace: 'AWS/EC2', metric: 'CPUUtilization', dimensions: { Group: group } },
    value,
  );
  // A load balancer reports no point for a minute without requests.
  const requests = { namespace: 'AWS/ApplicationELB', metric: 'RequestCount' };
  cloudwatch.setMetric({ ...requests, dimensions: balancerDimensions(TARGET_GROUP) }, value || undefined);
};
