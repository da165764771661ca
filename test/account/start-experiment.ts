import { randomUUID } from 'node:crypto';
import { signedPost } from './signed-post.js';

/** Starts an experiment of AWS Fault Injection Service (API Reference, StartExperiment). */
export async function startExperiment(experimentTemplateId: string, env: NodeJS.ProcessEnv): Promise<void> {
  await signedPost(
    {
      operation: 'StartExperiment',
      signingName: 'fis',
      path: '/experiments',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ clientToken: randomUUID(), experimentTemplateId }),
    },
    env,
  );
}
