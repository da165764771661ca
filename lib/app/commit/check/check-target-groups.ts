import type { Revision } from '../../../core/spec/group-spec.js';
import { readTargetGroups } from '../../health/read-target-groups.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';
import type { CommitOrigin } from '../origin.js';

/**
 * Refuses a target group that does not exist or whose target type is not `instance`, and warns of an unreadable one. Only newly
 * added target groups are checked, so a group whose target group was deleted can still be fixed by a commit.
 */
export const checkTargetGroups = async (
  runtime: Pick<Runtime, 'targetGroups'>,
  before: Revision | undefined,
  revision: Revision,
  origin: Pick<CommitOrigin, 'pins'>,
): Promise<CommitFindings> => {
  const named = revision.targetGroups ?? [];
  const known = before?.targetGroups ?? [];
  const results = await readTargetGroups(
    runtime.targetGroups,
    named.filter((arn) => !known.includes(arn)),
  );
  const issues = named.flatMap((arn, index) => {
    const result = results.get(arn);
    if (result?.kind !== 'missing') return [];
    const path = `Properties.Instance.Properties.TargetGroupARNs[${index}]`;
    return [{ path, message: `${result.reason} in this account and region; name one that exists` }];
  });
  const warnings = [...results].flatMap(([arn, result]) =>
    result.kind === 'unreadable' ? [`target group "${arn}" could not be read: ${result.reason}`] : [],
  );
  for (const [arn, { kind }] of results) {
    if (kind === 'missing' || kind === 'unreadable') continue;
    const type = await runtime.targetGroups.targetType(arn).catch((error: Error) => {
      warnings.push(`the type of target group "${arn}" could not be read: ${error.message}`);
    });
    if (!type || type === 'instance') continue;
    const message = `target group "${arn}" has the target type "${type}"; name one with the type "instance"`;
    // A rollback gets only a warning, because it repeats a stored revision, which may predate this check.
    if (origin.pins !== undefined) warnings.push(message);
    else
      issues.push({ path: `Properties.Instance.Properties.TargetGroupARNs[${named.indexOf(arn)}]`, message });
  }
  return { issues, warnings };
};
