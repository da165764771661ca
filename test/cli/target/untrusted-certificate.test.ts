import { expect, it } from 'vitest';
import { verdictOnError } from '../../../lib/cli/doctor/finding.js';
import { callAwsAndTranslateErrors } from '../../../lib/cli/target/on-aws.js';

const failing = (code: string) => Object.assign(new Error('no connection'), { code });

it.each(['DEPTH_ZERO_SELF_SIGNED_CERT', 'SELF_SIGNED_CERT_IN_CHAIN', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'])(
  'names NODE_EXTRA_CA_CERTS for %s, and says that nothing was sent',
  async (code) => {
    const message = expect.stringMatching(/nothing was sent.*NODE_EXTRA_CA_CERTS/);
    await expect(callAwsAndTranslateErrors(() => Promise.reject(failing(code)))).rejects.toMatchObject({
      sent: false,
      message,
    });
    expect(verdictOnError(failing(code))).toMatchObject({ message });
  },
);

it('still warns that a request may have taken effect when its connection breaks', async () => {
  await expect(callAwsAndTranslateErrors(() => Promise.reject(failing('ECONNRESET')))).rejects.toMatchObject({
    sent: true,
  });
});
