import * as z from 'zod';

/** The fields that CloudFormation sends to every custom resource. */
export const customResourceSchema = z.object({
  RequestType: z.enum(['Create', 'Update', 'Delete']),
  ResponseURL: z.string().min(1),
  StackId: z.string().min(1),
  RequestId: z.string().min(1),
  LogicalResourceId: z.string().min(1),
  PhysicalResourceId: z.string().min(1).optional(),
});

/** The properties of a group's custom resource. CloudFormation converts all values to strings. */
export const groupResourceSchema = z.object({
  GroupId: z.string().min(1),
  /** The group's Properties as JSON text, because numbers that were converted to strings would change the config hash. */
  Properties: z.string().transform((text, context) => {
    try {
      return z.json().parse(JSON.parse(text));
    } catch {
      context.addIssue({ code: 'custom', message: 'is not valid JSON once CloudFormation has filled it in' });
      return z.NEVER;
    }
  }),
  Wait: z.enum(['true', 'false']).transform((text) => text === 'true'),
  /** The app states no `wait`. This is no third value of `Wait`, which the handler of 0.13.0 would refuse. */
  Watch: z.literal('true').optional(),
  TimeoutSeconds: z.coerce.number().int().positive(),
  OnDelete: z.enum(['free', 'destroy']),
});

/** The state that one invocation passes to the next. It may come from another release's handler. Times are Unix milliseconds. */
export const groupResourceProgressSchema = z.object({
  wanted: z.enum(['converged', 'destroyed']),
  changed: z.boolean(),
  idIfFailed: z.string(),
  rollsBack: z.literal(true).exactOptional(),
  withdrawnRole: z.array(z.string()).exactOptional(),
  startedAt: z.number(),
});
