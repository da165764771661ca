/** Expands `--alias=NAME`, the first argument of the scripts `simulate:NAME`. These scripts also run the mutants, and trace a single seed. */
export const expandAlias = (args: readonly string[]): readonly string[] => {
  const [first = '', ...rest] = args;
  const [, name] = /^--alias=(.+)/.exec(first) ?? [];
  if (name === undefined) return args;
  const isOneSeed = rest.some((it) => /^--seed(=|$)/.test(it));
  const flags = [isOneSeed ? '--trace' : '--mutants', ...rest];
  if (name !== 'leader') return [`--${name}`, ...flags];
  if (rest.includes('--data')) return ['--leader-data', ...flags.filter((it) => it !== '--data')];
  return ['--leader', ...(isOneSeed ? [] : ['--leader-data']), ...flags];
};
