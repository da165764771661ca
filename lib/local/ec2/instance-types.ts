import { _InstanceType, type BootModeType } from '@aws-sdk/client-ec2';

export type CpuArchitecture = 'x86_64' | 'arm64' | 'x86_64_mac' | 'arm64_mac';

export interface InstanceTypeHardware {
  readonly vcpus: number;
  /** Absent if neither a rule nor the tables below give it. */
  readonly memoryMib?: number;
  readonly architecture: CpuArchitecture;
}

/**
 * MiB of memory for each vCPU, by family; `c`, `m` and `r` have 2, 4 and 8 GiB unless they are listed. This table and the
 * next are figures of EC2's DescribeInstanceTypes, taken from the copy that the moto project publishes (Apache License 2.0);
 * those of types that EC2 sells no more are from the EC2 Instance Types Guide.
 */
const MIB_PER_VCPU: readonly (readonly [mib: number, families: string])[] = [
  [627, 't1'],
  [870, 'c1'],
  [1920, 'c3 c4 g2'],
  [2048, 'a1 g5g hpc7g inf1 vt1'],
  [2688, 'c5n'],
  [3840, 'm1 m3'],
  [4096, 'd3en g4ad g4dn g5 g6 g6f h1 im4gn inf2 trn1 trn1n'],
  [6144, 'is4gen'],
  [7808, 'd2 g3 g3s i2 i3 p3 r3 r4'],
  [8192, 'd3 dl1 dl2q g6e gr6 gr6f i3en i4g i4i i7i i7ie i8g i8ge p3dn z1d'],
  [8755, 'm2'],
  [10_922.667, 'f2 g7e p5 p5e p5en p6-b200 trn2'],
  [12_288, 'p4d p4de'],
  [14_043.429, 'u-3tb1 u-6tb1 u7i-12tb u7i-6tb'],
  [15_616, 'f1 p2 x1'],
  [16_384, 'x2gd x2idn x8g x8i'],
  [18_724.571, 'u7i-8tb u7in-16tb'],
  [21_845.333, 'p6-b300'],
  [28_086.857, 'u7in-24tb'],
  [31_232, 'x1e'],
  [32_768, 'x2iedn x2iezn x8aedz'],
  [37_449.143, 'u7in-32tb'],
];

/** The vCPUs and MiB of types that do not follow from their size and family. */
const ODD: Readonly<Record<string, readonly [vcpus: number, memoryMib: number]>> = {
  'c1.medium': [2, 1740],
  'c1.xlarge': [8, 7168],
  'c4.8xlarge': [36, 61_440],
  'c5n.18xlarge': [72, 196_608],
  'c5n.9xlarge': [36, 98_304],
  'c5n.metal': [72, 196_608],
  'd2.8xlarge': [36, 249_856],
  'g4dn.metal': [96, 393_216],
  'g7e.2xlarge': [8, 65_536],
  'g7e.4xlarge': [16, 131_072],
  'g7e.8xlarge': [32, 262_144],
  'hpc6a.48xlarge': [96, 393_216],
  'hpc6id.32xlarge': [64, 1_048_576],
  'hpc7a.12xlarge': [24, 786_432],
  'hpc7a.24xlarge': [48, 786_432],
  'hpc7a.48xlarge': [96, 786_432],
  'hpc7a.96xlarge': [192, 786_432],
  'hpc7g.4xlarge': [16, 131_072],
  'hpc7g.8xlarge': [32, 131_072],
  'hpc8a.96xlarge': [192, 786_432],
  'i3.metal': [72, 524_288],
  'm1.medium': [1, 3788],
  'm1.small': [1, 1740],
  'm2.2xlarge': [4, 35_020],
  'm2.4xlarge': [8, 70_041],
  'm2.xlarge': [2, 17_510],
  'mac-m4.metal': [10, 24_576],
  'mac-m4max.metal': [16, 131_072],
  'mac-m4pro.metal': [14, 49_152],
  'mac1.metal': [12, 32_768],
  'mac2.metal': [8, 16_384],
  'mac2-m1ultra.metal': [20, 131_072],
  'mac2-m2.metal': [8, 24_576],
  'mac2-m2pro.metal': [12, 32_768],
  'p5.4xlarge': [16, 262_144],
  'r3.large': [2, 15_360],
  'u-6tb1.56xlarge': [224, 6_291_456],
};

