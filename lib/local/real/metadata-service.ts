import { randomBytes } from 'node:crypto';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { LOCAL_ACCOUNT, LOCAL_REGION, resourceNameOfArn } from '../place.js';

/** The role credentials of one instance. */
export interface RoleCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  readonly issuedAt: number;
}

/**
 * How often role credentials are rotated. EC2's last hours, longer than any test, so a script that cached them would pass. As on
 * EC2, new keys are available five minutes before the old ones expire.
 */
const KEYS_CHANGE_MS = 2 * 60_000;
const KEYS_LAST_MS = 7 * 60_000;

export const newRoleCredentials = (issuedAt = Date.now()): RoleCredentials => ({
  issuedAt,
  accessKeyId: `ASIA${randomBytes(8).toString('hex').toUpperCase()}`,
  secretAccessKey: randomBytes(30).toString('base64url'),
  sessionToken: randomBytes(120).toString('base64url'),
});

/** An instance's metadata. */
export interface InstanceMetadata {
  readonly id: string;
  readonly privateIp: string;
  readonly zone: string;
  readonly imageId: string;
  readonly instanceType: string;
  /** The profile's name or ARN. An instance without one has no credentials. */
  readonly instanceProfile?: string;
  /** The user data in base64. */
  readonly userData?: string;
  readonly keys: RoleCredentials;
  /** Keys that the metadata service no longer returns, and that have not expired. */
  readonly earlierKeys?: readonly RoleCredentials[];
}

/** Replaces the instance's keys if they are due, and drops those that have expired. */
export const rotateCredentialsIfDue = (instance: InstanceMetadata, now: number): InstanceMetadata => {
  const all = [instance.keys, ...(instance.earlierKeys ?? [])];
  const keys = now - instance.keys.issuedAt < KEYS_CHANGE_MS ? instance.keys : newRoleCredentials(now);
  const earlierKeys = all.filter((it) => it !== keys && now - it.issuedAt < KEYS_LAST_MS);
  return { ...instance, keys, earlierKeys };
};

/** The instance's valid keys that have the request's session token. */
export const credentialsUsedBy = (
  instance: InstanceMetadata,
  { headers }: IncomingMessage,
): RoleCredentials | undefined =>
  instance.instanceProfile === undefined
    ? undefined
    : [instance.keys, ...(instance.earlierKeys ?? [])].find(
        ({ sessionToken }) => sessionToken === headers['x-amz-security-token'],
      );

/** cloud-init requests dated API versions, which are all served as `latest`. */
const VERSION = /^\/\d{4}-\d\d-\d\d\//;
const IDENTITY = '/latest/dynamic/instance-identity';
const MAX_IMDS_TOKEN_SECONDS = 21_600;

/**
 * The instance metadata service, with IMDSv2 only (`HttpTokens: required`). The caller is identified by its address, to
 * which its token is bound (EC2 User Guide, "Instance metadata categories").
 */
export function metadataService(
  instanceAt: (address: string) => InstanceMetadata | undefined,
): RequestListener {
  const tokens = new Map<string, { readonly address: string; readonly endsAt: number }>();
  return (request, response) => {
    const address = remoteAddressOf(request);
    const instance = instanceAt(address);
    const path = (request.url ?? '').replace(VERSION, '/latest/').replace(/\/{1,8}$/, '');
    if (instance === undefined) return answer(response, 404);
    if (request.method === 'PUT' && path === '/latest/api/token') {
      const seconds = Number(request.headers['x-aws-ec2-metadata-token-ttl-seconds']);
      if (!Number.isInteger(seconds) || seconds < 1 || seconds > MAX_IMDS_TOKEN_SECONDS)
        return answer(response, 400);
      const token = randomBytes(40).toString('base64url');
      tokens.set(token, { address, endsAt: Date.now() + seconds * 1000 });
      response.setHeader('x-aws-ec2-metadata-token-ttl-seconds', String(seconds));
      return answer(response, 200, token);
    }
    if (request.method !== 'GET') return answer(response, 405);
    const token = tokens.get(String(request.headers['x-aws-ec2-metadata-token']));
    if (token === undefined || token.address !== address || token.endsAt < Date.now()) {
      return answer(response, 401);
    }
    if (path === '/latest/user-data') {
      return instance.userData === undefined
        ? answer(response, 404)
        : answer(response, 200, Buffer.from(instance.userData, 'base64'));
    }
    if (path === IDENTITY) return answer(response, 200, 'document');
    if (path === `${IDENTITY}/document`) {
      const { id: instanceId, zone: availabilityZone } = instance;
      return answer(response, 200, JSON.stringify({ instanceId, availabilityZone, region: LOCAL_REGION }));
    }
    const value = lookUp(categoriesOf(instance), path);
    return value === undefined ? answer(response, 404) : answer(response, 200, value);
  };
}

