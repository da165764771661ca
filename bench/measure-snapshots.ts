/** What pets with snapshots cost at rest, and how long a restore takes. */

import { DEFAULT_EC2_DELAYS } from '../lib/local/ec2/world.js';
import { freshBundles } from './bundles.js';
import { countCalls } from './count-calls.js';
import type { Figure, Measurement } from './figure.js';
import { costText, restOf } from './measure-rest.js';
import { monthAtRest } from './month-at-rest.js';
import { startPlane, WIDE_SUBNET } from './plane.js';
import { type Prices, readPrices } from './prices.js';
import { type TemplateAtRest, templateAtRest } from './rest-of-template.js';
import { startServedGroup } from './served-group.js';

/** The default of `Backup.Snapshots.Every`, so the measurement has one set of each pet. */
const HOURS = 6;
/** The default `Keep` covers this many days. */
const KEPT_DAYS = 7;
const WRITTEN_GIB = 50;
const CHANGED_GIB_A_DAY = 2;
const RESTORE_FACTOR = 1.2;

const documentOf = (pets: number) => ({
  ID: 'servers',
  Properties: {
    Allocation: { LogicalIDs: Array.from({ length: pets }, (_, index) => `pet-${index}`) },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small', SubnetId: WIDE_SUBNET },
        Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 100 } } },
      },
    },
    Flavor: { Plugin: 'vanilla' },
    // From the third on, each set lets an earlier one expire, as by default after a week.
    Backup: { Snapshots: { Every: `${HOURS}h`, Keep: 1 } },
  },
});

const restFigures = async (
  pets: number,
  template: TemplateAtRest,
  prices: Prices,
): Promise<readonly Figure[]> => {
  const plane = await startPlane();
  try {
    await plane.commit([documentOf(pets)]);
    await plane.clock.advance((2 * HOURS + 1) * 3_600_000);
    await plane.converge();
    await plane.toMinute(5_000);
    const counted = countCalls(plane.cloud.callLog);
    const { rest, passes } = await restOf(plane, 1, pets, template, HOURS * 60);
    const calls = counted();
    const byPasses = (principal: string) => principal === plane.principal('reconcile');
    const named = calls.named('EC2', byPasses);
    if (!named.includes(`CreateSnapshots ${pets}`) || !named.includes('DeleteSnapshot'))
      throw new Error(`${pets} pets did not renew one set each: ${named}`);
    const costs = monthAtRest(rest, prices);
    const who = pets === 1 ? '1 pet' : `${pets} pets`;
    return [
      {
        what: `${who}: EC2 calls beside the sweep's, in ${HOURS} hours`,
        value: calls.total('EC2', byPasses),
        unit: 'calls',
        detail: named,
      },
      // `restOf` leaves out only one of the hourly launch checks.
      { what: `${who}: passes in ${HOURS} hours`, value: passes - (HOURS - 1), unit: 'passes' },
      {
        what: `${who}: the control plane's dollars a month`,
        value: costs.reduce((sum, { usd }) => sum + usd, 0),
        unit: '$',
        detail: costs.map(costText).join(', '),
      },
      {
        what: `${who}: the snapshots' dollars a month`,
        value: pets * (WRITTEN_GIB + KEPT_DAYS * CHANGED_GIB_A_DAY) * prices.usd('ebs.snapshot.gbMonth'),
        unit: '$',
        detail: `${WRITTEN_GIB} GiB written, ${CHANGED_GIB_A_DAY} GiB changed a day, kept for ${KEPT_DAYS} days`,
      },
    ];
  } finally {
    await plane.stop();
  }
};

const secondsOf = async (command: 'destroyInstance' | 'restore'): Promise<number> => {
  const group = await startServedGroup({ kind: 'pet', size: 1, checked: true });
  try {
    return await group[command]();
  } finally {
    await group.stop();
  }
};

const restoreFigures = async (): Promise<readonly Figure[]> => {
  const replacement = await secondsOf('destroyInstance');
  const atMost = Math.floor(RESTORE_FACTOR * replacement + DEFAULT_EC2_DELAYS.volumeMs / 1000);
  return [
    { what: 'from destroy-instance to service', value: replacement, unit: 's' },
    {
      what: 'from volume restore to service',
      value: await secondsOf('restore'),
      unit: 's',
      limit: { atMost },
    },
  ];
};

export const measureSnapshots: Measurement = {
  name: 'snapshots',
  title: 'Pets with snapshots',
  run: async () => {
    const prices = readPrices();
    const template = templateAtRest((await freshBundles()).folder);
    return {
      figures: [
        ...(await restFigures(1, template, prices)),
        ...(await restFigures(400, template, prices)),
        ...(await restoreFigures()),
      ],
      notes: [
        'The pets are one group, each with one volume and no `HealthCheck`. The calls include launch checks.',
        `The restore runs at AWS's timings. Its target is ${RESTORE_FACTOR} times a \`destroy-instance\`, plus ${DEFAULT_EC2_DELAYS.volumeMs / 1000} s to create the volume. Lazy loading is not modelled.`,
      ],
    };
  },
};
