import { sourceFiles } from '../architecture/source-files.js';

/** The protocol's index and its pages. */
export const PROTOCOL_PAGES = sourceFiles(['docs'], /\.md$/).filter(({ path }) =>
  path.startsWith('docs/internals/protocol'),
);

export const PROTOCOL = PROTOCOL_PAGES.map(({ text }) => text).join('');
