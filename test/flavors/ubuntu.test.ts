import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

/** Ubuntu 26.04 has uutils, whose `install` fails for a pipe if the target exists (uutils/coreutils, issue 12407). */
it('no node script installs a file from a pipe', () => {
  const files = readdirSync('lib/flavors', { recursive: true, encoding: 'utf8' }).filter((it) =>
    it.endsWith('.sh'),
  );
  expect(
    files.filter((it) => /\binstall .*(\/dev\/stdin|<\()/.test(readFileSync(`lib/flavors/${it}`, 'utf8'))),
  ).toEqual([]);
});

it('ZooKeeper gets a renewed certificate, in a private file', () => {
  const run = `Tls=. Owner=$(id -un); encryption() { true; }; echo key >own.key
    for text in first renewed; do echo $text >own.crt; serve_own; done; cat served.pem; stat -c %a served.pem`;
  expect(runFunctions(flavorScript('zookeeper/encrypt.sh'), run).stdout).toBe('key\nrenewed\n600');
});

it("MariaDB's AppArmor profile is extended once and reloaded, if the package has one", () => {
  const [extend = ''] = /^extend_profile\(\).*?^}/ms.exec(flavorScript('mysql/boot.sh')) ?? [];
  const run = `aa-enabled() { true; }; apparmor_parser() { echo "$@"; }; extend_profile; ls
    touch mariadbd; mkdir local; printf '# mine' >local/mariadbd; extend_profile; extend_profile; grep . local/mariadbd`;
  const { stdout } = runFunctions(
    flavorScript('node/certificates.sh'),
    extend.replaceAll('/etc/apparmor.d', '.'),
    run,
  );
  expect(stdout.split('\n')).toEqual([
    '-r ./mariadbd',
    '-r ./mariadbd',
    '# mine',
    '/var/lib/holdfast/tls/* r,',
    '/var/lib/holdfast-restoring/{,**} rwk,',
  ]);
});
