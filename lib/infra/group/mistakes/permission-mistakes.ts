import { Token } from 'aws-cdk-lib';
import { matchesIdPattern } from '../../../core/base/id-pattern.js';
import type { MistakeCheck } from './group-facts.js';

const shown = (value: string): string => (Token.isUnresolved(value) ? '' : ` "${value}"`);

/**
 * Reports a user's node role that lacks access to the group's cluster. The role that the construct creates, and the control plane's
 * own, get a warning instead.
 */
export const checkRoleHasClusterAccess: MistakeCheck = ({ cluster, nodeRole, controlPlane, app }) => {
  if (cluster === undefined || nodeRole === undefined || nodeRole === controlPlane.nodeRole) return undefined;
  const given = nodeRole.grants.cluster;
  const mayFound = given?.role === 'member' || given?.role === 'manager';
  const fits =
    given !== undefined &&
    !app.differ(given.name, cluster.name) &&
    !app.differ(given.controlPlane.stackTag, controlPlane.stackTag) &&
    (cluster.founds ? mayFound : given.role !== 'client');
  const isGrantedByHand = () =>
    app
      .statements(nodeRole.role, cluster.founds ? 'ssm:PutParameter' : 'ssm:GetParameter')
      .some(
        ({ Sid, Resource }) =>
          !String(Sid).endsWith('Cluster') &&
          /\/holdfast\/|"\*"|parameter\/\*/.test(JSON.stringify(Resource)),
      );
  if (fits || app.hasManagedPolicy(nodeRole.role) || isGrantedByHand()) return undefined;
  const has = given ? `is for a ${given.role} of cluster "${given.name}"` : 'has no cluster';
  return `nodeRole ${has}, so the nodes cannot use the parameters of their cluster "${cluster.name}", and never become healthy: give the NodeRole cluster: { controlPlane, name: '${cluster.name}', role: '${cluster.role}' }`;
};

export const checkRoleHasBackupBucketAccess: MistakeCheck = ({ properties, nodeRole, app }) => {
  const bucket = properties.Backup?.Bucket;
  if (typeof bucket !== 'string' || nodeRole === undefined || app.hasManagedPolicy(nodeRole.role))
    return undefined;
  const granted = nodeRole.grants.backupBucket?.bucketName;
  if (granted !== undefined && !app.differ(granted, bucket)) return undefined;
  if (app.statements(nodeRole.role, 's3:PutObject').some(({ Sid }) => Sid !== 'Backups')) return undefined;
  return `nodeRole may not write to Backup.Bucket${shown(bucket)}, so every backup fails: give the NodeRole that bucket as backupBucket`;
};

export const checkVolumeKeyIsAllowed: MistakeCheck = ({ properties, controlPlane, app }) => {
  const { Volumes, RunInstancesInput } = properties.Instance?.Properties ?? {};
  const { volumeKeys } = controlPlane.allows;
  const disks = [...Object.values(Volumes ?? {}), ...[RunInstancesInput?.BlockDeviceMappings].flat()];
  const key = disks
    .map((it) => it?.Ebs?.KmsKeyId)
    .filter((it) => typeof it === 'string')
    // A key alias is reported only if `volumeKeys` is empty, because it may stand for any key listed there. AWS's own key needs no
    // grant.
    .filter((it) => !it.includes('alias/') || (volumeKeys.length === 0 && !it.includes('alias/aws/')))
    .find((it) => volumeKeys.every(({ keyArn, keyId }) => app.differ(it, keyArn) && app.differ(it, keyId)));
  if (key === undefined) return undefined;
  const grants = app.statements(controlPlane.functions.reconcile.role, 'kms:CreateGrant');
  if (grants.some(({ Sid }) => Sid !== 'VolumeKeyGrants')) return undefined;
  return `the control plane may not use the volumes' KmsKeyId${shown(key)}, so EC2 deletes them: add the key to the control plane's volumeKeys`;
};

const ALIAS = 'resolve:ssm:';

export const checkImageParameterIsAllowed: MistakeCheck = ({ properties, controlPlane, app }) => {
  const { ImageIds, RunInstancesInput } = properties.Instance?.Properties ?? {};
  const relative = (name: string) => name.replace(/^\//, '');
  const allowed = ['aws/service/*', ...controlPlane.allows.imageParameters.map(relative)];
  const name = [RunInstancesInput?.ImageId, ...Object.values(ImageIds ?? {})]
    .map(String)
    .filter((it) => it.startsWith(ALIAS) && !it.startsWith(`${ALIAS}arn:`) && !Token.isUnresolved(it))
    .map((it) => it.slice(ALIAS.length).split(':')[0] ?? '')
    .find(
      (it) =>
        !allowed.some((pattern) => Token.isUnresolved(pattern) || matchesIdPattern(pattern, relative(it))),
    );
  if (name === undefined) return undefined;
  const grants = app.statements(controlPlane.functions['group-api'].role, 'ssm:GetParameters');
  if (grants.some(({ Sid }) => Sid === undefined)) return undefined;
  return `the control plane may not read the image's parameter "${name}", so it refuses the commit: add the name to the control plane's imageParameters`;
};
