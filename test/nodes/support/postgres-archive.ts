import type { RequestListener } from 'node:http';
import { parse, stringify } from 'yaml';
import { groupId } from '../../../lib/core/base/ids.js';
import type { leaderCluster } from './leader-cluster.js';
import { nodeProfile } from './node-profile.js';

export const ID = 'postgres';
export const CLONE = 'postgres-clone';

/** Edits a document to have one member of etcd, this many of PostgreSQL, and volumes of this size. */
export const smaller =
  (members: number, gib = 1) =>
  (text: string): string => {
    const { groups } = parse(text.replace(/etcd='.*'/, "etcd='10.0.1.91:2379'"));
    const [etcd, { Allocation, Instance, Flavor }] = [
      groups['postgres-etcd'].Properties,
      groups[ID].Properties,
    ];
    etcd.Allocation.LogicalIDs.length = 1;
    Allocation.LogicalIDs.length = members;
    Instance.Properties.Volumes.data.Ebs.VolumeSize = gib;
    if (Flavor.Plugin === 'postgres') {
      Flavor.Properties.Etcd.Addresses = [...etcd.Allocation.LogicalIDs];
      // A node sees the memory of the whole machine.
      Flavor.Properties.Parameters = { shared_buffers: '64MB' };
    }
    return stringify({ groups }, { aliasDuplicateObjects: false });
  };

/** The proof's request for a further page. pgBackRest continues its listings too, but has a `delimiter` after the token. */
export const PROOF_NEXT_PAGE = /continuation-token=[^&]+&list-type=/;

/** An S3 that a test can make refuse or hold all requests. */
export function faultyS3() {
  const s3 = {
    mode: 'ok' as 'ok' | 'deny' | 'hang',
    /** The mode applies to the requests that match. */
    only: /./,
    /** The method and the URL of each request. */
    requests: [] as string[],
    buckets:
      (serve: RequestListener): RequestListener =>
      (request, response) => {
        s3.requests.push(`${request.method} ${request.url}`);
        if (s3.mode === 'ok' || !s3.only.test(`${request.method} ${request.url}`))
          return serve(request, response);
        request.resume();
        if (s3.mode === 'deny')
          request.on('end', () => response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>'));
      },
  };
  return s3;
}

/** The steps of docs/tasks/postgres.md on real nodes. */
export function postgresArchive(cluster: ReturnType<typeof leaderCluster>) {
  const { world } = cluster;
  let copies = 0;

  const sql = async (id: string, text: string, timeoutMs = 300_000) => {
    const script = `cd /; runuser -u postgres -- psql -XqAt -v ON_ERROR_STOP=1 shop <<'SQL'\n${text}\nSQL`;
    const { exitCode, stdout, stderr } = await world().exec(id, script, timeoutMs);
    if (exitCode !== 0) throw new Error(`${text.slice(0, 200)}: ${stderr}`);
    return stdout.trim();
  };
  const backup = async (group = ID) => (await world().view(group)).Backup;

  /** Skips to the next check of the archive, until `isDone`. */
  const checksUntil = async (isDone: (view: Awaited<ReturnType<typeof backup>>) => boolean, group = ID) => {
    const check = async () => {
      const view = await backup(group);
      if (isDone(view)) return true;
      const wait = Date.parse(view?.Due ?? '') - world().now();
      if (!view?.Running && wait > 0) world().skipIfIdle(Math.min(wait, 60_000));
      return false;
    };
    await world().until(`a check of the archive of ${group}`, check, 300);
    return backup(group);
  };

  /** Waits for a proof that begins from now on. */
  const proof = async (group = ID) => {
    const since = world().now();
    const isNew = (view: Awaited<ReturnType<typeof backup>>) =>
      view?.Running === undefined && Date.parse(view?.Newest?.At ?? '') >= since;
    const newest = (await checksUntil(isNew, group))?.Newest;
    if (newest === undefined) throw new Error('no proof');
    return newest;
  };

  /** Commits a group on new volumes that is founded with `Restore`. */
  const restore = (
    group: string,
    Restore: { From: string; Time?: string },
    addresses?: readonly string[],
  ) => {
    copies += 1;
    const Properties = structuredClone(cluster.groups[ID].Properties);
    const instance = Properties.Instance.Properties;
    instance.Volumes = { [`restored${copies}`]: Object.values(instance.Volumes)[0] };
    Object.assign(instance.RunInstancesInput, nodeProfile(group, 'member'));
    Properties.Allocation.LogicalIDs = addresses ?? Properties.Allocation.LogicalIDs;
    Properties.Flavor.Properties.Restore = Restore;
    cluster.groups[group] = { Properties };
    return cluster.commit(group);
  };

  const destroy = async (group: string) => {
    await world().api('Group.Destroy', { ID: group });
    const isDestroyed = async () => (await world().store.read(groupId(group)))?.watch === 'destroyed';
    await world().until(`${group} is destroyed`, isDestroyed, 120);
  };

  /** Waits until a member's health check has this reason. */
  const reasonOf = async (group: string, pattern: RegExp) => {
    let reason: string | undefined;
    const isFound = async () => {
      const { Instances } = await world().api('Flavor.Healthy', { ID: group });
      reason = Instances.map(({ Reason }) => Reason).find((it) => pattern.test(it));
      return reason !== undefined;
    };
    await world().until(`a member of ${group} reports ${pattern}`, isFound, 120);
    return reason;
  };

  return {
    sql,
    backup,
    checksUntil,
    proof,
    restore,
    destroy,
    reasonOf,
    /** The nodes' time, which is not that of the control plane. */
    now: () => new Date().toISOString(),
    /** Fills this many segments of WAL. */
    fill: (id: string, segments: number) =>
      sql(id, "select pg_logical_emit_message(true, '', ''), pg_switch_wal();\n".repeat(segments)),
  };
}
