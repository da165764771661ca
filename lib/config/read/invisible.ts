/** Characters that look like a blank or like nothing, and that editors, chats and web pages leave in copied text. */
const NAMES: Readonly<Record<string, string>> = {
  '\u00a0': 'no-break space',
  '\u00ad': 'soft hyphen',
  '\u2007': 'figure space',
  '\u200b': 'zero width space',
  '\u200c': 'zero width non-joiner',
  '\u200e': 'left-to-right mark',
  '\u200f': 'right-to-left mark',
  '\u2028': 'line separator',
  '\u2029': 'paragraph separator',
  '\u202f': 'narrow no-break space',
  '\u2060': 'word joiner',
  '\u3000': 'ideographic space',
  '\ufeff': 'byte order mark',
};

const ALL = new RegExp(`[${Object.keys(NAMES).join('')}]`, 'u');

/** A name such as `U+00A0, no-break space`, or `undefined` for a visible character. */
export const invisibleCharacterName = (char: string): string | undefined => {
  const name = Object.hasOwn(NAMES, char) ? NAMES[char] : undefined;
  if (name === undefined) return undefined;
  return `U+${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}, ${name}`;
};

/** The offset of the first invisible character, or -1. */
export const firstInvisibleOffset = (text: string): number => text.search(ALL);

export const isBlankCharacter = (char: string): boolean =>
  char === ' ' || char === '\t' || char === '\n' || char === '\r' || Object.hasOwn(NAMES, char);
