import type { RevisionSignatureInfo } from '../core/access/signature.js';
import type { Team } from '../core/access/team.js';
import {
  API_ALIASES,
  type ApiAlias,
  EMERGENCY_ALIAS,
  HOOKS_ALIAS,
  TEAM_ALIAS_PREFIX,
  TEMPLATE_ALIAS,
} from '../core/deployment.js';
import type { ApiMethod } from './api-types.js';

/**
 * The Lambda alias that a caller must invoke to use an API method. With `read if pretended`, a dry run (`Pretend`) needs only the
 * `read` alias.
 */
type MethodAccess = ApiAlias | typeof EMERGENCY_ALIAS | keyof typeof ALIAS_UNLESS_PRETENDED;

const ALIAS_UNLESS_PRETENDED = {
  'commit, read if pretended': 'commit',
  'destroy, read if pretended': 'destroy',
} as const;

/** The access that each method needs. A method without a line here does not compile. */
const ACCESS_BY_METHOD: Readonly<Record<ApiMethod, MethodAccess>> = {
  'Group.CommitGroups': 'commit, read if pretended',
  'Group.CommitGroup': 'commit, read if pretended',
  'Group.DescribeUpdate': 'read',
  'Group.Update': 'commit',
  'Group.Watch': 'commit',
  'Group.Unwatch': 'commit',
  'Group.FreeGroup': 'commit',
  'Group.Inspect': 'read',
  'Group.InspectGroups': 'read',
  'Group.DescribeGroup': 'read',
  'Group.List': 'read',
  'Group.History': 'read',
  'Group.Signers': 'read',
  'Group.Events': 'read',
  'Group.Size': 'read',
  'Group.SizeHistory': 'read',
  'Group.LoadHistory': 'read',
  'Group.SetSize': 'commit, read if pretended',
  'Group.Destroy': 'destroy, read if pretended',
  'Group.StopUpdate': 'commit',
  'Group.Resume': 'commit',
  'Group.Rollback': 'commit, read if pretended',
  'Group.Restart': 'commit, read if pretended',
  'Group.DestroyInstances': 'destroy, read if pretended',
  'Group.ReplaceInstances': 'destroy, read if pretended',
  'Group.SetInstanceHealth': 'commit',
  'Group.SetAside': 'commit',
  'Group.TakeBack': 'commit',
  'Group.CompleteHook': 'commit',
  'Group.Freeze': 'commit',
  'Group.Thaw': 'commit',
  'Group.Evacuate': 'commit, read if pretended',
  'Group.EndEvacuation': 'commit',
  'Group.Evacuations': 'read',
  'Group.OverrideBreaker': 'commit',
  'Group.DeclareEmergency': EMERGENCY_ALIAS,
  'Instance.Validate': 'read',
  'Instance.Provision': 'commit',
  'Instance.Destroy': 'destroy',
  'Instance.DescribeInstances': 'read',
  'Volume.List': 'read',
  'Volume.Forget': 'destroy',
  'Volume.Snapshots': 'read',
  'Volume.Snapshot': 'commit',
  'Volume.Restore': 'commit, read if pretended',
  'Flavor.Validate': 'read',
  'Flavor.Prepare': 'read',
  'Flavor.Healthy': 'read',
  'Flavor.Recover': 'destroy',
  'Flavor.Restore': 'destroy',
  'Flavor.Retire': 'destroy',
  'Flavor.RotateTokens': 'commit',
};

/** Methods that change nothing, whatever their parameters. */
export const READ_ONLY_METHODS = (Object.keys(ACCESS_BY_METHOD) as ApiMethod[]).filter(
  (method) => ACCESS_BY_METHOD[method] === 'read',
);

/** The least privileged alias that permits this request. */
export const neededAlias = (method: ApiMethod, params: unknown): ApiAlias => {
  const access = ACCESS_BY_METHOD[method];
  if (access === EMERGENCY_ALIAS) return 'commit';
  if (access !== 'commit, read if pretended' && access !== 'destroy, read if pretended') return access;
  return Object(params).Pretend === true ? 'read' : ALIAS_UNLESS_PRETENDED[access];
};

/** The Lambda alias of an invocation: an API alias, or the alias for hooks or emergencies. */
export type InvokedAlias = ApiAlias | typeof HOOKS_ALIAS | typeof EMERGENCY_ALIAS;

/**
 * Whether the invoked Lambda alias permits this call. Each alias in `API_ALIASES` also permits the calls of the aliases before it,
 * and the emergency alias permits those of `commit`. The hooks alias permits only `Group.CompleteHook` with a token.
 */
export const aliasPermitsCall = (invoked: InvokedAlias, method: ApiMethod, params: unknown): boolean => {
  if (invoked === HOOKS_ALIAS) return method === 'Group.CompleteHook' && Object(params).Token !== undefined;
  if (ACCESS_BY_METHOD[method] === EMERGENCY_ALIAS) return invoked === EMERGENCY_ALIAS;
  const alias = invoked === EMERGENCY_ALIAS ? 'commit' : invoked;
  return API_ALIASES.indexOf(alias) >= API_ALIASES.indexOf(neededAlias(method, params));
};

/**
 * Returns an invocation's access level from the invoked ARN: `…:function:name:read` gives `read`; the unqualified function and its
 * versions have full access. An unknown alias gives `undefined`, which is no access.
 */
export const invokedAlias = (functionArn: string): InvokedAlias | undefined => {
  const qualifier = functionArn.split(':')[7];
  if (qualifier === undefined || /^(\$LATEST|\d+)$/.test(qualifier)) return 'destroy';
  return [...API_ALIASES, HOOKS_ALIAS].find((alias) => alias === qualifier);
};

/** Returns the team whose Lambda alias was invoked, if any. A team has `commit` access to the groups that it owns. */
export const invokedTeam = (functionArn: string, teams: readonly Team[] = []): Team | undefined => {
  const qualifier = functionArn.split(':')[7];
  return teams.find(({ name }) => qualifier === `${TEAM_ALIAS_PREFIX}${name}`);
};

/** The exemption from signatures that the invoked alias grants, if any. Only its intended principals may invoke such an alias. */
export const signatureExemption = (
  functionArn: string,
  teams: readonly Team[] = [],
):
  | { readonly unsigned: NonNullable<RevisionSignatureInfo['unsigned']>; readonly team?: Team }
  | undefined => {
  const qualifier = functionArn.split(':')[7];
  if (qualifier === EMERGENCY_ALIAS || qualifier === TEMPLATE_ALIAS) return { unsigned: qualifier };
  const team = teams.find(({ name }) => qualifier === `${TEMPLATE_ALIAS}-${name}`);
  return team && { unsigned: TEMPLATE_ALIAS, team };
};
