import type {
  DescribeLaunchTemplateVersionsRequest,
  DescribeLaunchTemplateVersionsResult,
  LaunchTemplateSpecification,
  RequestLaunchTemplateData,
  RunInstancesRequest,
} from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { invalidCombinationError, refusal } from './errors.js';
import { pageOfResults } from './paging.js';
import type { Ec2AccountResources, LocalLaunchTemplate } from './world.js';

/** Resolves a template and version, by default its default version (EC2 API Reference, LaunchTemplateSpecification). */
export function resolveLaunchTemplateVersion(
  world: Ec2AccountResources,
  wanted: LaunchTemplateSpecification,
): {
  readonly template: LocalLaunchTemplate;
  readonly version: number;
  readonly data: RequestLaunchTemplateData;
} {
  const template = findTemplate(world, wanted);
  const version = versionNumber(template, wanted.Version);
  const data = template.versions[version - 1];
  if (!data) {
    throw refusal(
      'InvalidLaunchTemplateId.VersionNotFound',
      `Could not find the specified version ${wanted.Version} for the launch template with ID ${template.id}.`,
    );
  }
  return { template, version, data };
}

function findTemplate(
  world: Ec2AccountResources,
  wanted: {
    readonly LaunchTemplateId?: string | undefined;
    readonly LaunchTemplateName?: string | undefined;
  },
): LocalLaunchTemplate {
  const { LaunchTemplateId: id, LaunchTemplateName: name } = wanted;
  if ((id === undefined) === (name === undefined)) {
    throw invalidCombinationError(
      'Either a launch template ID or a launch template name must be specified, not both.',
    );
  }
  const template = world.launchTemplates.find((known) =>
    id === undefined ? known.name === name : known.id === id,
  );
  if (template) return template;
  throw id === undefined
    ? refusal(
        'InvalidLaunchTemplateName.NotFoundException',
        `The specified launch template, with template name ${name}, does not exist.`,
      )
    : refusal(
        'InvalidLaunchTemplateId.NotFound',
        `The specified launch template, with template ID ${id}, does not exist.`,
      );
}

const versionNumber = (template: LocalLaunchTemplate, wanted: string | undefined): number => {
  if (wanted === undefined || wanted === '$Default') return template.defaultVersion;
  if (wanted === '$Latest') return template.versions.length;
  return Number(wanted);
};

/** Merges a request with its launch template's data. The request's parameters win (EC2 User Guide, "Launch from a launch template"). */
export const mergeWithTemplateData = (
  input: RunInstancesRequest,
  data: RequestLaunchTemplateData,
): RunInstancesRequest => {
  const given = Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined));
  // A template's data has the fields of RunInstances under another type.
  return { ...data, ...given } as RunInstancesRequest;
};

export const describeLaunchTemplateVersions =
  ({ world, pages, faults }: Ec2Context) =>
  async (input: DescribeLaunchTemplateVersionsRequest): Promise<DescribeLaunchTemplateVersionsResult> => {
    const template = findTemplate(world(), input);
    const wanted = input.Versions?.map(
      (version) => resolveLaunchTemplateVersion(world(), { ...named(template), Version: version }).version,
    );
    const numbers = template.versions.map((_data, index) => index + 1);
    const { things, next } = pageOfResults(
      numbers,
      (number) => number,
      (number) => wanted?.includes(number) ?? true,
      input,
      pages,
      faults.emptyPage('DescribeLaunchTemplateVersions'),
    );
    return {
      LaunchTemplateVersions: things.map((number) => ({
        LaunchTemplateId: template.id,
        LaunchTemplateName: template.name,
        VersionNumber: number,
        DefaultVersion: number === template.defaultVersion,
        LaunchTemplateData: structuredClone(template.versions[number - 1]),
      })) as NonNullable<DescribeLaunchTemplateVersionsResult['LaunchTemplateVersions']>,
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

const named = (template: LocalLaunchTemplate) => ({ LaunchTemplateId: template.id });
