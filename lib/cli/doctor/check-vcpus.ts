import {
  type _InstanceType,
  type Instance,
  paginateDescribeInstances,
  paginateDescribeInstanceTypes,
} from '@aws-sdk/client-ec2';
import { mapConcurrently, splitIntoChunks } from '../../core/base/in-flight.js';
import { GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import { disruptionBudgetOf, resolveAmount } from '../../core/spec/amount.js';
import { declaredSize, type GroupSpec, type PurchaseMarket } from '../../core/spec/group-spec.js';
import { splitSizeByMarket } from '../../core/spec/markets.js';
import { collectPages, type DoctorAccount, quotaIncreaseCommand, readServiceQuota } from './account.js';
import {
  type DoctorFinding,
  type DoctorVerdict,
  failedVerdict,
  notCheckedVerdict,
  okVerdict,
  runDoctorCheck,
  verdictOnError,
  warningVerdict,
} from './finding.js';
import { firstInstanceTypeOf, readGroupAccountRequirements } from './group-needs.js';

interface Family extends Partial<Record<PurchaseMarket, string>> {
  readonly name: string;
  readonly types: RegExp;
}

/** EC2's quotas of vCPUs with their codes in Service Quotas. The first that matches a type counts; Mac instances run on hosts and have none. */
const FAMILIES: readonly Family[] = [
  { name: 'DL', types: /^dl\d/, 'on-demand': 'L-6E869C2A', spot: 'L-85EED4F7' },
  { name: 'F', types: /^f\d/, 'on-demand': 'L-74FC7D96', spot: 'L-88CF9481' },
  { name: 'G and VT', types: /^(?:gr?|vt)\d/, 'on-demand': 'L-DB2E81BA', spot: 'L-3819A6DF' },
  { name: 'HPC', types: /^hpc\d/, 'on-demand': 'L-F7808C92' },
  { name: 'High Memory', types: /^u[\d-]/, 'on-demand': 'L-43DA4232' },
  { name: 'Inf', types: /^inf\d/, 'on-demand': 'L-1945791B', spot: 'L-B5D1601B' },
  { name: 'P', types: /^p\d/, 'on-demand': 'L-417A185B', spot: 'L-7212CCBC' },
  { name: 'Trn', types: /^trn\d/, 'on-demand': 'L-2C3B7624', spot: 'L-6B0D517C' },
  { name: 'X', types: /^x\d/, 'on-demand': 'L-7295265B', spot: 'L-E3A00192' },
  { name: 'standard', types: /^(?!mac)[acdhimrtz]/, 'on-demand': 'L-1216C47A', spot: 'L-34B43A08' },
];

/** The vCPUs of three swarm managers on the default instance type. */
const SMALL_CLUSTER_VCPUS = 6;

/** A count of instances of one type in one market (Spot or on-demand), or of their vCPUs. */
interface Usage {
  /** The usage of the groups at their declared sizes. */
  readonly declared: number;
  /** The usage of the groups at their largest, during a rollout. */
  readonly peak: number;
  /** The usage of running instances outside the groups. */
  readonly others: number;
}

type Demand = Usage & { readonly type: string; readonly market: PurchaseMarket };

/**
 * Checks each vCPU quota that the groups use; without groups, the standard on-demand quota.
 * @param stackTag the tag of the control plane that owns the groups' instances.
 */
export async function checkVcpuQuotas(
  account: DoctorAccount,
  groups: readonly GroupSpec[],
  stackTag: string | undefined,
): Promise<readonly DoctorFinding[]> {
  try {
    const wanted = (await mapConcurrently(3, groups, (spec) => demandsOf(account, spec))).flat();
    const demands = [...wanted, ...(await otherInstances(account, groups, stackTag))];
    const vcpus = await vcpusOfTypes(account, demands);
    const shown: readonly Pick<Demand, 'type' | 'market'>[] =
      wanted.length > 0 ? wanted : [{ type: 't3.small', market: 'on-demand' }];
    const quotas = new Map(shown.map((it) => [subjectOf(it), it]));
    return await mapConcurrently(3, [...quotas], ([subject, { type, market }]) =>
      runDoctorCheck('vcpus', subject, async () => {
        const code = familyOf(type)?.[market];
        if (code === undefined) return notCheckedVerdict(`no quota is known for ${type}`);
        const sum = (key: keyof Usage) =>
          demands
            .filter((it) => subjectOf(it) === subject)
            .reduce((all, it) => all + it[key] * (vcpus.get(it.type) ?? 0), 0);
        const usage = { declared: sum('declared'), peak: sum('peak'), others: sum('others') };
        return judge(await readServiceQuota(account, 'ec2', code), usage, (value) =>
          quotaIncreaseCommand(account, 'ec2', code, value),
        );
      }),
    );
  } catch (error) {
    return [{ check: 'vcpus', subject: 'vCPUs', ...verdictOnError(error) }];
  }
}

const familyOf = (type: string): Family | undefined => FAMILIES.find(({ types }) => types.test(type));

const subjectOf = ({ type, market }: Pick<Demand, 'type' | 'market'>): string =>
  `vCPUs, ${familyOf(type)?.name ?? type} ${market === 'spot' ? 'Spot' : market}`;

function judge(
  quota: number,
  { declared, peak, others }: Usage,
  raise: (value: number) => string,
): DoctorVerdict {
  const seen = `the quota is ${quota}${others === 0 ? '' : `, of which other instances use ${others}`}`;
  if (peak === 0)
    return others + SMALL_CLUSTER_VCPUS <= quota
      ? okVerdict(seen)
      : warningVerdict(
          `${seen}. Three swarm managers need ${SMALL_CLUSTER_VCPUS}; name your documents to see what they need. Raise it: ${raise(others + SMALL_CLUSTER_VCPUS)}`,
        );
  const needs = `${seen}; the groups need ${declared}${peak > declared ? `, and up to ${peak} when they grow or roll` : ''}`;
  if (others + peak <= quota) return okVerdict(needs);
  return (others + declared > quota ? failedVerdict : warningVerdict)(
    `${needs}. Raise it: ${raise(others + peak)}`,
  );
}

async function demandsOf(account: DoctorAccount, spec: GroupSpec): Promise<readonly Demand[]> {
  const type = await firstInstanceTypeOf(account, spec);
  const { isAllSpot } = await readGroupAccountRequirements(account, spec);
  const { scaling, spot } = spec;
  const written = declaredSize(spec.allocation);
  const size = scaling ? Math.min(Math.max(written, scaling.min), scaling.max) : written;
  const largest = scaling
    ? Math.max(scaling.max, ...scaling.schedules.map(({ min = 0, max = 0 }) => Math.max(min, max)))
    : size;
  const split = (count: number): Readonly<Record<PurchaseMarket, number>> =>
    spot
      ? splitSizeByMarket(spot, count)
      : { spot: isAllSpot ? count : 0, 'on-demand': isAllSpot ? 0 : count };
  // The warm pool counts towards the peak, because its instances use vCPUs while they boot.
  const most = split(disruptionBudgetOf(spec, largest).ceiling + (spec.warm?.size ?? 0));
  const fallback = spot ? Math.min(most.spot, resolveAmount(spot.fallback, largest, 'up')) : 0;
  const demands: readonly Demand[] = [
    {
      type,
      market: 'on-demand',
      declared: split(size)['on-demand'],
      peak: most['on-demand'] + fallback,
      others: 0,
    },
    { type, market: 'spot', declared: split(size).spot, peak: most.spot, others: 0 },
  ];
  return demands.filter(({ peak }) => peak > 0);
}

async function otherInstances(
  { ec2 }: DoctorAccount,
  groups: readonly GroupSpec[],
  stackTag: string | undefined,
): Promise<readonly Demand[]> {
  const Filters = [{ Name: 'instance-state-name', Values: ['pending', 'running'] }];
  const instances = await collectPages(
    paginateDescribeInstances({ client: ec2, pageSize: 1000 }, { Filters }),
    (page) => page.Reservations?.flatMap(({ Instances = [] }) => Instances),
  );
  const ids = new Set<string | undefined>(groups.map(({ id }) => id));
  // Whether an instance belongs to one of the groups. One with the group's tag and no owner counts too, because a commit adopts it.
  const isMember = ({ Tags = [] }: Instance) => {
    const tag = (key: string) => Tags.find(({ Key }) => Key === key)?.Value;
    return ids.has(tag(GROUP_TAG)) && (tag(STACK_TAG) ?? stackTag) === stackTag;
  };
  return instances
    .filter((it) => !isMember(it) && it.Placement?.Tenancy !== 'host')
    .map(({ InstanceType = '', InstanceLifecycle }) => ({
      type: InstanceType,
      market: InstanceLifecycle === 'spot' ? 'spot' : 'on-demand',
      declared: 0,
      peak: 0,
      others: 1,
    }));
}

/** Returns the vCPUs of each instance type. DescribeInstanceTypes takes 100 types in a call. */
async function vcpusOfTypes(
  { ec2 }: DoctorAccount,
  demands: readonly Demand[],
): Promise<ReadonlyMap<string, number>> {
  const vcpus = new Map<string, number>();
  const types = [...new Set(demands.map(({ type }) => type))];
  for (const some of splitIntoChunks(types, 100)) {
    const pages = paginateDescribeInstanceTypes({ client: ec2 }, { InstanceTypes: some as _InstanceType[] });
    for (const { InstanceType, VCpuInfo } of await collectPages(pages, (page) => page.InstanceTypes))
      if (InstanceType && VCpuInfo?.DefaultVCpus) vcpus.set(InstanceType, VCpuInfo.DefaultVCpus);
  }
  const unknown = types.filter((type) => !vcpus.has(type));
  if (unknown.length > 0) throw new Error(`EC2 names no number of vCPUs for ${unknown.join(', ')}`);
  return vcpus;
}
