import type { ApiMethod, ApiParams, SpecDocument } from '../../lib/app/api-types.js';
import { signatureNamespace } from '../../lib/config/signing/document-signers.js';
import { type LocalPlane, startLocalPlane } from './local-plane.js';
import { type SshOwner, sshOwner } from './ssh-keys.js';
import { testFolder } from './test-folder.js';

const folder = testFolder();

/** Two whose signatures count, and a stranger. */
export const [ada, bob, eve] = ['ada', 'bob', 'eve'].map((name) => sshOwner(folder, name)) as [
  SshOwner,
  SshOwner,
  SshOwner,
];

/** The control plane as others have it, which takes documents that `ada` and `bob` have signed. */
export const startSignedPlane = (): Promise<LocalPlane> =>
  startLocalPlane({
    strict: false,
    signers: { threshold: 2, keys: [ada.line, bob.line] },
    teams: { web: { groups: ['web-*'], clusters: [], profiles: ['web'] } },
  });

export const textOf = (...specs: readonly SpecDocument[]): string =>
  JSON.stringify({ groups: Object.fromEntries(specs.map(({ ID, Properties }) => [ID, { Properties }])) });

/** A document as people have signed it now. */
export const signedNow = (
  { clock }: Pick<LocalPlane, 'clock'>,
  specs: readonly SpecDocument[],
  by: readonly SshOwner[] = [ada, bob],
  name = 'holdfast',
) => {
  const [Document, namespace] = [textOf(...specs), signatureNamespace([name], clock.now())];
  return { Document, Signatures: by.map((owner) => owner.sign(Document, namespace)) };
};

/** What the API answers, or the message of its error. */
export const answerOf = async <M extends ApiMethod>(
  plane: LocalPlane,
  method: M,
  params: ApiParams<M>,
): Promise<unknown> => plane.api(method, params).catch((error: Error) => error.message);
