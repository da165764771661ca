import * as z from 'zod';

const strings = z.array(z.string());

/**
 * Returns a schema's shape for keys that are passed on to the engine (Docker Engine API, ContainerCreate). The engine ignores a key
 * that it does not know, so a misspelled one has to be found here.
 */
const passedOn = (keys: string) =>
  Object.fromEntries(keys.split(/\s+/).map((key) => [key, z.json().optional()]));

const CONFIG = passedOn(`Hostname Domainname User ExposedPorts Tty OpenStdin Healthcheck Volumes WorkingDir
  StopSignal StopTimeout`);

const HOST_CONFIG = passedOn(`Annotations Binds BlkioDeviceReadBps BlkioDeviceReadIOps BlkioDeviceWriteBps
  BlkioDeviceWriteIOps BlkioWeight BlkioWeightDevice CapAdd CapDrop CgroupParent CgroupnsMode CpuPeriod CpuQuota
  CpuRealtimePeriod CpuRealtimeRuntime CpuShares CpusetCpus CpusetMems DeviceCgroupRules DeviceRequests Devices Dns
  DnsOptions DnsSearch ExtraHosts GroupAdd Init IpcMode LogConfig MaskedPaths Memory MemoryReservation MemorySwap
  MemorySwappiness Mounts NanoCpus OomKillDisable OomScoreAdj PidsLimit PortBindings Privileged PublishAllPorts
  ReadonlyPaths ReadonlyRootfs RestartPolicy Runtime SecurityOpt ShmSize StorageOpt Sysctls Tmpfs UTSMode Ulimits
  UsernsMode VolumeDriver VolumesFrom AutoRemove`);

const name = (most: number, pattern: RegExp, message: string) =>
  z.string({ error: message }).max(most, { abort: true }).regex(pattern, message);

/** InfraKit's properties of `instance-docker`. */
export const dockerSchema = z.strictObject({
  Config: z.strictObject(
    {
      ...CONFIG,
      Image: name(512, /^(?!.*\.\.)[A-Za-z0-9][\w.:/@-]*$/, 'must name an image, such as "debian:12"'),
      Env: strings.optional(),
      Cmd: strings.optional(),
      Entrypoint: strings.optional(),
      Labels: z.record(z.string(), z.string()).optional(),
    },
    { error: ({ input }) => (input === undefined ? 'is required, with an Image' : undefined) },
  ),
  HostConfig: z
    .strictObject({
      ...HOST_CONFIG,
      NetworkMode: z.never({ error: 'is not supported; name the network in NetworkAttachments' }).optional(),
    })
    .optional(),
  NetworkAttachments: z
    .array(
      z.strictObject({
        Name: name(128, /^[A-Za-z0-9][\w.-]*$/, 'must be letters, digits, ".", "_" and "-"'),
        Driver: z.string().optional(),
      }),
    )
    .max(16)
    .optional(),
  Tags: z.record(z.string(), z.string()).optional(),
});

export type DockerProperties = z.infer<typeof dockerSchema>;
