import type { FunctionName } from '../../lib/core/deployment.js';

/**
 * The SDK clients that a function's runtime creates and the function never calls, since its role allows nothing of their service.
 * `test/package/bundle-lambdas.slow.test.ts` checks the table against the roles.
 */
export const UNUSED_CLIENTS: Readonly<Record<FunctionName, readonly string[]>> = {
  reconcile: ['sfn'],
  'group-api': ['sfn'],
  'config-uploaded': ['sfn'],
  sweep: ['sfn', 's3'],
  'check-health': ['sfn', 's3', 'cloudwatch', 'sqs'],
  'instance-changed': ['sfn', 's3', 'cloudwatch', 'ec2', 'elastic-load-balancing-v2', 'lambda', 'ssm'],
  'start-rollout': [],
};

const IMPORT = /^import \{([^}]*)\} from "@aws-sdk\/client-([a-z0-9-]+)";$/gm;

/** Replaces what `code` imports from these SDK clients by a class that can be created, and that fails when it is called. */
export const omitClients = (code: string, clients: readonly string[]): string =>
  code.replace(IMPORT, (statement, specifiers: string, client: string) => {
    if (!clients.includes(client)) return statement;
    const names = specifiers.split(',').flatMap((specifier) => specifier.trim().split(' ').at(-1) || []);
    const failure = `throw new Error("this function was built without the AWS SDK client ${client}")`;
    return names
      .map((name) => `var ${name} = class { middlewareStack = { add() {} }; send() { ${failure}; } };`)
      .join('\n');
  });

/** The functions that accept a user's document. The others commit only stored specs, whose warnings the user has seen. */
export const DOCUMENT_READERS: readonly string[] = ['group-api', 'config-uploaded'] satisfies FunctionName[];

const CLOUD_CONFIG_IMPORT =
  /^import \{ (isMap|isMap as \w+), (isScalar|isScalar as \w+), parseDocument \} from "yaml";$/m;

/** Replaces the YAML parser that `boot-warnings.ts` imports by one that finds no mistake, which saves 115 KB. */
export const omitCloudConfigCheck = (code: string): string =>
  code.replace(CLOUD_CONFIG_IMPORT, (_, ...specifiers: string[]) => {
    const [isMap, isScalar] = specifiers.slice(0, 2).map((it) => it.split(' ').at(-1));
    return `var ${isMap} = () => false, ${isScalar} = () => false, parseDocument = () => ({ errors: [], contents: null });`;
  });
