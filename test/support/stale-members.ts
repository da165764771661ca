import { expect } from 'vitest';
import type { TrueInstanceState } from '../../lib/local/ec2/index.js';
import { type LeaderGroup, leaderGroup } from './leader-group.js';
import type { World } from './world.js';

/** Members with volumes, each in a zone of its own. */
export const spreadLeaderGroup = (id: string, more?: LeaderGroup) =>
  leaderGroup(id, { volumes: true, isSpread: true, ...more });

export const rolesIn = (world: World, group: string) => {
  const leads = ({ id }: TrueInstanceState) => id === world.software().replication.sets().at(-1)?.leader;
  const [replica = expect.fail(), other = expect.fail()] = world.members(group).filter((it) => !leads(it));
  return { leader: world.members(group).find(leads) ?? expect.fail(), replica, other };
};

export const volumeAt = (world: World, address: string) =>
  world.cloud.ec2
    .volumes()
    .findLast(({ tags }) => tags['infrakit.logical_id'] === address && 'holdfast.volume' in tags) ??
  expect.fail();

export const untagVolume = (world: World, address: string): string => {
  const {
    id,
    tags: { 'holdfast.volume': _, ...rest },
  } = volumeAt(world, address);
  world.others.tagVolume(id, rest);
  return id;
};

/** Terminates a member in a zone without capacity. @returns the function that ends the shortage. */
const loseWithZone = ({ faults, others }: World, { id, zone }: TrueInstanceState) => {
  const fault = faults.add({ kind: 'no-capacity', zone });
  others.terminate(id);
  return () => faults.remove(fault);
};

/** A replica misses five minutes of writes. Then the others are lost, and only its successor is launched. */
export const staleFirst = async (world: World, group: string, meanwhile?: () => Promise<unknown>) => {
  const roles = rolesIn(world, group);
  const letReplicaIn = loseWithZone(world, roles.replica);
  await world.advance(300);
  const [letLeaderIn, letOtherIn] = [loseWithZone(world, roles.leader), loseWithZone(world, roles.other)];
  await world.advance(60);
  await meanwhile?.();
  letReplicaIn();
  await world.advance(600);
  return { ...roles, stale: world.members(group)[0]?.id ?? expect.fail(), letLeaderIn, letOtherIn };
};
