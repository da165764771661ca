/** A part of a sentence: an instance ID, an ISO 8601 time, or the text between them. */
export interface SentencePart {
  readonly kind: 'text' | 'id' | 'time';
  readonly word: string;
  /** The part's offset in the sentence. */
  readonly at: number;
}

const ID = /^i-x?[0-9a-f]{8,17}$/;
const SPECIAL = /(\bi-x?[0-9a-f]{8,17}\b|\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/;

/** Classifies a matched word. A user's text can look like a time without being one. */
const kindOf = (word: string): SentencePart['kind'] => {
  if (ID.test(word)) return 'id';
  return Number.isNaN(Date.parse(word)) ? 'text' : 'time';
};

/** The parts of a sentence in their order; together they are the sentence again. */
export const splitSentenceParts = (sentence: string): readonly SentencePart[] => {
  let at = 0;
  return sentence.split(SPECIAL).flatMap((word, index) => {
    const begin = at;
    at += word.length;
    if (word === '') return [];
    return [{ kind: index % 2 === 0 ? 'text' : kindOf(word), word, at: begin }];
  });
};
