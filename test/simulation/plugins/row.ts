import { PLUGIN_STORIES } from '../runner/stored-stories.js';
import { onlySteps, type PlayOptions, type Simulation } from '../simulation.js';
import { PLUGIN_MUTANTS } from './mutants.js';
import { runStory } from './run-story.js';
import { pluginStoryOf } from './story.js';
import { PLUGIN_RULES } from './witness.js';

const storyOf = (it: number | string) =>
  typeof it === 'number' ? pluginStoryOf(it) : PLUGIN_STORIES.read(it);

const play = async (it: number | string, { steps }: PlayOptions) => {
  const story = onlySteps(storyOf(it), steps);
  const { violations, lines, checked } = await runStory(story);
  return {
    violations,
    lines: [JSON.stringify({ ...story, steps: undefined }), ...lines],
    facts: [...checked],
  };
};

export const plugins: Simulation<readonly string[]> = {
  about: 'an instance plugin is down, late, partial or wrong',
  rules: PLUGIN_RULES,
  random: play,
  defaultSeeds: 30,
  named: { names: PLUGIN_STORIES.names, play },
  json: { storyOf, stored: PLUGIN_STORIES },
  mutants: PLUGIN_MUTANTS,
  summarize: (played) => {
    const unchecked = Object.keys(PLUGIN_RULES).filter(
      (rule) => !played.some(({ facts }) => facts.includes(rule)),
    );
    return { lines: [`rules without a check: ${unchecked.join(', ') || 'none'}`] };
  },
};
