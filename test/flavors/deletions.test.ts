import { describe, expect, it } from 'vitest';
import { allScripts } from './scripts.js';

/** The names by which scripts know the folders that hold a cluster's data. */
const DATA =
  /\$\{?(?:DataDir|Data|data|Folder|OnVolume|Kept|Home|Root|EtcdData|Pki)\b|\/var\/lib\/|\/etc\/kubernetes/;

/**
 * The only exception, with its conditions: half a copy that InnoDB cannot open, while another Galera member answers. To move it aside
 * would fill the volume with each interrupted transfer.
 */
const HALF_COPY =
  /elif is_half_copied && others_answer && ! open_innodb >\/dev\/null; then\s+say 'deletes half a copy'\s+find "\$Data" -mindepth 1 -delete/;

/** Commands that delete a folder of data with everything in it. */
const deletionsIn = (script: string): readonly string[] =>
  [...script.replace(/^ *#.*/gm, '').matchAll(/\brm +(?:-\w+ +)*-\w*[rR][^;&|\n]*|\bfind [^;&|\n]*-delete/g)]
    .map(([command]) => command.trim())
    .filter((command) => DATA.test(command));

describe("a node's script", () => {
  it("never deletes a cluster's data folder: it moves the folder aside", () => {
    const found = allScripts().flatMap(({ title, text }) =>
      deletionsIn(text.replace(HALF_COPY, '')).map((it) => `${title}: ${it}`),
    );
    expect(found).toEqual([]);
  });

  it('would fail this check if it deleted the data folder', () => {
    const script = 'rm -f "$Data/pid"; rm -rf "$scratch" && rm -f -r "$DataDir/member"';
    expect(deletionsIn(script)).toEqual(['rm -f -r "$DataDir/member"']);
  });
});
