import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Story } from '../generators/story.js';
import type { PluginStory } from '../plugins/story.js';

/** A folder of JSON files, which no change of a generator affects. A file's name says what happens in its story. */
export interface StoredStories<Stored> {
  names(): readonly string[];
  read(name: string): Stored;
  /** `found` says which fault the story has found. */
  write(name: string, found: string, story: Stored): void;
}

const storedIn = <Stored extends { readonly steps: readonly unknown[] }>(
  folder: string,
): StoredStories<Stored> => {
  const url = new URL(`../${folder}/`, import.meta.url);
  const fileOf = (name: string) => new URL(`${name}.json`, url);
  return {
    names: () => readdirSync(url).flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? []),
    read: (name) => {
      if (!existsSync(fileOf(name))) throw new Error(`no story "${name}" in test/simulation/${folder}`);
      return JSON.parse(readFileSync(fileOf(name), 'utf8')).story;
    },
    write: (name, found, { steps, ...settings }) => {
      const lines = steps.map((step) => `      ${JSON.stringify(step)}`).join(',\n');
      const frame = JSON.stringify({ found, story: { ...settings, steps: [] } }, undefined, 2);
      writeFileSync(fileOf(name), `${frame.replace('"steps": []', () => `"steps": [\n${lines}\n    ]`)}\n`);
    },
  };
};

/** The stories that mutants and tests name. */
export const STORIES = storedIn<Story>('stories');
export const PLUGIN_STORIES = storedIn<PluginStory>('plugins/stories');

/** The stories that once failed. */
export const REGRESSIONS = storedIn<Story>('regressions');
