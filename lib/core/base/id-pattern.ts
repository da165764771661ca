/**
 * Whether an ID matches a glob pattern, where `*` is any text and `?` is any one character. It avoids regular expressions, which
 * would backtrack for each `*`.
 */
export const matchesIdPattern = (pattern: string, id: string): boolean => {
  const [first = '', ...parts] = pattern.split('*');
  const fits = (part: string, at: number) =>
    at + part.length <= id.length &&
    part.split('').every((sign, index) => sign === '?' || sign === id[at + index]);
  if (!fits(first, 0)) return false;
  const last = parts.pop();
  let at = first.length;
  if (last === undefined) return at === id.length;
  for (const part of parts) {
    while (at <= id.length && !fits(part, at)) at += 1;
    at += part.length;
  }
  return at + last.length <= id.length && fits(last, id.length - last.length);
};
