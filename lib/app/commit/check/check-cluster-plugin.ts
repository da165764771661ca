import type { InputIssue } from '../../../core/base/issue.js';
import { quotedValue } from '../../../core/text/schema-issues.js';
import { clusterLocationOfRevision } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';
import {
  otherRevisionsWithNodeChecks,
  type PlannedRevision,
  revisionsOfUnreconciledGroups,
} from './check-cluster-size.js';

/** Refuses a group that enters a cluster whose other groups use another instance plugin: neither could reach the other's nodes. */
export const clusterPluginIssues = async (
  runtime: Runtime,
  planned: readonly PlannedRevision[],
): Promise<readonly InputIssue[]> => {
  const pathOf = (revision: PlannedRevision['before']) =>
    revision && clusterLocationOfRevision(runtime, revision)?.path;
  const entering = planned.filter(
    ({ before, revision }) => pathOf(revision) && pathOf(revision) !== pathOf(before),
  );
  if (entering.length === 0 || runtime.instancePlugins.names.length === 0) return [];
  const all = [
    ...planned.map(({ revision }) => revision),
    ...(await otherRevisionsWithNodeChecks(runtime, planned)),
    ...(await revisionsOfUnreconciledGroups(runtime, planned)),
  ];
  return entering.flatMap(({ revision }) => {
    const { id, instance } = revision.spec;
    const other = all.find(
      (it) => it.spec.instance.plugin !== instance.plugin && pathOf(it) === pathOf(revision),
    );
    if (other === undefined) return [];
    const message = `must be ${quotedValue(other.spec.instance.plugin)}, as in group ${quotedValue(other.spec.id)} of the same cluster, or name another Cluster`;
    return [{ path: `groups.${id}.Properties.Instance.Plugin`, message }];
  });
};
