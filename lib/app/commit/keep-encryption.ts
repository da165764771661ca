import type { GroupRecord } from '../../core/group/group-record.js';
import { isLiveMember } from '../../core/member/instance.js';
import { differsFromDeclared } from '../../core/member/outdated.js';
import { STACK_TAG } from '../../core/member/tags.js';
import {
  declaredEncryption,
  type EncryptionStep,
  nextEncryptionStep,
  setEncryptionStep,
} from '../../core/spec/encryption.js';
import type { GroupSpec, Revision } from '../../core/spec/group-spec.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import { clusterAddressesToJoin } from '../health/ended-cluster.js';
import type { Runtime } from '../runtime.js';
import type { CommitFindings } from './findings.js';
import type { CommitOrigin } from './origin.js';

export interface EncryptionDecision extends CommitFindings {
  readonly parsed: ParsedSpec;
}

interface EncryptionContext {
  readonly record: GroupRecord | undefined;
  readonly current: Revision | undefined;
  readonly origin: CommitOrigin;
}

const ENCRYPTION_EFFECT_TEXTS: Readonly<Record<EncryptionStep, string>> = {
  none: 'Encryption is turned off: clients that use a certificate cannot connect any more',
  allowed: 'Clients may connect with or without encryption',
  preferred: 'Members encrypt among each other; clients may connect with or without encryption',
  required: 'Clients that do not encrypt cannot connect any more',
};

/**
 * The warning for a running cluster whose encryption is unknown: its stored spec is lost, and `none` and `required` have the same
 * config hash.
 */
const ENCRYPTION_UNKNOWN_WARNING =
  'Without Encryption, new members of this running cluster do not encrypt. Clusters are encrypted by default: if this one is, add "Encryption": "required"';

/**
 * Decides the encryption setting with which a cluster is committed. By default a new cluster is encrypted, but an adopted or joined
 * one is not. A running cluster keeps its setting or, if its file asks, moves one step along `none`, `allowed`, `preferred`,
 * `required`, because members two steps apart cannot communicate.
 */
export const decideEncryption = async (
  runtime: Pick<Runtime, 'flavors' | 'instances' | 'parser' | 'store'>,
  requested: ParsedSpec,
  { record, current, origin }: EncryptionContext,
): Promise<EncryptionDecision> => {
  const canEncrypt = ({ flavor: { plugin, properties } }: GroupSpec): boolean =>
    runtime.flavors.find(plugin)?.encrypts?.(properties) === true;
  if (!canEncrypt(requested.spec)) return { parsed: requested, says: [], issues: [] };
  const declared = declaredEncryption(requested.properties);
  const as = (step: EncryptionStep, ...says: readonly string[]): EncryptionDecision => {
    const properties = setEncryptionStep(requested.properties, step);
    const parsed =
      properties === requested.properties ? undefined : runtime.parser.group(requested.spec.id, properties);
    return { parsed: parsed?.ok ? parsed.value : requested, says, issues: [] };
  };
  const joins = clusterAddressesToJoin(runtime, requested.spec).length > 0;
  const exists = record !== undefined && record.watch !== 'destroyed';
  if (exists && current !== undefined && current.quorum !== undefined) {
    const from = current.spec.encryption ?? 'none';
    const to =
      origin.name === 'rollback' ? encryptionAfterRollback(from, declared ?? 'none') : (declared ?? from);
    if (to === from) return as(from);
    const message = joins
      ? `must stay "${from}" while Join is set: Holdfast does not change the old members`
      : await transitionProblem(runtime, record, from, to);
    if (message === undefined) return as(to, ENCRYPTION_EFFECT_TEXTS[to]);
    return { ...as(from), issues: [{ path: 'Properties.Encryption', message }] };
  }
  if (declared !== undefined) return as(declared);
  const running =
    joins || (exists && current !== undefined) ? [] : await runtime.instances.candidates([requested.spec.id]);
  if (running.some(({ tags }) => tags[STACK_TAG] !== undefined))
    return { ...as('none'), warnings: [ENCRYPTION_UNKNOWN_WARNING] };
  const isNew = !exists && !joins && running.length === 0;
  return isNew
    ? as(
        'required',
        'Encrypted, as every new cluster: clients need its certificate ("Encryption": "none" leaves it out)',
      )
    : as('none');
};

/**
 * Returns the encryption setting after a rollback: the target revision's, if that is at most one step from the current one.
 * Otherwise the current setting stays, and the rollback restores everything else.
 */
const encryptionAfterRollback = (from: EncryptionStep, stored: EncryptionStep): EncryptionStep =>
  nextEncryptionStep(from, stored) === stored ? stored : from;

/**
 * Returns why the cluster cannot move to this encryption setting now. Members may also launch from the last converged revision, so
 * the setting must stay within one step of that revision's, and may always return to it.
 */
const transitionProblem = async (
  { store }: Pick<Runtime, 'store'>,
  { id, watch, steady, configHash, orders, rollsSince, rolledBackTo }: GroupRecord,
  from: EncryptionStep,
  to: EncryptionStep,
): Promise<string | undefined> => {
  const next = nextEncryptionStep(from, to);
  if (next !== to)
    return `must be "${next}" first, not "${to}": the cluster is at "${from}", and its members would not hear new ones`;
  const stored = steady === undefined ? undefined : await store.spec(id, steady.specHash);
  const steadyStep = stored === undefined ? undefined : (declaredEncryption(stored.properties) ?? 'none');
  if (steadyStep === to) return undefined;
  if (watch !== 'watched') return `must stay "${from}" until the group is watched again`;
  const members = (await store.instances(id)).filter(isLiveMember);
  const isConverged =
    steadyStep === from &&
    orders.length === 0 &&
    members.every((member) => !differsFromDeclared(member, { configHash, rollsSince, rolledBackTo }));
  return isConverged
    ? undefined
    : `must stay "${from}" until all members are up to date and healthy: see holdfast group describe ${id}`;
};
