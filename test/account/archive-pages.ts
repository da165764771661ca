import { setTimeout as sleep } from 'node:timers/promises';
import { documentScript } from '../../lib/flavors/script/document-script.js';
import type { Belief } from './judge.js';
import { type Life, membersOf } from './life.js';
import { documentOf } from './names.js';
import type { Plane } from './plane.js';
import { onlineNode } from './questions.js';
import { runScript } from './run-script.js';

const LISTED = 'lists a second page';

/** Returns a script for a member of PostgreSQL that prints how many pages of its archive it has listed. Systems Manager starts `sh`. */
export const archivePagesScript = (): string =>
  `bash <<'END_OF_SCRIPT'\n${documentScript(import.meta.url, './archive-pages.sh')()}\nEND_OF_SCRIPT`;

/** Returns the answer for the output of that script. A refused page ends the listing with curl's error. */
export const archivePagesAnswer = ({ stdout, stderr }: { stdout: string; stderr: string }): string =>
  Number(stdout) >= 2 && stderr.trim() === '' ? LISTED : 'not listed';

/** Lets a member follow S3's continuation tokens, which a young archive is too small to need. */
export async function countArchivePages(
  { clients, stack, signal, trail }: Life,
  plane: Plane,
): Promise<string> {
  await plane.holdfast(...'group wait postgres --for cluster.backed-up --since 2h --timeout 20m'.split(' '));
  const node = await onlineNode(clients.ssm, await membersOf(plane, 'postgres'));
  if (node === undefined) return 'no member is online';
  const wait = (ms: number) => sleep(ms, undefined, { signal });
  const { answer } = await runScript(clients.ssm, documentOf(stack), node, archivePagesScript(), wait);
  trail.answers['archivePages: result'] = JSON.stringify(answer);
  return answer.kind === 'done' ? archivePagesAnswer(answer.output) : 'not listed';
}

export const ARCHIVE_PAGES_BELIEF: Belief = {
  name: 'pages of the archive',
  says: "S3 accepts the signature of a member's listing that has a continuation token",
  source: "our own tests on Debian 13, against a model of S3's signatures",
  observed: "the proof's listing on a member of PostgreSQL, with `max-keys=1`; the report has its output",
  expected: { is: LISTED },
  seen: ({ answers }) => answers.archivePages,
};
