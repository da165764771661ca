import * as z from 'zod';
import { DURATION_PATTERN, parseDuration } from '../../core/base/duration.js';
import { httpCheckSchema, tcpCheckSchema } from '../node/port-checks.js';

const refused = (reason: string) => z.never({ error: reason }).optional().describe(`Refused: ${reason}`);

/** The most bytes of a user's command, which Systems Manager sends as a parameter. */
const MAX_VANILLA_COMMAND_BYTES = 2_000;

const commandSchema = z
  .string()
  .refine((text) => Buffer.byteLength(text) <= MAX_VANILLA_COMMAND_BYTES, {
    error: `must have at most ${MAX_VANILLA_COMMAND_BYTES} bytes: write a longer script to a file by Init, and call that`,
    abort: true,
  })
  // The pattern allows one NUL character, because groups that are already stored may have one.
  .regex(/^(?=\s*\S)[^\0]*(?:\0[^\0]*)?$/, 'must be a command for bash');

/** A duration of whole seconds, from `least` to `most`. */
const lasting = (least: number, most: number) =>
  z
    .string()
    .regex(DURATION_PATTERN, { error: 'must be a duration such as "30s"', abort: true })
    .refine(
      (text) => {
        const seconds = secondsOf(text);
        return Number.isInteger(seconds) && seconds >= least && seconds <= most;
      },
      { error: `must be whole seconds, from "${least}s" to "${most}s"` },
    );

const secondsOf = (text: string): number => (parseDuration(text) ?? Number.NaN) / 1000;

const healthCheck = z
  .strictObject({
    HTTP: httpCheckSchema('instance').optional(),
    TCP: tcpCheckSchema('instance').optional(),
    Command: commandSchema
      .meta({
        description:
          'Passes on exit code 0; runs as root in bash. Visible in Systems Manager for 30 days, so do not include secrets. Alternative to HTTP and TCP',
        absent: 'none',
        examples: ['systemctl is-active nginx'],
      })
      .optional(),
    Timeout: lasting(1, 8)
      .meta({
        description: 'Timeout of one check',
        default: '5s',
        shape: 'duration',
        examples: ['2s'],
      })
      .optional(),
    Interval: lasting(5, 3600)
      .meta({
        description: 'Minimum time between failures that count separately',
        default: '30s',
        shape: 'duration',
        examples: ['10s'],
      })
      .optional(),
    UnhealthyThreshold: z
      .int()
      .min(1)
      .max(10)
      .meta({
        description: 'Consecutive failures that make the instance unhealthy',
        default: 2,
        examples: [3],
      })
      .optional(),
  })
  .refine(
    ({ HTTP, TCP, Command }) => [HTTP, TCP, Command].filter((one) => one !== undefined).length === 1,
    'must have one of HTTP, TCP and Command',
  )
  .meta({
    description: 'A check that runs on the node, in addition to EC2 status checks',
    absent: 'none: only EC2 status checks',
    examples: [{ HTTP: { Port: 8080, Path: '/healthz' } }],
  });

const stopCommand = z
  .strictObject({
    Command: commandSchema.meta({
      description:
        'Runs as root in bash, possibly twice. Visible in Systems Manager for 30 days, so do not include secrets',
      examples: ['systemctl stop worker'],
    }),
    Timeout: lasting(1, 3600)
      .meta({
        description: 'After this time the command is killed and the instance is terminated',
        default: '1m',
        shape: 'duration',
        examples: ['5m'],
      })
      .optional(),
  })
  .meta({
    description: 'Runs on an instance before it is terminated',
    absent: 'none',
    examples: [{ Command: 'systemctl stop worker', Timeout: '2m' }],
  });

/** InfraKit's properties of `vanilla`, and two of ours; all optional. */
export const vanillaSchema = z
  .strictObject({
    Init: z
      .array(z.string())
      .meta({
        description: 'Lines of the boot script',
        absent: 'none',
        examples: [['#!/bin/sh', 'apt-get install -y nginx']],
      })
      .optional(),
    Tags: z
      .record(z.string(), z.string())
      .meta({
        description: 'Instance tags; these override the tags in Instance',
        absent: 'none',
        examples: [{ tier: 'web' }],
      })
      .optional(),
    HealthCheck: healthCheck.optional(),
    StopCommand: stopCommand.optional(),
    InitScriptTemplateURL: refused('is not fetched: put the lines of the script in Init'),
    Attachments: refused('is not supported: list volumes as Volumes or BlockDeviceMappings of the instance'),
  })
  .meta({
    description: 'Instances with a boot script, and an optional health check and stop command',
    examples: [{ Init: ['#!/bin/sh', 'apt-get install -y nginx'] }],
  });

export type HealthCheck = z.infer<typeof healthCheck>;
export type StopCommand = z.infer<typeof stopCommand>;

/**
 * Returns a health check's timeout and interval in seconds, and its threshold. The defaults are those of load balancers (ELB API
 * Reference, CreateTargetGroup).
 */
export const healthCheckLimitsOf = ({
  Timeout = '5s',
  Interval = '30s',
  UnhealthyThreshold = 2,
}: HealthCheck) => ({
  timeout: secondsOf(Timeout),
  interval: secondsOf(Interval),
  threshold: UnhealthyThreshold,
});

export const stopTimeoutSeconds = ({ Timeout = '1m' }: StopCommand): number => secondsOf(Timeout);
