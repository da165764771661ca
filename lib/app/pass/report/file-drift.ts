import type { Problem } from '../../../core/problem/problem.js';
import { driftedPaths } from '../../../core/revision/compare-documents.js';
import { keyPathsText } from '../../../core/text/key-names.js';
import { sanitizedLine } from '../../../core/text/plain-text.js';
import { appliedDocumentProperties, lastAppliedFile } from '../../commit/last-applied.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns a problem that lists the keys, other than the size, at which a group differs from its last applied file. The file's
 * stored spec is read only if its hash differs.
 */
export const fileDriftProblem = async ({
  runtime,
  group,
  revision,
}: PassState): Promise<Problem | undefined> => {
  const last = lastAppliedFile(group);
  if (last === undefined || last.specHash === revision.specHash) return undefined;
  const document = await appliedDocumentProperties(runtime, group, last, revision.properties);
  const paths = document === undefined ? undefined : driftedPaths(document, revision.properties);
  if (paths?.length === 0) return undefined;
  const file = sanitizedLine(last.file ?? 'its last document');
  return {
    name: 'differs from file',
    why: `the group differs from ${file}${paths ? ` in ${keyPathsText(paths)}` : ''}`,
  };
};
