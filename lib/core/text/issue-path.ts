/** A location in a document: keys of objects and indexes of arrays, from the root. */
export type DocumentPath = readonly (string | number)[];

const BARE = /^[A-Za-z0-9_$-]+$/;

/** The longest key and the longest path that are printed in full. A user can still find a longer one by its beginning. */
const MAX_PRINTED_KEY_LENGTH = 80;
const MAX_PRINTED_PATH_LENGTH = 400;

/** Formats a path, such as `groups.web.Properties.Init[2]`. A key that is not a plain word is written as `["a key"]`. */
export const pathText = (path: DocumentPath): string => {
  let text = '';
  for (const part of path) {
    if (typeof part === 'number') text += `[${part}]`;
    else if (part.length <= MAX_PRINTED_KEY_LENGTH && BARE.test(part))
      text += text === '' ? part : `.${part}`;
    else text += `[${JSON.stringify(truncateText(part, MAX_PRINTED_KEY_LENGTH))}]`;
  }
  return truncateText(text, MAX_PRINTED_PATH_LENGTH);
};

const PART = /\[(\d+)\]|\[("(?:[^"\\\p{Cc}]|\\(?:["\\/bfnrt]|u[0-9a-f]{4}))*")\]|([^.[\]]+)/gu;

/** The path that `pathText` printed, when it did not have to clip it. */
export const parsePath = (text: string): DocumentPath =>
  [...text.matchAll(PART)].map(([, index, quoted, bare]) => {
    if (index !== undefined) return Number(index);
    return quoted === undefined ? (bare ?? '') : String(JSON.parse(quoted));
  });

/** The text, cut with an ellipsis when it is longer than `longest`. */
export const truncateText = (text: string, longest: number): string =>
  text.length <= longest ? text : `${text.slice(0, longest - 1)}…`;