/** Returns a path's value, or the listing of its children. */
const lookUp = (categories: Readonly<Record<string, string>>, path: string): string | undefined => {
  const [, wanted] = /^\/latest\/meta-data(?:\/(.*))?$/.exec(path) ?? [];
  if (!/^\/latest\/meta-data/.test(path)) return undefined;
  if (wanted !== undefined && Object.hasOwn(categories, wanted)) return categories[wanted];
  const prefix = wanted === undefined ? '' : `${wanted}/`;
  const below = Object.keys(categories)
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length).replace(/\/.*/, '/'));
  return below.length === 0 ? undefined : [...new Set(below)].join('\n');
};

const categoriesOf = (instance: InstanceMetadata): Readonly<Record<string, string>> => {
  const { id, privateIp, zone, imageId, instanceType, instanceProfile, keys } = instance;
  const host = hostNameOf(privateIp);
  const octets = privateIp.split('.').map(Number);
  const mac = [2, 0, ...octets].map((byte) => byte.toString(16).padStart(2, '0')).join(':');
  const role = instanceProfile === undefined ? undefined : roleNameOf(instanceProfile);
  return {
    'ami-id': imageId,
    hostname: `${host}.${LOCAL_REGION}.compute.internal`,
    'instance-id': id,
    'instance-type': instanceType,
    'local-hostname': `${host}.${LOCAL_REGION}.compute.internal`,
    'local-ipv4': privateIp,
    mac,
    [`network/interfaces/macs/${mac}/vpc-ipv4-cidr-blocks`]: `${octets[0]}.${octets[1]}.0.0/16`,
    'placement/availability-zone': zone,
    'placement/region': LOCAL_REGION,
    'services/domain': 'amazonaws.com',
    'services/partition': 'aws',
    ...(role === undefined
      ? {}
      : {
          'iam/info': JSON.stringify({
            Code: 'Success',
            InstanceProfileArn: `arn:aws:iam::${LOCAL_ACCOUNT}:instance-profile/${role}`,
          }),
          [`iam/security-credentials/${role}`]: JSON.stringify(
            {
              Code: 'Success',
              LastUpdated: new Date(keys.issuedAt).toISOString(),
              Type: 'AWS-HMAC',
              AccessKeyId: keys.accessKeyId,
              SecretAccessKey: keys.secretAccessKey,
              Token: keys.sessionToken,
              Expiration: new Date(keys.issuedAt + KEYS_LAST_MS).toISOString(),
            },
            undefined,
            2,
          ),
        }),
  };
};

/** Returns EC2's private host name for an address, such as `ip-10-0-1-20`. */
export const hostNameOf = (privateIp: string): string => `ip-${privateIp.replaceAll('.', '-')}`;

/** The role name for a profile's name or ARN, without its path. */
export const roleNameOf = (profile: string): string => resourceNameOfArn(profile).replace(/^.*\//, '');

export const remoteAddressOf = (request: IncomingMessage): string =>
  (request.socket.remoteAddress ?? '').replace(/^::ffff:/, '');

const answer = (response: ServerResponse, status: number, body: string | Buffer = ''): void => {
  response.writeHead(status, { 'content-type': 'text/plain' });
  response.end(body);
};
