import type { TrueClusterState } from '../../../lib/local/models/index.js';
import type { Finding } from '../simulation.js';

export const RULES = {
  'all is well':
    '`status` never prints "All is well" once the declared redundancy has been missing for 20 minutes',
  told: '`status` asks for a person once that has lasted for 30 minutes, while the commands still fail',
  ends: '`status` reports no dead voter and no unavailable shard once the redundancy has been back for five minutes',
} as const;

export type Rule = keyof typeof RULES;

/** Whether the cluster survives as many failures as one of its declared size does. It reads the software, and nothing that Holdfast stores. */
export const hasRedundancy = (
  cluster: TrueClusterState | undefined,
  size: number,
  hasLeader: boolean,
): boolean => {
  if (!cluster?.decides) return false;
  if (hasLeader) return cluster.members.filter(({ reachable }) => reachable).length >= size;
  const voters = cluster.members.filter(({ votes }) => votes);
  const alive = voters.filter(({ reachable }) => reachable).length;
  return alive - Math.floor(voters.length / 2) >= size - Math.floor(size / 2);
};

/** `look` is to be called each minute. */
export const witnessStatus = (
  status: () => Promise<{ readonly out: string; readonly exitCode: number }>,
  isRedundant: () => boolean,
) => {
  const violations: Finding[] = [];
  let [missingMinutes, backMinutes, judged] = [0, 0, 0];
  return {
    violations,
    judged: () => judged,
    look: async (hasFault: boolean): Promise<void> => {
      missingMinutes = isRedundant() ? 0 : missingMinutes + 1;
      backMinutes = hasFault || missingMinutes > 0 ? 0 : backMinutes + 1;
      if (missingMinutes < 20 && backMinutes < 5) return;
      const { out, exitCode } = await status();
      const check = (rule: Rule, holds: boolean) => holds || violations.push({ rule, message: out });
      if (backMinutes > 0) return void check('ends', !/dead voter|shard unavailable/.test(out));
      judged += 1;
      check('all is well', !out.includes('All is well'));
      // Once the commands work again, a rollout takes out its next member, and needs no person.
      check('told', !hasFault || missingMinutes < 30 || exitCode === 6);
    },
  };
};
