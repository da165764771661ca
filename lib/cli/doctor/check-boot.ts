import { DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { bootObstacles, pluginSectionsOf } from '../../config/ec2/boot-obstacles.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { DoctorAccount } from './account.js';
import { type DoctorFinding, notCheckedVerdict, verdictOnError, warningVerdict } from './finding.js';
import { readGroupAccountRequirements } from './group-needs.js';

/** Warns of each group whose role or image keeps its nodes from working. Unlike validation, it recognizes a stock image by its ID. */
export async function checkNodeBootPrerequisites(
  account: DoctorAccount,
  groups: readonly GroupSpec[],
): Promise<readonly DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  for (const spec of groups) {
    const subject = `group ${spec.id}`;
    const name = await publicImageName(account, spec).catch((error: unknown) => {
      findings.push({
        check: 'image',
        subject: `image of ${subject}`,
        ...notCheckedVerdict(verdictOnError(error).message),
      });
      return undefined;
    });
    for (const { kind, message } of bootObstacles(pluginSectionsOf(spec), flavorRegistry(), name))
      findings.push({ check: kind === 'role' ? 'node-role' : 'image', subject, ...warningVerdict(message) });
  }
  return findings;
}

/** Returns the name of a cluster's AMI if that is public. A private image may have more software than its name suggests. */
async function publicImageName(account: DoctorAccount, spec: GroupSpec): Promise<string | undefined> {
  const { image, usesParameters } = await readGroupAccountRequirements(account, spec);
  if (!usesParameters || !image?.startsWith('ami-')) return undefined;
  const Filters = [{ Name: 'image-id', Values: [image] }];
  const { Images = [] } = await account.once(image, () =>
    account.ec2.send(new DescribeImagesCommand({ Filters, IncludeDeprecated: true })),
  );
  return Images.find(({ Public }) => Public)?.Name;
}
