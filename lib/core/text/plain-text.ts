import { truncateText } from './issue-path.js';

/** The most characters of third-party text that are shown. */
const MAX_PLAIN_TEXT_LENGTH = 200;

/** Third-party output as one line of text, without characters that move the cursor, hide text or change its direction. */
export const sanitizedLine = (text: string): string =>
  truncateText(
    text
      .slice(0, 4 * MAX_PLAIN_TEXT_LENGTH)
      .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, ' ')
      .trim(),
    MAX_PLAIN_TEXT_LENGTH,
  );

/** Quotes a text as one word of `sh` or zsh, where nothing is special inside single quotes except the quote itself. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
