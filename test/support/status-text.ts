/** Matches the text of `status` if it has no entry, except that its groups are unchecked. */
export const ONLY_UNCHECKED = /^[^\n]+: unchecked\n {2}[^\n]+\n\nIn all: /;
