import * as z from 'zod';
import { httpCheckSchema, tcpCheckSchema } from '../node/port-checks.js';

/** Matches an image in ECR: `<account>.dkr.ecr.<region>.<domain of a partition>/<repository>:<tag>`, or with a digest. */
const ECR = /^\d{12}\.dkr\.ecr(?:-fips)?\.[a-z0-9-]+\.amazonaws\.(?:com(?:\.cn)?|eu)\/./;
/** A fully qualified image reference, as containerd requires: host, repository, and tag or digest. */
const REFERENCE =
  /^[a-z0-9-]+(?:[.:][a-z0-9-]+)+(?:\/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)+(?::[\w][\w.-]{0,127}|@sha256:[0-9a-f]{64})$/;
/** The hash of the empty file, for examples. */
const SHA256_EXAMPLE = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
const SHA256 = z
  .string()
  .regex(/^[0-9a-f]{64}$/, 'must be 64 hexadecimal digits in lower case')
  .meta({
    description: 'SHA-256 of the archive; a mismatch is refused',
    absent: 'none: required with a URL',
    examples: [SHA256_EXAMPLE],
  });

const probe = z
  .strictObject({
    HTTP: httpCheckSchema('image').optional(),
    TCP: tcpCheckSchema('image').optional(),
  })
  .refine(({ HTTP, TCP }) => (HTTP === undefined) !== (TCP === undefined), 'must have either HTTP or TCP')
  .meta({
    description: 'A check that runs on the node, with a three-second timeout',
    absent: 'none: a running task is enough',
    examples: [{ HTTP: { Port: 8080, Path: '/healthz' } }],
  });

const archive = z
  .strictObject({
    URL: z
      .string()
      .regex(
        /^(?:https:\/\/[\w.:-]+\/|s3:\/\/[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\/)[\w./?&=%~+,:@-]{1,1500}$/,
        'must be an https or s3 address',
      )
      .meta({
        description:
          "An https URL, or a percent-encoded s3 URL in the node's region that is read with the node's role; alternative to Path",
        absent: 'none',
        examples: ['s3://shop-archives/api-7.tar'],
      })
      .optional(),
    Path: z
      .string()
      .regex(/^\/[\w./+:@-]{1,500}$/, 'must be an absolute path without spaces')
      .meta({
        description: 'A file on the machine image; alternative to URL',
        absent: 'none',
        examples: ['/opt/images/api.tar'],
      })
      .optional(),
    SHA256: SHA256.optional(),
  })
  .refine(({ URL, Path }) => (URL === undefined) !== (Path === undefined), 'must have either URL or Path')
  .refine(({ URL, SHA256: sum }) => URL === undefined || sum !== undefined, {
    error: 'is missing; an archive from a URL needs its SHA-256',
    path: ['SHA256'],
  })
  .meta({
    description: 'An image archive to use instead of ECR: the output of `docker save`, or an OCI archive',
    absent: 'none: pulled from ECR',
    examples: [{ Path: '/opt/images/api.tar' }],
  });

export const containerdSchema = z
  .strictObject({
    Image: z
      .string()
      .max(500, { abort: true })
      .regex(REFERENCE, 'must be a full name with host and tag or digest, such as "docker.io/library/web:7"')
      .meta({
        description:
          "Full image name, with registry and tag or digest; pulled from ECR with the node's role, or read from Archive",
        examples: ['123456789012.dkr.ecr.eu-west-1.amazonaws.com/api:7'],
      }),
    Archive: archive.optional(),
    Args: z
      .array(z.string().regex(/^[^\0]*$/, 'must have no NUL character'))
      .meta({
        description: 'Command and arguments',
        absent: "the image's own",
        examples: [['serve', '--port', '8080']],
      })
      .optional(),
    Env: z
      .record(
        z.string().regex(/^[A-Za-z_]\w*$/, 'must be a name of letters, digits and _'),
        z.string().regex(/^[^\0]*$/, 'must have no NUL character'),
      )
      .meta({
        description: 'Environment variables. They are readable in user data, so do not include secrets',
        absent: 'none',
        examples: [{ LOG_LEVEL: 'info' }],
      })
      .optional(),
    Memory: z
      .int()
      .min(6)
      .max(16_777_216)
      .meta({ description: 'Memory limit of the task, in MiB', absent: 'no limit', examples: [512] })
      .optional(),
    Network: z
      .literal('host')
      .meta({
        description: 'Only the host network is supported',
        default: 'host',
      })
      .optional(),
    Probe: probe.optional(),
  })
  .refine(({ Image, Archive }) => Archive !== undefined || ECR.test(Image), {
    error: 'must be in ECR (<account>.dkr.ecr.<region>.amazonaws.com/…), or come from an Archive',
    path: ['Image'],
  })
  .meta({
    description: 'Instances that run one OCI image with containerd and runC',
    examples: [
      {
        Image: '123456789012.dkr.ecr.eu-west-1.amazonaws.com/api:7',
        Probe: { HTTP: { Port: 8080, Path: '/healthz' } },
      },
    ],
  });

export type ContainerdProperties = z.infer<typeof containerdSchema>;