const GIB = 1024;
const GENERAL: Readonly<Record<string, number>> = { c: 2 * GIB, m: 4 * GIB, r: 8 * GIB };

/** The memory of burstable types from `t2` on, by size. */
const BURSTABLE_MIB: Readonly<Record<string, number>> = {
  nano: 512,
  micro: 1 * GIB,
  small: 2 * GIB,
  medium: 4 * GIB,
  large: 8 * GIB,
  xlarge: 16 * GIB,
  '2xlarge': 32 * GIB,
};

/** The vCPUs of a size in most families. It is `undefined` for `metal`, which equals the family's largest size. */
function vcpusOf(size: string): number | undefined {
  const [, times] = /^(?:metal-)?(\d+)xl(?:arge)?$/.exec(size) ?? [];
  if (times !== undefined) return 4 * Number(times);
  return { nano: 1, micro: 1, small: 1, medium: 1, large: 2, xlarge: 4 }[size];
}

function architectureOf(family: string): CpuArchitecture {
  if (family === 'mac1') return 'x86_64_mac';
  if (family.startsWith('mac')) return 'arm64_mac';
  // A `g` after the generation stands for Graviton. EC2 Instance Types Guide, "Naming conventions".
  return family === 'a1' || family === 'p6e-gb200' || /\d[a-z]*g/.test(family) ? 'arm64' : 'x86_64';
}

const memoryPerVcpu = new Map(
  MIB_PER_VCPU.flatMap(([mib, families]) => families.split(' ').map((family) => [family, mib] as const)),
);

function factsOf(name: string, all: readonly string[]): InstanceTypeHardware {
  const [family = '', size = ''] = name.split('.');
  const architecture = architectureOf(family);
  const odd = ODD[name];
  if (odd) return { vcpus: odd[0], memoryMib: odd[1], architecture };
  const burstable = /^t[2-9]/.test(family) ? BURSTABLE_MIB[size] : undefined;
  if (burstable !== undefined) {
    const few = family === 't2' && size !== 'medium' ? 1 : 2;
    return { vcpus: Math.max(few, vcpusOf(size) ?? few), memoryMib: burstable, architecture };
  }
  const siblings = all.filter((other) => other.startsWith(`${family}.`));
  const largest = Math.max(1, ...siblings.map((other) => vcpusOf(other.split('.')[1] ?? '') ?? 0));
  const vcpus = vcpusOf(size) ?? largest;
  const mib = memoryPerVcpu.get(family) ?? GENERAL[/^([a-z]+)\d/.exec(family)?.[1] ?? ''];
  return { vcpus, architecture, ...(mib === undefined ? {} : { memoryMib: Math.round(vcpus * mib) }) };
}

/**
 * Whether an instance type is of a previous generation (EC2 Instance Types Guide, "Specifications for Amazon EC2 previous
 * generation instances").
 */
export const isPreviousGeneration = (name: string): boolean =>
  /^(?:[cmr][1-4]|a1|t1|i2|g[23]s?|p[23])\./.test(name);

export const isXenInstanceType = (name: string): boolean =>
  /^(?:[cmr][1-4]|t[12]|d2|f1|g[23]s?|h1|i[23]|p[23]|x1e?)\./.test(name);

/**
 * How a type boots. Xen types have only a BIOS and need no ENA driver, and Graviton types have only UEFI (EC2 User Guide,
 * "Instance launch behavior with Amazon EC2 boot modes").
 */
export const bootRequirementsOf = (
  name: string,
  { architecture }: InstanceTypeHardware,
): { readonly modes: BootModeType[]; readonly needsEna: boolean } => {
  if (isXenInstanceType(name)) return { modes: ['legacy-bios'], needsEna: false };
  return { modes: architecture === 'arm64' ? ['uefi'] : ['legacy-bios', 'uefi'], needsEna: true };
};

const NAMES: readonly string[] = Object.values(_InstanceType);
const known = new Map<string, InstanceTypeHardware>();

/**
 * Every instance type that the SDK knows, so updating the SDK adds new ones. A type's facts are computed on first use.
 */
export const INSTANCE_TYPES = {
  names: NAMES,
  get: (name: string): InstanceTypeHardware | undefined => {
    const before = known.get(name);
    if (before !== undefined || !NAMES.includes(name)) return before;
    const facts = factsOf(name, NAMES);
    known.set(name, facts);
    return facts;
  },
};
