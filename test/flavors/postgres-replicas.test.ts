import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

const hasTools = spawnSync('bash', ['-c', 'type jq && grep -qP x <<<x']).status === 0;

describe.skipIf(!hasTools)('the retention of WAL', () => {
  const [source = ''] = /^retain_wal\(\) \{[\s\S]*?^\}/m.exec(flavorScript('postgres/secrets.sh')) ?? [];

  const TAGGED = { tags: { holdfast_keeps_wal: true } };

  /** The cluster has the week already, on a volume of 20,000 MiB that is half full. Returns its configuration afterwards. */
  const configAfter = (slotLimit: number, xmins = 0, members: object[] = [TAGGED], freeSlots = 8) => {
    const config = { member_slots_ttl: '7d', holdfast_member_slots_ttl: '7d' };
    const { stdout, stderr } = runFunctions(
      source,
      `runuser() {
        case $* in
          *max_wal_size*) echo 2500 ;;
          *max_slot_wal_keep_size*) echo ${slotLimit} ;;
          *max_replication_slots*) echo ${freeSlots} ;;
          *pg_replication_slots*) echo ${xmins} ;;
        esac
      }
      du() { echo 100; }
      df() { echo 20000 10000; }
      patroni-api() {
        case $* in
          cluster) echo '${JSON.stringify({ members })}' ;;
          config) echo '${JSON.stringify(config)}' ;;
          *) echo "$7" ;;
        esac
      }
      retain_wal`,
    );
    expect(stderr).toBe('');
    return { ...config, ...JSON.parse(stdout || '{}') };
  };
  const retention = (slotLimit: number, xmins = 0) => configAfter(slotLimit, xmins).member_slots_ttl;

  it("covers a checkpoint, unless a member runs an earlier release's script", () => {
    expect(configAfter(5_000, 0, [TAGGED, TAGGED]).postgresql.parameters.wal_keep_size).toBe('2500MB');
    expect(configAfter(5_000, 0, [TAGGED, {}]).postgresql).toBeUndefined();
  });

  it("is a week with the flavor's limit for slots", () => expect(retention(5_000)).toBe('7d'));

  it.each([-1, 9_000])("is Patroni's default if a slot's limit of %d could fill the volume", (limit) =>
    expect(retention(limit)).toBeNull(),
  );

  it("is Patroni's default while such a slot holds back vacuum", () =>
    expect(retention(5_000, 1)).toBeNull());

  it("is Patroni's default while no slot is free for a new member", () =>
    expect(configAfter(5_000, 0, [TAGGED], 0).member_slots_ttl).toBeNull());
});

describe.skipIf(!hasTools)('a replica that does not stream', () => {
  const REMOVED = 'ERROR:  requested WAL segment 000000010000000000000003 has already been removed';
  const reportAfter = (...log: readonly string[]) =>
    runFunctions(
      `HOLDFAST_ADDRESS=10.0.1.90 cluster='{"members": [{"name": "10.0.1.90", "role": "replica", "state": "stopped"}]}'
      timeout() { "\${@:2}"; }
      journalctl() { grep -P "\${*: -1}" <<<'${log.join('\n')}' | tail -n 1; }`,
      flavorScript('postgres/stuck.sh'),
    ).stderr;

  it('is stuck if its primary has refused it WAL', () =>
    expect(
      reportAfter(
        'LOG:  started streaming WAL from primary at 0/3000000 on timeline 1',
        `FATAL:  could not receive data from WAL stream: ${REMOVED}`,
      ),
    ).toBe('holdfast: stuck wal-removed'));

  it('is not stuck because it has refused WAL to another member when it was the primary', () =>
    expect(reportAfter(`replicator@[unknown] ${REMOVED}`)).toBe(''));
});
