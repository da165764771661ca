import { expect } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { findingByName } from '../../../lib/core/problem/lasting-problems.js';
import type { ProblemName } from '../../../lib/core/problem/problem.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { leaderCluster } from './leader-cluster.js';

/** The steps with which a case makes a member's data stale or unusable. Each member has a zone of its own. */
export function staleData(cluster: ReturnType<typeof leaderCluster>, ID: string) {
  const { world } = cluster;
  const record = async () => (await world().store.read(groupId(ID))) ?? expect.fail('no group');
  const volumeOf = async ({ privateIp }: TrueInstanceState) =>
    (await record()).volumes?.find(({ slot }) => slot === privateIp) ?? expect.fail('no volume');
  const successorOf = ({ privateIp }: TrueInstanceState) =>
    world()
      .members(ID)
      .find((it) => it.privateIp === privateIp)?.id ?? '';

  /** @returns the function that gives their zones capacity again. */
  const keepOut = (...members: TrueInstanceState[]) => {
    const { faults } = world();
    const ids = members.map(({ zone }) => faults.add({ kind: 'no-capacity', zone }));
    return () => {
      for (const id of ids) faults.remove(id);
    };
  };
  const reported = async (name: ProblemName, seconds: number) => {
    const find = async () => findingByName((await record()).status, name);
    let found = await find();
    const isFound = async () => {
      found = await find();
      return found !== undefined;
    };
    await world().until(name, isFound, seconds);
    return found ?? expect.fail();
  };

  return {
    volumeOf,
    successorOf,
    keepOut,
    reported,

    rolesUnder: (leader: string) => {
      const all = world().members(ID);
      const [stale = expect.fail(), current = expect.fail()] = all.filter(({ id }) => id !== leader);
      return { primary: all.find(({ id }) => id === leader) ?? expect.fail(), stale, current };
    },

    /** Loses a replica while the others accept 30 more writes. @returns the function that lets it return. */
    leaveBehind: async (member: TrueInstanceState) => {
      const end = keepOut(member);
      await cluster.lose([member.id]);
      await world().until('its volume is stale', async () => !(await volumeOf(member)).newest, 90);
      const count = async () => (await cluster.lines('cat /srv/acknowledged')).length;
      const from = await count();
      await world().until('more writes', async () => (await count()) >= from + 30, 90);
      return end;
    },

    /** Waits until the member's successor is reported as waiting, and checks that it has not started the program. */
    expectHeld: async (member: TrueInstanceState, program: string) => {
      expect((await reported('member waiting', 240)).why).toContain(successorOf(member));
      expect(await cluster.on(successorOf(member), `pgrep -c ${program} || true`)).toBe('0');
    },
  };
}
