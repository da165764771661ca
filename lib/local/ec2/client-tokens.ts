import { refusal } from './errors.js';

/** A launch that succeeded with a client token, as plain JSON. */
export interface ClientTokenUse {
  readonly token: string;
  /** The zone, or `region` when the request named neither subnet nor zone. */
  readonly scope: string;
  readonly parameters: string;
  readonly reservation: string;
  readonly instances: readonly string[];
}

/**
 * The client tokens of launches. A token is zonal if the request names a zone or a subnet, and otherwise regional, and
 * only a successful request binds it (EC2 Developer Guide, "RunInstances idempotency"). Assumptions: zonal and regional
 * tokens are independent, and tokens never expire (EC2 keeps them for at least 24 hours after termination).
 */
export interface ClientTokens {
  /**
   * @returns the launch that this request repeats, or `undefined` when it is new.
   * @throws `IdempotentParameterMismatch` when the token was used there with other parameters.
   */
  repeated(token: string, scope: string, parameters: string): ClientTokenUse | undefined;
  bind(use: ClientTokenUse): void;
  all(): readonly ClientTokenUse[];
}

/** A client token has up to 64 ASCII characters (EC2 API Reference, RunInstances). */
const MAX_CLIENT_TOKEN_LENGTH = 64;

export function clientTokens(kept: readonly ClientTokenUse[] = []): ClientTokens {
  const key = (token: string, scope: string) => `${scope} ${token}`;
  const uses = new Map(kept.map((use) => [key(use.token, use.scope), use]));
  return {
    repeated: (token, scope, parameters) => {
      if (token.length > MAX_CLIENT_TOKEN_LENGTH || !/^[\x20-\x7e]*$/.test(token)) {
        throw refusal('InvalidParameterValue', 'Client token must be at most 64 ASCII characters long.');
      }
      const use = uses.get(key(token, scope));
      if (use && use.parameters !== parameters) {
        throw refusal(
          'IdempotentParameterMismatch',
          'Arguments on this idempotent request are inconsistent with arguments used in previous request(s).',
        );
      }
      return use;
    },
    bind: (use) => {
      uses.set(key(use.token, use.scope), use);
    },
    all: () => [...uses.values()],
  };
}

/** Serializes parameters regardless of key order, and omits `undefined`. */
export function canonicalParameters(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalParameters).join(',')}]`;
  if (typeof value !== 'object' || value === null || value instanceof Date)
    return JSON.stringify(value) ?? 'null';
  const fields = Object.entries(value)
    .filter(([, inner]) => inner !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, inner]) => `${JSON.stringify(name)}:${canonicalParameters(inner)}`);
  return `{${fields.join(',')}}`;
}
