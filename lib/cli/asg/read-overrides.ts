import type { AutoScalingGroup, LaunchTemplateSpecification } from '@aws-sdk/client-auto-scaling';
import type { ResponseLaunchTemplateData as Template } from '@aws-sdk/client-ec2';
import type { AsgAccount, AsgFacts } from './asg-facts.js';
import { readImages } from './read-images.js';
import { readOrUndefinedOnAwsError } from './unless-refused.js';

/** The launch templates of a group's overrides, and the architectures of all its images if an override has an image of its own. */
export async function readOverrides(
  account: AsgAccount,
  group: AutoScalingGroup,
  template: Template | undefined,
  readTemplate: (named: LaunchTemplateSpecification) => Promise<Template | undefined>,
): Promise<Pick<AsgFacts, 'overrideTemplates' | 'architectures'>> {
  const overrides = group.MixedInstancesPolicy?.LaunchTemplate?.Overrides ?? [];
  const read = new Map<string, Template | undefined>();
  const overrideTemplates: (Template | undefined)[] = [];
  for (const { LaunchTemplateSpecification: named } of overrides) {
    const key = JSON.stringify(named ?? null);
    if (named !== undefined && !read.has(key))
      read.set(key, await readOrUndefinedOnAwsError(() => readTemplate(named)));
    overrideTemplates.push(read.get(key));
  }
  const own = [...overrides, ...overrideTemplates].flatMap((source) => source?.ImageId || []);
  if (own.length === 0) return { overrideTemplates };
  const ids = [template?.ImageId ?? '', ...own].filter((id) => id.startsWith('ami-'));
  const images = (await readOrUndefinedOnAwsError(() => readImages(account, ids))) ?? [];
  return {
    overrideTemplates,
    architectures: Object.fromEntries(images.map(({ ImageId, Architecture }) => [ImageId, Architecture])),
  };
}
