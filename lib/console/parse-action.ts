import * as z from 'zod';
import { SET_ASIDE_KINDS } from '../core/member/set-aside.js';
import { type ConsoleAction, MAX_CLOCK_SPEED } from './protocol.js';

const group = z.string().min(1);
const instance = z.string().min(1);
const instances = z.array(instance).min(1);
const text = z.string().max(1_000_000);
const stack = z.string().optional();
const as = z.enum(SET_ASIDE_KINDS);
const flag = z.boolean().optional();
const count = z.int().min(0);
const effects = z.strictObject({ Terminates: count, Replaces: count, Risks: z.array(z.string()) });
const consent = {
  confirm: flag,
  basedOn: z.record(group, count).optional(),
  effects: z.record(group, effects).optional(),
};

const SCHEMA: z.ZodType<ConsoleAction> = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('plan'), text, stack, edited: flag }),
  z.strictObject({ kind: z.literal('commit'), text, stack, ...consent, edited: flag }),
  z.strictObject({ kind: z.literal('spec'), group, revision: z.int().min(1).optional() }),
  z.strictObject({ kind: z.literal('events'), group, before: z.string().min(1) }),
  z.strictObject({
    kind: z.literal('scale'),
    group,
    size: z.int().min(0),
    pretend: flag,
    ...consent,
  }),
  z.strictObject({
    kind: z.literal('resume'),
    group,
    revision: z.int().min(1),
    checkpoint: count.optional(),
  }),
  z.strictObject({ kind: z.literal('stop-update'), group }),
  z.strictObject({
    kind: z.literal('rollback'),
    group,
    revision: z.int().min(1).optional(),
    pretend: flag,
    ...consent,
  }),
  z.strictObject({ kind: z.literal('restart'), group, pretend: flag, ...consent }),
  z.strictObject({ kind: z.literal('replace'), group, instances, pretend: flag, ...consent }),
  z.strictObject({ kind: z.literal('set-aside'), group, instance, as, reason: z.string(), for: z.string() }),
  z.strictObject({ kind: z.literal('snapshot'), group }),
  z.strictObject({ kind: z.literal('set-progress'), group, set: z.string().min(1) }),
  z.strictObject({
    kind: z.literal('restore'),
    group,
    from: z.array(z.string().min(1)).min(1),
    only: flag,
    cancels: flag,
    pretend: flag,
    ...consent,
  }),
  z.strictObject({ kind: z.literal('restore-progress'), group, pet: z.string(), request: z.string() }),
  z.strictObject({ kind: z.literal('take-back'), group, instance, as }),
  z.strictObject({
    kind: z.literal('freeze'),
    group: group.optional(),
    reason: z.string().min(1),
    for: z.string().optional(),
  }),
  z.strictObject({ kind: z.literal('thaw'), group: group.optional(), stack }),
  z.strictObject({ kind: z.literal('override-breaker'), group, for: z.string() }),
  z.strictObject({ kind: z.literal('kill'), instance }),
  z.strictObject({ kind: z.literal('terminate'), instance }),
  z.strictObject({ kind: z.literal('stop'), instance }),
  z.strictObject({ kind: z.literal('start'), instance }),
  z.strictObject({ kind: z.literal('cut-off'), instance }),
  z.strictObject({ kind: z.literal('reconnect'), instance }),
  z.strictObject({ kind: z.literal('fill-zone'), zone: z.string().min(1) }),
  z.strictObject({ kind: z.literal('lose-events') }),
  z.strictObject({ kind: z.literal('throttle'), seconds: z.number().positive().max(3_600) }),
  z.strictObject({ kind: z.literal('remove-fault'), id: z.int() }),
  z.strictObject({ kind: z.literal('clear-faults') }),
  z.strictObject({ kind: z.literal('clock'), speed: z.number().min(0).max(MAX_CLOCK_SPEED) }),
]);

/** Parses an action of the page, or returns all its errors. */
export const parseAction = (
  value: unknown,
): { readonly action: ConsoleAction } | { readonly issues: readonly { path: string; message: string }[] } => {
  const parsed = SCHEMA.safeParse(value);
  if (parsed.success) return { action: parsed.data };
  return {
    issues: parsed.error.issues.map(({ path, message }) => ({
      path: path.join('.'),
      message: message.charAt(0).toLowerCase() + message.slice(1),
    })),
  };
};
