import * as z from 'zod';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { valueAtPath } from '../../core/text/schema-issues.js';
import { KEY_DEFAULTS } from '../default-values.js';
import { durationSeconds, nonZeroDurationSchema } from '../values.js';
import type { KeyRuleContext, KeyRules } from './key-rules.js';

/** The longest timeout of a hook, which is the same as in EC2 Auto Scaling (API Reference, "PutLifecycleHook"). */
const MAX_HOOK_TIMEOUT_HOURS = 48;

const timeoutSchema = nonZeroDurationSchema.refine(
  (text) => !(durationSeconds(text) > MAX_HOOK_TIMEOUT_HOURS * 3600),
  {
    error: `must be at most "${MAX_HOOK_TIMEOUT_HOURS}h"`,
  },
);

const functionSchema = z
  .string()
  .regex(/^arn:aws[\w-]*:lambda:[a-z0-9-]+:\d{12}:function:[\w-]{1,64}(?::[\w$-]{1,128})?$/, {
    error: 'must be the ARN of a Lambda function',
  })
  .meta({
    description:
      "ARN of a Lambda function to invoke in addition to the event; must be in the control plane's `hookFunctions`",
    absent: 'none: only the event is published',
    examples: ['arn:aws:lambda:eu-west-1:123456789012:function:save-logs'],
  });

const beforeService = z.strictObject({
  Function: functionSchema.optional(),
  Timeout: timeoutSchema
    .meta({
      description: 'How long to wait for a response',
      default: KEY_DEFAULTS.BeforeService.Timeout,
      examples: ['5m'],
    })
    .optional(),
  OnTimeout: z
    .enum(['fail', 'continue'])
    .meta({
      description:
        'On timeout, fail replaces the instance as one that never became healthy, and continue puts it in service',
      default: KEY_DEFAULTS.BeforeService.OnTimeout,
      examples: ['continue'],
    })
    .optional(),
});

const beforeEnd = z.strictObject({
  Function: functionSchema.optional(),
  Timeout: timeoutSchema
    .meta({
      description: 'How long to wait for a response',
      default: KEY_DEFAULTS.BeforeEnd.Timeout,
      examples: ['10m'],
    })
    .optional(),
  OnFailure: z
    .enum(['terminate', 'retain'])
    .meta({
      description:
        'After a failure or a timeout, retain keeps the instance, out of service, until you terminate it',
      default: KEY_DEFAULTS.BeforeEnd.OnFailure,
      examples: ['retain'],
    })
    .optional(),
});

export const hooksSchema = z
  .strictObject({
    BeforeService: beforeService
      .meta({
        description:
          'Runs when a new instance first passes its health check, before it counts as healthy and is registered with target groups',
        absent: 'no hook',
        examples: [{ Timeout: '5m' }],
      })
      .optional(),
    BeforeEnd: beforeEnd
      .meta({
        description:
          "Runs before termination, after deregistration from target groups and before the flavor's drain",
        absent: 'no hook',
        examples: [{ Timeout: '10m' }],
      })
      .optional(),
  })
  .meta({
    description: 'Lifecycle hooks: Holdfast publishes an event and waits for a response',
    absent: 'none',
    examples: [{ BeforeEnd: { Timeout: '10m' } }],
  });

export type HooksProperties = z.infer<typeof hooksSchema>;

const functionOf = ({ Function: named }: { readonly Function?: string | undefined }) =>
  named === undefined ? {} : { function: named };

export const toLifecycleHooks = ({
  BeforeService,
  BeforeEnd,
}: HooksProperties): NonNullable<GroupSpec['hooks']> => ({
  ...(BeforeService === undefined
    ? {}
    : {
        beforeService: {
          timeoutSeconds: durationSeconds(BeforeService.Timeout ?? KEY_DEFAULTS.BeforeService.Timeout),
          onTimeout: BeforeService.OnTimeout ?? KEY_DEFAULTS.BeforeService.OnTimeout,
          ...functionOf(BeforeService),
        },
      }),
  ...(BeforeEnd === undefined
    ? {}
    : {
        beforeEnd: {
          timeoutSeconds: durationSeconds(BeforeEnd.Timeout ?? KEY_DEFAULTS.BeforeEnd.Timeout),
          ...(BeforeEnd.OnFailure === 'retain' ? { retains: true } : {}),
          ...functionOf(BeforeEnd),
        },
      }),
});

const whyNotRetained = ({ allocation, hasQuorum }: KeyRuleContext): string | undefined => {
  if (hasQuorum)
    return 'cannot be "retain" in a quorum: a new member must not join beside one that may come back';
  return allocation?.kind === 'logicalIds'
    ? 'cannot be "retain" with LogicalIDs: a retained instance would keep the identity that its successor needs'
    : undefined;
};

export const hookRules: KeyRules = {
  mistakes: ({ Hooks }, group) => {
    const path = ['BeforeEnd', 'OnFailure'];
    const message = valueAtPath(Hooks ?? null, path) === 'retain' ? whyNotRetained(group) : undefined;
    return message === undefined ? [] : [{ path: ['Hooks', ...path], message }];
  },
};
