/** A cluster with a leader behind a load balancer, whose registrations take as long as on AWS. */

import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import type { FaultRule } from '../../lib/local/faults/fault-rule.js';
import { holdfast } from '../advice/operator.js';
import { fault } from '../advice/story.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { converge } from '../support/scenario/scenario-destroys.js';
import { NEW, OLD, running } from '../support/scenario/scenario-rollbacks.js';
import { ID } from '../support/scenario/scenario-rollouts.js';
import { firingAlarms } from '../support/scenario/scenario-site.js';
import { spreadCattle } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ADDRESSES = ['10.0.1.40', '10.0.2.40', '10.0.3.40'];
const Backup = { Every: '1d', Keep: 2, Bucket: 'shop-backups' };
const DENIED: FaultRule = { kind: 'deny', operation: 'RegisterTargets' };

const isInitial = ({ state }: { readonly state: string }) => state === 'initial';

const databaseIn = (world: World, size: number) => {
  const { elb } = world.cloud;
  const leader = () => world.software().replication.sets().at(-1)?.leader ?? '';
  // The first check has one time for both results, so that no promoted replica returns to `initial`.
  const timing = { registrationMs: AWS_TIMINGS.registrationMs, healthyAfterMs: 0 };
  const configure = (more: { attached?: boolean; zones?: readonly string[]; registrationMs?: number } = {}) =>
    elb.createTargetGroup({ name: 'writes', deregistrationDelaySeconds: 10, ...timing, ...more });
  const arn = configure();
  const targets = () => {
    for (const { id } of elb.targets(arn)) elb.setTarget(arn, id, id === leader() ? undefined : 'HTTP 503');
    return elb.targets(arn);
  };
  world.before(({ operation }) => void (operation === 'DescribeTargetHealth' && targets()));
  const spec = (ImageId = OLD, properties: Readonly<Record<string, Json>> = {}) =>
    spreadCattle(ID, 0, {
      plugin: 'postgres',
      flavor: POSTGRES_KEYS,
      run: { ImageId },
      instance: {
        Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } },
        TargetGroupARNs: [arn],
      },
      properties: { Allocation: { LogicalIDs: ADDRESSES.slice(0, size) }, ...properties },
    });
  return {
    arn,
    spec,
    leader,
    configure,
    replicas: () => idsOf(world, ID).filter((id) => id !== leader()),
    leaderTarget: () => targets().find(({ id }) => id === leader())?.state,
    healthy: async () => (await world.record(ID)).status.healthy,
    status: async () => (await holdfast(world, 'status')).out.replace(/\s+/g, ' '),
  };
};

const story = (
  title: string,
  size: number,
  play: (world: World, database: ReturnType<typeof databaseIn>) => Promise<void>,
) => scenario(title, (world) => play(world, databaseIn(world, size)), { alone: true, models: true });

describe('a rollout', () => {
  story('hands over only to a member whose target has been checked', 2, async (world, db) => {
    await converge(world, db.spec());
    await world.advance(240);
    await world.commit(db.spec(NEW));
    const seen = new Set<unknown>();
    await world.until(
      'its end',
      async () => {
        for (const it of [db.leaderTarget(), ...firingAlarms(world)]) seen.add(it);
        return (await world.record(ID)).rollout?.status === 'succeeded';
      },
      1_200,
    );
    expect([...seen]).toEqual(['healthy']);
  });

  for (const [key, value] of Object.entries({ Duration: '3m', Count: 19 }))
    story(`spends a member's ${key} while its target is registered`, 2, async (world, db) => {
      await converge(world, db.spec());
      await world.commit(db.spec(NEW, { Updating: { [key]: value, HealthTimeout: '3m' } }));
      await world.until('a registration', () => world.cloud.elb.targets(db.arn).some(isInitial), 300);
      await world.advance(170);
      expect([running(world, OLD).length, (await world.view(ID)).State?.Problems]).toEqual([1, []]);
      await world.until('the handover', () => running(world, OLD).length === 0, 120);
    });

  story('reports a target that is never checked, and keeps the leader', 2, async (world, db) => {
    await converge(world, db.spec());
    await world.advance(1_500);
    const leader = db.leader();
    db.configure({ registrationMs: 1_500_000 });
    await world.commit(db.spec(NEW, { Updating: { HealthTimeout: '5m' } }));
    await world.advance(900);
    expect(await db.status()).toMatch(/no verdict after HealthTimeout.* writes, initial/);
    await world.advance(600);
    expect([db.leader(), firingAlarms(world).length > 0]).toEqual([leader, true]);
  });

  story('waits at its first replica while registrations are denied', 3, async (world, db) => {
    await converge(world, db.spec());
    const allow = fault(world, DENIED);
    await world.commit(db.spec(NEW, { Updating: { HealthTimeout: '5m' } }));
    await world.advance(600);
    expect([running(world, NEW).length, db.leaderTarget()]).toEqual([1, 'healthy']);
    expect(await db.status()).toContain('RegisterTargets');
    allow();
    await world.until('the second replica', () => running(world, NEW).length === 2, 420);
  });

  story('keeps proving the archive of a leader that cannot be registered', 1, async (world, db) => {
    const properties = { Backup, Updating: { AllowQuorumLoss: true } };
    await converge(world, db.spec(OLD, properties));
    fault(world, DENIED);
    await world.commit(db.spec(NEW, properties));
    await world.advance(1_500);
    const view = await world.view(ID);
    expect(view.Rollout?.Status).toBe('running');
    expect(world.now() - Date.parse(view.Backup?.Newest?.At ?? '')).toBeLessThan(900_000);
  });

  story('does not wait for a replica in a zone that the load balancer lacks', 2, async (world, db) => {
    await converge(world, db.spec());
    db.configure({ zones: world.members(ID).flatMap(({ id, zone }) => (id === db.leader() ? zone : [])) });
    await converge(world, db.spec(NEW));
    expect(running(world, NEW)).toHaveLength(2);
  });
});

describe('a first deployment', () => {
  const create = (world: World, db: ReturnType<typeof databaseIn>) =>
    stackResource(world, 'Db/Group', db.spec(), { Wait: 'true' })('Create', { timeoutSeconds: 900 });

  story('ends when clients can reach the leader', 2, async (world, db) => {
    expect([(await create(world, db)).Status, db.leaderTarget()]).toEqual(['SUCCESS', 'healthy']);
  });

  story('succeeds before its listener exists', 2, async (world, db) => {
    db.configure({ attached: false });
    expect((await create(world, db)).Status).toBe('SUCCESS');
  });
});

describe('a repair', () => {
  for (const [title, rule] of [
    ['registrations are denied', () => DENIED],
    ['the target group cannot be read', () => ({ kind: 'deny', operation: 'DescribeTargetHealth' })],
    ['the target group is deleted', (id) => ({ kind: 'deleted', id })],
  ] as const satisfies readonly (readonly [string, (arn: string) => FaultRule])[])
    story(`ends with a member that can lead and prove the archive while ${title}`, 2, async (world, db) => {
      await converge(world, db.spec(OLD, { Backup }));
      fault(world, rule(db.arn));
      world.others.terminate(db.replicas()[0] ?? '');
      await world.advance(240);
      expect(await db.healthy()).toBe(2);
      world.others.terminate(db.leader());
      const lostAt = world.now();
      const provedAt = async () => (await world.record(ID)).backup?.newest?.at ?? 0;
      await world.until(
        'a new proof',
        async () => (await provedAt()) > lostAt && (await db.healthy()) === 2,
        900,
      );
    });
});
