import {
  type DeleteParameterCommandInput,
  type DeleteParametersCommandInput,
  type GetParameterCommandInput,
  type GetParametersByPathCommandInput,
  type GetParametersCommandInput,
  ParameterAlreadyExists,
  ParameterNotFound,
  type PutParameterCommandInput,
  SSMServiceException,
} from '@aws-sdk/client-ssm';
import type { Instant } from '../../core/base/ids.js';
import type { Clock } from '../../ports/clock.js';
import type { PersistableState } from '../disk/persist.js';
import { decodePageToken, encodePageToken } from '../page-token.js';
import { localArnOf } from '../place.js';

interface StoredParameter {
  readonly name: string;
  readonly value: string;
  readonly type: string;
  /** The KMS key of a SecureString; absent for `aws/ssm`. */
  readonly key?: string | undefined;
  readonly version: number;
  readonly at: Instant;
}

export interface ParameterStoreDependencies {
  readonly clock: Clock;
  /** Resolves AWS's public parameters, such as a distribution's latest image. */
  readonly publicParameter: (name: string) => string | undefined;
  readonly changed: () => void;
  readonly pageSize: number;
}

const MAX_STANDARD_VALUE_LENGTH = 4096;
const MAX_NAMES_PER_SSM_REQUEST = 10;
const failed = { $metadata: { httpStatusCode: 400 } };

/** Emulates standard parameters. A SecureString is not encrypted. */
export function localParameterStore(world: ParameterStoreDependencies) {
  const stored = new Map<string, StoredParameter>();
  const read = (name: string): StoredParameter | undefined => {
    const value = world.publicParameter(name);
    if (value !== undefined) return { name, value, type: 'String', version: 1, at: 0 };
    return stored.get(name);
  };
  const remove = (names: readonly string[]) => {
    const known = names.filter((name) => stored.delete(name));
    if (known.length > 0) world.changed();
    return known;
  };
  const atMostTen = (names: readonly string[]) => {
    if (names.length >= 1 && names.length <= MAX_NAMES_PER_SSM_REQUEST) return;
    throw validation(`${names.length} names: use 1 to ${MAX_NAMES_PER_SSM_REQUEST}`);
  };

  const put = (input: PutParameterCommandInput) => {
    const { Name: name = '', Value: value = '' } = input;
    const known = stored.get(name);
    if (name.startsWith('/aws/') || name.startsWith('aws'))
      throw validation(`no access to the name "${name}"`);
    if (value === '') throw validation('the value is empty');
    if (value.length > MAX_STANDARD_VALUE_LENGTH)
      throw validation(`a standard parameter holds ${MAX_STANDARD_VALUE_LENGTH} characters`);
    if (known && !input.Overwrite) {
      throw new ParameterAlreadyExists({ message: 'the parameter already exists: set Overwrite', ...failed });
    }
    if (input.KeyId === '') throw validation('the KeyId is empty');
    if (input.KeyId !== undefined && (input.Type ?? known?.type) !== 'SecureString')
      throw validation('KeyId is required for SecureString type parameter only.');
    const version = (known?.version ?? 0) + 1;
    stored.set(name, {
      name,
      value,
      type: input.Type ?? known?.type ?? 'String',
      key: input.KeyId,
      version,
      at: world.clock.now(),
    });
    world.changed();
    return { Version: version, Tier: 'Standard' };
  };

  const byPath = (input: GetParametersByPathCommandInput) => {
    const path = (input.Path ?? '/').replace(/\/?$/, '/');
    const names = [...stored.keys()]
      .filter(
        (name) =>
          name.startsWith(path) && (input.Recursive === true || !name.slice(path.length).includes('/')),
      )
      .sort();
    const mark = input.NextToken === undefined ? '' : decodePageToken(input.NextToken);
    const from = names.findIndex((name) => name > mark);
    const limit = Math.min(input.MaxResults ?? 10, world.pageSize);
    const page = from < 0 ? [] : names.slice(from, from + limit);
    const more = from >= 0 && from + limit < names.length;
    return {
      Parameters: page.flatMap((name) => shown(stored.get(name))),
      ...(more && { NextToken: encodePageToken(page.at(-1) ?? '') }),
    };
  };

  const kept: PersistableState = {
    snapshot: () => [...stored.values()],
    restore: (state) => {
      for (const one of state as readonly StoredParameter[]) stored.set(one.name, one);
    },
  };
  return {
    ...kept,
    value: (name: string) => read(name)?.value,
    secureStrings: (): ReadonlyMap<string, string | undefined> =>
      new Map(
        [...stored.values()]
          .filter(({ type }) => type === 'SecureString')
          .map(({ name, key }) => [name, key]),
      ),
    operations: {
      PutParameter: put,
      GetParameter: (input: GetParameterCommandInput) => {
        const [Parameter] = shown(read(input.Name ?? ''));
        if (!Parameter) throw notFound(input.Name);
        return { Parameter };
      },
      GetParameters: (input: GetParametersCommandInput) => {
        const names = input.Names ?? [];
        atMostTen(names);
        return {
          Parameters: names.flatMap((name) => shown(read(name))),
          InvalidParameters: names.filter((name) => !read(name)),
        };
      },
      GetParametersByPath: byPath,
      DeleteParameter: (input: DeleteParameterCommandInput) => {
        if (remove([input.Name ?? '']).length === 0) throw notFound(input.Name);
        return {};
      },
      DeleteParameters: (input: DeleteParametersCommandInput) => {
        const names = input.Names ?? [];
        atMostTen(names);
        const DeletedParameters = remove(names);
        return {
          DeletedParameters,
          InvalidParameters: names.filter((name) => !DeletedParameters.includes(name)),
        };
      },
    },
  };
}

const validation = (message: string) =>
  new SSMServiceException({ name: 'ValidationException', message, $fault: 'client', ...failed });
const notFound = (name: string | undefined) =>
  new ParameterNotFound({ message: `no parameter "${name}"`, ...failed });

const shown = (parameter: StoredParameter | undefined) =>
  parameter
    ? [
        {
          Name: parameter.name,
          Type: parameter.type,
          Value: parameter.value,
          Version: parameter.version,
          LastModifiedDate: new Date(parameter.at),
          ARN: localArnOf('ssm', `parameter${parameter.name.startsWith('/') ? '' : '/'}${parameter.name}`),
          DataType: 'text',
        },
      ]
    : [];
