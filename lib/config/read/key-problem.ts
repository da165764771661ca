/** The error for a key that no document may contain. */
export const forbiddenKeyError = (key: string): string | undefined => {
  if (key === '__proto__') return 'the key "__proto__" is not allowed';
  return key === '<<' ? 'merge keys are for YAML, without quotes; write the keys out' : undefined;
};
