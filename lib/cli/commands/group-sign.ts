import type { Command, CommandContext, SignText } from '../command.js';
import { documentPaths, RECURSIVE_FLAG } from '../document-paths.js';
import { createTotalTextSizeGuard, readDocumentText, readSignatureFile } from '../documents.js';
import { CommandFailure, usageError } from '../failure.js';
import { escapeToOneLine } from '../render/terminal-text.js';

export const groupSignCommand: Command = {
  name: 'sign',
  summary: 'sign a config document with your SSH key, beside the signatures of others',
  words: [
    { name: 'FILE', help: 'a config document or a folder of them; FILE.sig is written', several: true },
  ],
  flags: [
    { flags: '--key <file>', help: 'your key; default: the one in ~/.ssh or your agent that may sign' },
    {
      flags: '--for <name>',
      help: 'sign for the control plane of this name without contacting it; may be repeated',
      several: true,
    },
    RECURSIVE_FLAG,
  ],
  examples: [
    'holdfast group sign web.yaml',
    'holdfast group sign web.yaml --for Shop --for Shop/eu',
    'holdfast group sign web.yaml --key ~/.ssh/id_ed25519',
  ],
  run: async (context, given) => {
    const { signText, parseGroups } = context.world;
    if (given.words.includes('-')) throw usageError('signatures are stored beside a file: name one');
    if (signText === undefined) throw new CommandFailure('Missing', 'this build signs nothing');
    const { paths, hasFolder } = await documentPaths(context, given);
    const spend = createTotalTextSizeGuard();
    const documents = [];
    for (const file of paths) {
      const { text } = await readDocumentText(context, file);
      spend(text);
      if ('issues' in (await parseGroups(text, file)))
        throw usageError(`"${file}" has mistakes: holdfast group validate ${file} names them`);
      documents.push({ file, text });
    }
    const key = given.text('key');
    const signer = { ...(await resolveSigningTargets(context, given.texts('for'), key)), key, signText };
    const results = [];
    for (const document of documents) results.push(await signFile(context, document, signer));
    const [only] = results;
    if (only !== undefined && results.length === 1 && !hasFolder) return only;
    return {
      text: results.map(({ text }) => escapeToOneLine(text)).join('\n'),
      json: { files: results.map(({ json }) => json) },
    };
  },
};

type Signer = Awaited<ReturnType<typeof resolveSigningTargets>> & {
  readonly key: string | undefined;
  readonly signText: SignText;
};

async function signFile(
  context: CommandContext,
  { file, text }: { readonly file: string; readonly text: string },
  { planes, threshold, keys, key, signText }: Signer,
) {
  const { world, io } = context;
  // Loaded only here, as most commands sign nothing.
  const [{ signatureNamespace }, { signaturesMatchingText }] = await Promise.all([
    import('../../config/signing/document-signers.js'),
    import('../../config/signing/fitting-signatures.js'),
  ]);
  const [own] = signaturesMatchingText(
    text,
    await signText({
      text,
      namespace: signatureNamespace(planes, world.clock.now()),
      ...(key === undefined ? {} : { key }),
      fingerprints: keys.map((it) => it.Key),
    }),
  );
  if (own === undefined)
    throw new CommandFailure('NotSigned', `"${file}" changed while it was signed: sign again`);
  const before = signaturesMatchingText(text, (await readSignatureFile(context, file)) ?? '');
  const all = [...before.filter((other) => other.key !== own.key), own];
  await io.writeFile(`${file}.sig`, all.map(({ armored }) => `${armored}\n`).join(''));
  const count = new Set(all.map((it) => it.key)).size;
  const nameOf = (fingerprint: string) => keys.find((it) => it.Key === fingerprint)?.Name ?? fingerprint;
  const missing = threshold - all.filter((it) => keys.some(({ Key }) => Key === it.key)).length;
  const next = missing > 0 ? `it needs ${missing} more` : `next: holdfast group commit ${file}`;
  return {
    text: `Signed ${file} for ${planes.join(', ')} as ${nameOf(own.key)}; ${file}.sig has ${count} ${count === 1 ? 'signature' : 'signatures'}, ${next}`,
    json: { file, for: planes, key: own.key, signatures: count },
  };
}

/** The control planes to sign for, and their signers. With `--for` and `--key`, no control plane is contacted. */
const resolveSigningTargets = async (
  context: CommandContext,
  names: readonly string[],
  key: string | undefined,
) => {
  if (names.length > 0 && key !== undefined) return { planes: names, threshold: 0, keys: [] };
  const { ControlPlane, Threshold, Keys } = await (await context.target()).call('Group.Signers', {});
  if (Keys.length === 0 && names.length === 0)
    throw new CommandFailure(
      'Refused',
      `control plane ${ControlPlane} asks for no signatures: commit the file as it is`,
    );
  return { planes: names.length > 0 ? names : [ControlPlane], threshold: Threshold, keys: Keys };
};
