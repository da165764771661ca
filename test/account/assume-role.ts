import { signedPost } from './signed-post.js';

/** Returns a role's credentials (STS API Reference, AssumeRole). The account's root user is denied that. */
export async function assumeRole(RoleArn: string, env: NodeJS.ProcessEnv) {
  const query = { Action: 'AssumeRole', Version: '2011-06-15', RoleArn, RoleSessionName: 'holdfast-try' };
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const body = new URLSearchParams(query).toString();
  const xml = await signedPost({ operation: 'AssumeRole', signingName: 'sts', headers, body }, env);
  const element = (name: string): string => {
    const [, value] = new RegExp(`<${name}>([^<]+)</`).exec(xml) ?? [];
    if (value === undefined) throw new Error(`the response of AssumeRole has no ${name}`);
    return value.trim();
  };
  return {
    accessKeyId: element('AccessKeyId'),
    secretAccessKey: element('SecretAccessKey'),
    sessionToken: element('SessionToken'),
  };
}
