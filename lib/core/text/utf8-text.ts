/** The text, or `undefined` if the bytes are not UTF-8. It keeps a byte order mark, which a signature covers. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined => {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
};

export const NOT_UTF8_MESSAGE = 'not text in UTF-8: save it with that encoding';
