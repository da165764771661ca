export { MAX_GROUPS, MAX_GROUPS_BYTES, MAX_SIGNED_FILES } from '../core/spec/commit-limits.js';

/** The maximum size of a document, including a file in the config bucket. */
export const MAX_CONFIG_TEXT_BYTES = 1_048_576;
/** The most lexical tokens in one text. This bounds the parsing time, which is about 10 µs a token. */
export const MAX_LEXER_TOKENS = 100_000;
/** The most values in one text, after aliases are expanded. */
export const MAX_DOCUMENT_VALUES = 100_000;
/** The most levels of nesting. Real documents have about ten. */
export const MAX_NESTING_DEPTH = 64;
