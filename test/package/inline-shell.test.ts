import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { inlineBootScripts, inlineShell } from '../../bin/build/inline-shell.js';
import { DEADLINE_CHECK_SCRIPT } from '../../lib/core/command-deadline.js';
import * as cluster from '../../lib/flavors/cluster/documents.js';
import { SWARM_DOCUMENTS, swarmBootScript } from '../../lib/flavors/swarm/documents.js';
import { testFolder } from '../support/test-folder.js';

/** Tests the plugin's filters against paths with this separator. On Windows, esbuild's paths have backslashes. */
const withSeparator = ({ name, setup }: Plugin, separator: string): Plugin => ({
  name,
  setup: (build) =>
    setup({
      ...build,
      onLoad: ({ filter }, load) =>
        build.onLoad({ filter: /\.ts$/ }, (file) =>
          filter.test(file.path.replaceAll(sep, separator)) ? load(file) : undefined,
        ),
    }),
});

/** The bundle lies in a folder without any script. */
async function bundled(plugin: Plugin, flavor = 'swarm') {
  const outfile = join(testFolder(), 'documents.mjs');
  const entryPoints = [`lib/flavors/${flavor}/documents.ts`];
  await build({ entryPoints, outfile, bundle: true, format: 'esm', platform: 'node', plugins: [plugin] });
  const exported = await import(pathToFileURL(outfile).href);
  return { ...exported, boot: exported.swarmBootScript?.() };
}

describe.each(['/', '\\'])('with %s in paths, a bundle', (separator) => {
  it('of the package has the same boot scripts and documents as the sources', async () => {
    expect({ ...(await bundled(withSeparator(inlineShell, separator))) }).toMatchObject({
      boot: swarmBootScript(),
      SWARM_DOCUMENTS,
    });
  });

  it('of a Lambda function has the boot scripts, and the documents without their scripts', async () => {
    expect({ ...(await bundled(withSeparator(inlineBootScripts, separator))) }).toMatchObject({
      boot: swarmBootScript(),
      SWARM_DOCUMENTS: SWARM_DOCUMENTS.map((document) => ({
        ...document,
        script: document.expires ? DEADLINE_CHECK_SCRIPT : '',
      })),
    });
  });
});

it('has the boot script of several files as the sources build it', async () => {
  expect((await bundled(inlineBootScripts, 'cluster')).restoredClusterBootScript()).toBe(
    cluster.restoredClusterBootScript(),
  );
});
