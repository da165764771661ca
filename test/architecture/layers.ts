import { posix } from 'node:path';
import type { SourceFile } from './source-files.js';

export interface Layer {
  /** Layers, or single files of them, that it may import. */
  readonly layers: readonly string[];
  /** Packages and parts of Node that it may import; `*` at the end stands for any rest. */
  readonly packages: readonly string[];
}

const INSIDE = ['lib/core', 'lib/ports', 'lib/config', 'lib/flavors', 'lib/app'];

/** Who may import whom. `docs/internals/architecture.md` says why. */
export const LAYERS: Readonly<Record<string, Layer>> = {
  'lib/core': { layers: [], packages: ['node:crypto', 'node:zlib'] },
  'lib/ports': { layers: ['lib/core'], packages: [] },
  'lib/config': { layers: ['lib/core', 'lib/ports'], packages: ['zod', 'yaml', 'node:crypto'] },
  // Its scripts are files that are read once, and put into every bundle.
  'lib/flavors': { layers: ['lib/core', 'lib/ports'], packages: ['zod', 'node:fs'] },
  // The types of the API's parameters come from their schemas.
  'lib/app': { layers: ['lib/core', 'lib/ports', 'lib/config/requests/api-params.ts'], packages: ['croner'] },
  'lib/aws': {
    layers: ['lib/core', 'lib/ports'],
    packages: [
      '@aws-sdk/*',
      '@aws-lambda-powertools/*',
      'node:async_hooks',
      'node:crypto',
      'node:https',
      'node:util',
      'node:zlib',
    ],
  },
  'lib/local': {
    layers: ['lib/core', 'lib/ports'],
    packages: ['@aws-sdk/*', 'jsonata', 're2js', 'node:*'],
  },
  'lib/cli': {
    layers: [...INSIDE, 'lib/aws/prove-caller.ts', 'lib/aws/ec2/pin-resolver.ts'],
    packages: [
      'yaml',
      '@aws-sdk/client-auto-scaling',
      '@aws-sdk/client-cloudformation',
      '@aws-sdk/client-ec2',
      '@aws-sdk/client-iam',
      '@aws-sdk/client-kms',
      '@aws-sdk/client-lambda',
      '@aws-sdk/client-service-quotas',
      '@aws-sdk/client-sns',
      '@aws-sdk/client-ssm',
      'agent-base',
      'commander',
      'diff',
      'https-proxy-agent',
      'proxy-from-env',
      'node:crypto',
      'node:http',
      'node:https',
      'node:os',
      'node:path',
      'node:util',
    ],
  },
  // What the server and the page share are types and a few constants.
  'lib/console/page': {
    layers: ['lib/console/protocol.ts', 'lib/console/places.ts', 'lib/cli/diff-lines.ts', 'lib/core/text'],
    packages: ['preact', '@preact/signals'],
  },
  'lib/console': { layers: ['lib/core', 'lib/app', 'lib/cli'], packages: ['zod', 'node:*'] },
  'lib/infra': {
    layers: [
      'lib/core/deployment.ts',
      'lib/core/document-names.ts',
      'lib/core/base/id-pattern.ts',
      'lib/core/base/ip-range.ts',
      'lib/core/base/partition.ts',
      'lib/core/member/tags.ts',
      'lib/core/spec/instance-plugin.ts',
      'lib/core/text/nearest.ts',
      'lib/config',
      'lib/flavors',
    ],
    packages: ['aws-cdk-lib', 'constructs', 'node:crypto', 'node:fs', 'node:path', 'node:url'],
  },
  // It goes into the functions of others, so it stays small. The flavors are imported late, for the scripts of their documents.
  'lib/plugin': {
    layers: ['lib/core', 'lib/flavors/index.ts'],
    packages: ['node:crypto', 'node:net', 'node:timers'],
  },
  'lib/providers': { layers: ['lib/plugin', 'lib/flavors/shell-file.ts'], packages: ['zod', 'node:*'] },
  'lib/index.ts': { layers: ['lib/infra', 'lib/config/group-properties.ts'], packages: [] },
  lambdas: { layers: [...INSIDE, 'lib/aws'], packages: ['node:crypto'] },
  bin: {
    layers: [...INSIDE, 'lib/cli', 'lib/console', 'lib/local', 'lib/providers', 'lib/infra', 'lambdas'],
    packages: ['aws-cdk-lib', 'cdk-nag', 'esbuild', 'fflate', 'oxc-parser', 'tsx', 'yocto-spinner', 'node:*'],
  },
};

/** Every module that a file names, be it for types, lazily or for its effects. */
export const importsOf = (text: string): readonly string[] =>
  [
    ...text.matchAll(
      /(?:^(?:import|export)\b[^;'"]*?\bfrom\s*|\bimport\s*\(\s*|^import\s*)(['"])([^'"\n]+)\1/gm,
    ),
  ].flatMap((match) => match[2] ?? []);

/** The layer that a path belongs to; `undefined` for one outside of the table. */
export const layerOf = (path: string, layers = LAYERS): string | undefined =>
  Object.keys(layers).find((layer) => path === layer || path.startsWith(`${layer}/`));

/** What the file imports against the table, a line each. */
export const forbiddenImports = ({ path, text }: SourceFile, layers = LAYERS): readonly string[] => {
  const own = layerOf(path, layers);
  const rule = own === undefined ? undefined : layers[own];
  if (own === undefined || rule === undefined) return [`${path} is in no layer of the table`];
  return importsOf(text).flatMap((name) => {
    const allowed = name.startsWith('.')
      ? mayReach(own, rule, target(path, name))
      : rule.packages.some((pattern) => fits(pattern, name));
    return allowed ? [] : [`${path} imports ${name}, which ${own} may not`];
  });
};

const target = (path: string, name: string): string =>
  posix.normalize(posix.join(posix.dirname(path), name)).replace(/\.js$/, '.ts');

const mayReach = (own: string, rule: Layer, path: string): boolean =>
  [own, ...rule.layers].some((layer) => path === layer || path.startsWith(`${layer}/`));

const fits = (pattern: string, name: string): boolean =>
  pattern.endsWith('*')
    ? name.startsWith(pattern.slice(0, -1))
    : name === pattern || name.startsWith(`${pattern}/`);
