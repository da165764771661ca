import { DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { bootObstacles, pluginsOf } from '../../config/ec2/boot-obstacles.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { Account } from './account.js';
import { type Finding, notChecked, verdictOnError, warning } from './finding.js';
import { needsOf } from './group-needs.js';

/** Warns of each group whose role or image keeps its nodes from working. Unlike validation, it recognizes a stock image by its ID. */
export async function checkBoot(account: Account, groups: readonly GroupSpec[]): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const spec of groups) {
    const subject = `group ${spec.id}`;
    const name = await publicImageName(account, spec).catch((error: unknown) => {
      findings.push({
        check: 'image',
        subject: `image of ${subject}`,
        ...notChecked(verdictOnError(error).message),
      });
      return undefined;
    });
    for (const { kind, message } of bootObstacles(pluginsOf(spec), flavorRegistry(), name))
      findings.push({ check: kind === 'role' ? 'node-role' : 'image', subject, ...warning(message) });
  }
  return findings;
}

/** A private image may have more software than its name suggests. */
async function publicImageName(account: Account, spec: GroupSpec): Promise<string | undefined> {
  const { image, usesParameters } = await needsOf(account, spec);
  if (!usesParameters || !image?.startsWith('ami-')) return undefined;
  const Filters = [{ Name: 'image-id', Values: [image] }];
  const { Images = [] } = await account.once(image, () =>
    account.ec2.send(new DescribeImagesCommand({ Filters, IncludeDeprecated: true })),
  );
  return Images.find(({ Public }) => Public)?.Name;
}
