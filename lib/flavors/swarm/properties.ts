import * as z from 'zod';
import { parseDuration } from '../../core/base/duration.js';
import { isIpv4 } from '../../core/base/ip-range.js';
import type { Json } from '../../core/base/json.js';
import { CLUSTER_NAME_PATTERN } from '../node/boot-script.js';

const refused = (reason: string) => z.never({ error: reason }).optional().describe(`Refused: ${reason}`);

/** The engine labels that Holdfast sets itself. */
const OWN_LABELS: ReadonlySet<string> = new Set(['instance', 'group']);
/** Matches the labels that Docker reserves. The engine does not start with one of them. */
const DOCKERS_LABELS = /^(?:com\.docker|io\.docker|org\.dockerproject)\./;

const labelKey = z
  .string()
  .regex(/^[A-Za-z0-9](?:[A-Za-z0-9._/-]{0,126}[A-Za-z0-9])?$/, {
    error: 'must be 1 to 128 of letters, digits, ".", "_", "/" and "-", with a letter or digit at both ends',
  })
  .refine((key) => !OWN_LABELS.has(key), {
    error: 'is a label that each node gets with its instance ID and its group: choose another',
  })
  .refine((key) => !DOCKERS_LABELS.test(key), { error: "is kept for Docker's own labels: choose another" });

const labelValue = z
  .string()
  .max(512, { abort: true })
  .regex(/^[^'\p{Cc}]*$/u, { error: 'must have no single quote and no control character' });

const HEARTBEAT = 'must be a duration from "1s" to "60s"';
const ADDRESS_POOL =
  'must be the first address of an IPv4 range and a prefix from /8 to /22, such as "10.255.0.0/16"';

const shared = {
  Cluster: z
    .string()
    .regex(new RegExp(CLUSTER_NAME_PATTERN), {
      error:
        'must be a name that managers and workers share: 1 to 64 of letters, digits, ".", "_" and "-", with a letter or digit first',
    })
    .meta({
      description: 'Swarm name, shared by its manager and worker groups and used in its Parameter Store path',
      examples: ['shop'],
    }),
  EngineLabels: z
    .record(labelKey, labelValue)
    .meta({
      description: 'Labels of each engine, for constraints such as engine.labels.tier==web',
      absent: 'none',
      examples: [{ tier: 'web' }],
    })
    .optional(),
  SwarmJoinIP: refused(
    'is not needed: the first manager creates the swarm, and other nodes find it through Parameter Store',
  ),
  Docker: refused('is not needed: health checks run on the node, so no Docker port has to be open'),
  InitScriptTemplateURL: refused(
    'is not fetched: put your script in a vanilla flavor, and combine the two with combo',
  ),
  Attachments: refused('is not supported: list volumes as BlockDeviceMappings of the instance'),
};

export const swarmManagerSchema = z
  .strictObject({
    ...shared,
    Heartbeat: z
      .string({ error: HEARTBEAT })
      .refine((text) => isHeartbeat(parseDuration(text)), { error: HEARTBEAT })
      .meta({
        description: 'Heartbeat interval, 1s to 60s; a node that misses three is down',
        absent: "Docker's 5s",
        shape: 'duration',
        examples: ['10s'],
      })
      .optional(),
    AddressPool: z
      .string({ error: ADDRESS_POOL })
      .refine((text) => isAddressPool(text), { error: ADDRESS_POOL })
      .meta({
        description:
          'CIDR range from which each overlay network gets a /24. It must not overlap addresses that containers need to reach. It applies only when the swarm is created',
        absent:
          "the highest /16 of 10.0.0.0/8 outside the VPC; Docker's 10.0.0.0/8 if the VPC uses none of it",
        examples: ['10.128.0.0/12'],
      })
      .optional(),
  })
  .meta({
    description: 'Managers of a Docker swarm, an odd number of them',
    examples: [{ Cluster: 'shop' }],
  });

export const swarmWorkerSchema = z
  .strictObject({
    ...shared,
    Heartbeat: refused('is a manager setting: set it in the swarm/manager group'),
    AddressPool: refused('is a manager setting: set it in the swarm/manager group'),
  })
  .meta({ description: 'Workers of a Docker swarm', examples: [{ Cluster: 'shop' }] });

const isHeartbeat = (milliseconds: number | undefined): boolean =>
  milliseconds !== undefined && milliseconds >= 1_000 && milliseconds <= 60_000;

/** Whether the text is a valid address pool, from /8 to /22. A /22 holds the ingress network and three more. */
const isAddressPool = (text: string): boolean => {
  const [, address = '', prefix] = /^([0-9.]{7,15})\/([89]|1[0-9]|2[0-2])$/.exec(text) ?? [];
  const first = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  return isIpv4(address) && first % 2 ** (32 - Number(prefix)) === 0;
};

export interface SwarmProperties {
  readonly cluster: string;
  readonly engineLabels: Readonly<Record<string, string>>;
  readonly heartbeatMs?: number;
  readonly addressPool?: string;
}

/** Parses the flavor's properties, which must have passed `validate`. */
export const swarmProperties = (properties: Json): SwarmProperties => {
  const { Cluster, EngineLabels = {}, Heartbeat, AddressPool } = readSchema.parse(properties);
  const heartbeatMs = Heartbeat === undefined ? undefined : parseDuration(Heartbeat);
  return {
    cluster: Cluster,
    engineLabels: EngineLabels,
    ...(heartbeatMs === undefined ? {} : { heartbeatMs }),
    ...(AddressPool === undefined ? {} : { addressPool: AddressPool }),
  };
};

const readSchema = z.union([swarmManagerSchema, swarmWorkerSchema]);
