import { createHash, createHmac } from 'node:crypto';
import { LambdaClient } from '@aws-sdk/client-lambda';
import { describe, expect, it } from 'vitest';
import { signCallerIdentityProof } from '../../lib/aws/prove-caller.js';
import { stsCallerVerifier } from '../../lib/aws/sts-callers.js';
import { requestDigest, stsEndpoint } from '../../lib/core/access/caller-proof.js';

const SECRET = 'made-up-secret';
const ARN = 'arn:aws:sts::123456789012:assumed-role/Deploy/alice';
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const hmac = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
/** As AWS encodes: RFC 3986 (IAM User Guide, "Create a signed AWS API request"). */
const encoded = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (it) => `%${it.charCodeAt(0).toString(16).toUpperCase()}`);

/** Judges a presigned request by what came over the wire, as that guide says. */
const judge = (url: URL, headers: Headers): boolean => {
  const query = [...url.searchParams].filter(([name]) => name !== 'X-Amz-Signature').sort();
  const names = (url.searchParams.get('X-Amz-SignedHeaders') ?? '').split(';');
  const sent = (name: string) => (name === 'host' ? url.host : headers.get(name));
  const canonical = [
    'GET',
    '/',
    query.map(([name, value]) => `${encoded(name)}=${encoded(value)}`).join('&'),
    ...names.map((name) => `${name}:${sent(name)}`),
    '',
    names.join(';'),
    sha256(''),
  ].join('\n');
  const date = url.searchParams.get('X-Amz-Date') ?? '';
  const scope = (url.searchParams.get('X-Amz-Credential') ?? '').split('/').slice(1);
  const key = scope.reduce<string | Buffer>((made, part) => hmac(made, part), `AWS4${SECRET}`);
  const signature = hmac(key, ['AWS4-HMAC-SHA256', date, scope.join('/'), sha256(canonical)].join('\n'));
  return signature.toString('hex') === url.searchParams.get('X-Amz-Signature');
};

const request = { id: '1', method: 'Group.Freeze', params: { ID: 'web', Reason: 'a+b & "ü"' } };
const digest = requestDigest('arn:aws:lambda:eu-west-1:123456789012:function:api-fn', request);

const world = (answer?: () => Response) => {
  const state = { now: 0, asked: [] as URL[] };
  const callers = stsCallerVerifier({
    endpoint: stsEndpoint('eu-west-1', {}),
    fetch: async (given, init) => {
      const url = new URL(String(given));
      state.asked.push(url);
      if (answer) return answer();
      return judge(url, new Headers(init?.headers))
        ? new Response(`<GetCallerIdentityResult><Arn>${ARN}</Arn></GetCallerIdentityResult>`)
        : new Response('<Code>SignatureDoesNotMatch</Code>', { status: 403 });
    },
    clock: { now: () => state.now },
    log: { info: () => {}, warn: () => {}, error: () => {} },
  });
  return { state, callers };
};

const client = (more: object = {}) =>
  new LambdaClient({
    region: 'eu-west-1',
    credentials: { accessKeyId: 'AKIAMADEUP', secretAccessKey: SECRET, ...more },
  });

describe('caller verification', () => {
  it.each([{}, { sessionToken: 'IQoJ+/made=up==' }])(
    'returns the identity that signed the request, with %j',
    async (more) => {
      const { callers, state } = world();
      const proof = await signCallerIdentityProof(client(more), digest, {});
      expect(await callers.prove(proof, digest)).toBe(ARN);
      expect(state.asked[0]?.host).toBe('sts.eu-west-1.amazonaws.com');
    },
  );

  it.each([
    ['another request', requestDigest('api-fn', { ...request, params: { ID: 'db' } })],
    ['another function', requestDigest('other-fn', request)],
  ])('verifies no identity for %s', async (_, other) => {
    const { callers } = world();
    const proof = await signCallerIdentityProof(client(), digest, {});
    expect(await callers.prove(proof, requestDigest('api-fn', request))).toBe(ARN);
    expect(await callers.prove(proof, other)).toBeUndefined();
  });

  it('is skipped for a minute after STS did not answer', async () => {
    const { callers, state } = world(() => {
      throw new Error('no way out');
    });
    const proof = await signCallerIdentityProof(client(), digest, {});
    for (const now of [0, 59_999, 60_000]) {
      state.now = now;
      expect(await callers.prove(proof, digest)).toBeUndefined();
    }
    expect(state.asked).toHaveLength(2);
  });
});
