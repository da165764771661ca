/**
 * The result of an optional read; `undefined` when AWS answers with an error, usually for a missing permission.
 * The caller must tell the user what stayed unknown.
 */
export async function readOrUndefinedOnAwsError<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof Error && isAnswer(error)) return undefined;
    throw error;
  }
}

/** Whether an error is an answer from AWS. Network errors have neither property. */
const isAnswer = (error: Error): boolean => '$fault' in error || '$response' in error;
