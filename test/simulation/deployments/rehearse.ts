import type { CloudFormationTemplate } from '../../../lib/local/account/template-values.js';
import { localCommandLine } from '../../support/local-command-line.js';
import { startLocalPlane } from '../../support/local-plane.js';

export interface Rehearsal {
  readonly printed: string;
  readonly hasCommitted: boolean;
}

/** Runs `cloud deploy --pretend` on a separate local cloud, which has the stack's `deployed` template. */
export const rehearse = async (
  deployed: CloudFormationTemplate | undefined,
  next: CloudFormationTemplate,
): Promise<Rehearsal> => {
  const plane = await startLocalPlane({ strict: false });
  const holdfast = localCommandLine(plane);
  const deploy = (template: CloudFormationTemplate, flag: string) =>
    holdfast(`cloud deploy template.json ${flag}`, { 'template.json': JSON.stringify(template) });
  const specs = async () => JSON.stringify(await plane.api('Group.InspectGroups', {}));
  try {
    if (deployed) await deploy(deployed, '--yes');
    const before = await specs();
    const { out, err } = await deploy(next, '--pretend');
    return { printed: `${out}${err}`.replace(/\s+/g, ' '), hasCommitted: (await specs()) !== before };
  } finally {
    await plane.stop();
  }
};
