import { PROPOSED_UPLOADS_PREFIX, RESULTS_PREFIX } from '../../core/deployment.js';
import { adviceOutsideHoldfast } from '../../core/state/advice/step.js';
import { uploadError } from '../../core/state/open-upload.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView } from '../views/problem-views.js';
import { isoTimestamp } from './iso.js';

const UPLOAD_REMEDIES = {
  refused: (key: string) => `correct the file and upload it again; ${RESULTS_PREFIX}${key} lists every error`,
  failed: () => 'Holdfast tries three times; if all fail, fix the cause and upload the file again',
};

/**
 * Returns a problem for each file in the config bucket whose current version was refused or has failed. A file that is only a
 * proposal changes no group, so it gets a notice instead of a warning.
 */
export const uploadProblems = async (
  { store, clock }: Runtime,
  groups: readonly GroupSummary[],
): Promise<readonly FleetProblemView[]> => {
  const known = new Set<string>(groups.map(({ id }) => id));
  return (await store.openUploads()).flatMap((upload): readonly FleetProblemView[] => {
    const error = uploadError(upload, clock.now());
    if (error === undefined) return [];
    const { key } = upload;
    const steps = [
      UPLOAD_REMEDIES[error.kind](key),
      'or delete the file from the config bucket; its groups stay as they are',
    ];
    return [
      {
        Level: key.startsWith(PROPOSED_UPLOADS_PREFIX) ? 'notice' : 'warning',
        Name: `upload ${error.kind}`,
        Cause: error.namesFile ? error.why : `${key}: ${error.why}`,
        ...(upload.groups && { Groups: upload.groups.filter((id) => known.has(id)) }),
        Diagnosis: { Kind: `upload-${error.kind}`, Resource: key, Since: isoTimestamp(upload.since) },
        Steps: steps.map((does) => adviceStepView(adviceOutsideHoldfast('upload', does))),
        Next: [],
      },
    ];
  });
};
