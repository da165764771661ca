const KEY = 'holdfastCall';
const MAX_CAUSE_DEPTH = 5;

/** Marks an error with the IAM action of the call that has thrown it. */
export const tagErrorWithIamAction = (error: Error, action: string): void =>
  void Reflect.defineProperty(error, KEY, { value: action, configurable: true });

/** The IAM action of the call that has thrown this error or one of its causes, as a field to spread. */
export const failedIamActionField = (error: unknown, depth = 0): { readonly call?: string } => {
  if (!(error instanceof Error) || depth > MAX_CAUSE_DEPTH) return {};
  return KEY in error ? { call: String(error[KEY]) } : failedIamActionField(error.cause, depth + 1);
};
