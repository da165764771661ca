import type { CommandArguments, CommandContext, RunLocalCloud } from '../command.js';
import { readFileArgument } from '../documents.js';
import { usageError } from '../failure.js';

type SignersGiven = Parameters<RunLocalCloud>[0]['signers'];

/** The signers for the local control plane, if any. */
export async function readSignersOption(
  context: CommandContext,
  given: CommandArguments,
): Promise<SignersGiven> {
  const files = given.texts('signer');
  if (files.length === 0) return undefined;
  const keys = await Promise.all(
    files.map(async (file) => (await readFileArgument(context, file)).text.trim()),
  );
  const signers = { threshold: Number(given.text('signatures')), keys };
  // The import is lazy, because most commands handle no keys.
  const { signersMistakes } = await import('../../config/signing/document-signers.js');
  const [mistake] = signersMistakes(signers);
  if (mistake === undefined) return signers;
  const place = /^keys\.(\d+): /.exec(mistake);
  throw usageError(
    place ? `${files[Number(place[1])]}: ${mistake.slice(place[0].length)}` : `--signatures: ${mistake}`,
  );
}
