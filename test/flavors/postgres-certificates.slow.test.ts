import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { expiringCertificatesIn } from '../../lib/app/health/ending-certificates.js';
import { instanceId } from '../../lib/core/base/ids.js';
import { clusterCheckDocument } from '../../lib/flavors/cluster/documents.js';
import { testFolder } from '../support/test-folder.js';

/** A member of `postgres` in a folder, whose certificates are all valid for months. */
function aMember() {
  const root = testFolder();
  const folder = `${root}/etc/patroni`;
  for (const path of [folder, `${root}/usr/local/bin`]) mkdirSync(path, { recursive: true });
  writeFileSync(`${root}/usr/local/bin/patroni-secrets`, '');
  /** @returns the certificate's end. */
  const issue = (file: string, days: number, ca?: string) => {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', '-'];
    const args = [
      'req',
      '-x509',
      ...key,
      '-days',
      `${days}`,
      '-subj',
      `/CN=${file}`,
      ...(ca ? ['-CA', ca] : []),
    ];
    const pem = execFileSync('openssl', args, { cwd: folder, stdio: 'pipe' });
    writeFileSync(`${folder}/${file}`, pem);
    return Date.parse(new X509Certificate(pem).validTo);
  };
  const trust = (...files: readonly string[]) =>
    writeFileSync(
      `${folder}/ca.crt`,
      files.map((file) => new X509Certificate(readFileSync(`${folder}/${file}`)).toString()).join(''),
    );
  const reported = () => {
    const script = clusterCheckDocument.script.replace(/\/(?:etc|run|usr\/local|var\/lib)\//g, `${root}$&`);
    const input = `curl() { return 7; }\n${script}`;
    const { stdout, stderr } = spawnSync('bash', ['-s'], { input, cwd: root, encoding: 'utf8' });
    expect(stdout).toMatch(/^stage .*end 3\n$/s);
    const byInstance = new Map([[instanceId('i-1'), { exitCode: 0, stdout, stderr }]]);
    return Object.fromEntries(
      expiringCertificatesIn({ kind: 'output', byInstance }).map((it) => [it.name, it.endsAt]),
    );
  };
  issue('ca.pem', 1_000);
  trust('ca.pem');
  issue('member.pem', 90, 'ca.pem');
  issue('etcd-client.crt', 90);
  return { root, issue, trust, reported };
}

it.each(['member.pem', 'etcd-client.crt'])('reports %s within 14 days of its end', (file) => {
  const { issue, reported } = aMember();
  issue(file, 15, 'ca.pem');
  expect(reported()).toEqual({});
  const end = issue(file, 13, 'ca.pem');
  expect(reported()).toEqual({ [`patroni/${file}`]: end });
});

it("reports the CA of the member's certificate, and no other, through a rotation", () => {
  const { issue, trust, reported } = aMember();
  issue('oldest.pem', 1);
  const old = { 'patroni/ca.crt': issue('old.pem', 13) };
  issue('member.pem', 90, 'old.pem');
  for (const files of [['old.pem'], ['oldest.pem', 'old.pem', 'ca.pem'], ['ca.pem', 'old.pem']]) {
    trust(...files);
    expect(reported()).toEqual(old);
  }
  const end = issue('member.pem', 5, 'old.pem');
  expect(reported()).toEqual({ ...old, 'patroni/member.pem': end });
  trust('old.pem', 'ca.pem');
  issue('member.pem', 90, 'ca.pem');
  expect(reported()).toEqual({});
});

it('reports nothing before the first certificates, or where the user runs Patroni', () => {
  const [booting, own] = [aMember(), aMember()];
  rmSync(`${booting.root}/etc/patroni`, { recursive: true });
  own.issue('member.pem', 1, 'ca.pem');
  rmSync(`${own.root}/usr/local/bin/patroni-secrets`);
  expect([booting.reported(), own.reported()]).toEqual([{}, {}]);
});
