import { CommandFailure, usageError } from '../failure.js';
import { NoAnswerError } from './target.js';
import { untrustedCertificateAdvice } from './untrusted-certificate.js';

/** Runs calls to AWS. An AWS error becomes a failure under its own name, and a missing response becomes a `NoAnswerError`. */
export async function callAwsAndTranslateErrors<T>(ask: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof Error) || error instanceof CommandFailure) throw error;
    if (signal?.aborted) throw new NoAnswerError('interrupted', true, { cause: error });
    if ('$fault' in error || error.name === 'CredentialsProviderError') {
      throw new CommandFailure(error.name, `AWS says ${error.name}: ${error.message}`, { cause: error });
    }
    if (error.message === 'Region is missing') {
      throw usageError('no AWS region; give --region, or set AWS_REGION');
    }
    const untrusted = untrustedCertificateAdvice(error);
    if (untrusted !== undefined) throw new NoAnswerError(untrusted, false, { cause: error });
    throw new NoAnswerError(
      `no answer from AWS (${error.message}); the request may have taken effect`,
      true,
      {
        cause: error,
      },
    );
  }
}
