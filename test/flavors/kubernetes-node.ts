import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeDocuments } from '../../lib/flavors/index.js';
import { ssmDocumentContent } from '../../lib/flavors/node/documents.js';
import type { NodeOutput } from '../../lib/ports/flavor.js';

export const hasKubectl = spawnSync('kubectl', ['version', '--client']).status === 0;

const Path = '/holdfast/us/shop';

/**
 * etcdctl of etcd v3.5, by its plain output (etcd.io/docs/v3.5/op-guide/runtime-configuration and
 * .../tutorials/how-to-check-cluster-status): `member list` gives id, status, name, peer and client URLs, learner;
 * `endpoint status` gives endpoint, id, version, size, leader, learner, term, indexes, errors.
 */
const ETCDCTL = `
case " $* " in
  *' member list '*) cat "$Etcd/members" ;;
  *' member remove '*)
    echo "remove \${!#}" >>"$Etcd/calls"
    [ ! -e "$Etcd/refuses" ] || exit 1
    if [ -e "$Etcd/timeout" ]; then sed -i -f "$Etcd/timeout" "$Etcd/status"; rm "$Etcd/timeout"; exit 1; fi
    sed -i "/^\${!#}, /d" "$Etcd/members" "$Etcd/status" ;;
  *' move-leader '*) echo "move-leader \${!#}" >>"$Etcd/calls" ;;
  *' endpoint status '*) cut -d '|' -f 2 "$Etcd/status" | while read -r line; do case "$*" in *"\${line%%, *}"* | *127.0.0.1*) echo "$line" ;; esac; done ;;
esac`;

const FAKES: Readonly<Record<string, string>> = {
  // The container of an etcd that has crashed is listed before the one that runs.
  ctr: `case " $* " in
  *' task ls '*) printf 'TASK PID STATUS\\n0dead0 0 STOPPED\\n4f5e1c 812 RUNNING\\n' ;;
  *' container ls '*) printf '0dead0\\n4f5e1c\\n' ;;
  *' 4f5e1c etcdctl '*) ${ETCDCTL} ;;
  *) exit 1 ;;
esac`,
  // No background process outlives a test.
  flock: 'exit 1',
  // The real one, but for where the API server is.
  kubectl: `args=(); while [ $# -gt 0 ]; do case $1 in --kubeconfig | --server) shift 2 ;; *) args+=("$1"); shift ;; esac; done
exec "$Kubectl" --server "$Api" "\${args[@]}"`,
  curl: `case "$*" in
  *X-Amz-Target*) cat >/dev/null; case "$*" in *GetParameter*) printf '{"__type":"ParameterNotFound"}\\n400' ;; *) printf '{}\\n200' ;; esac ;;
  */api/token*) echo token ;;
  */instance-id*) echo i-0a ;;
  */local-ipv4*) echo 10.0.1.10 ;;
  */security-credentials/) echo role ;;
  *) echo '{"AccessKeyId":"a","SecretAccessKey":"b","Token":"c"}' ;;
esac`,
};

/** A node of the control plane whose tools are the real kubectl and stand-ins. */
export class KubernetesNode {
  readonly #home = mkdtempSync(join(tmpdir(), 'holdfast-kubernetes-'));
  readonly #etcd = join(this.#home, 'etcd');
  readonly #api: string;

  /** `joined`: into which cluster's path. */
  constructor(api: string, { joined = Path }: { joined?: string } = {}) {
    this.#api = api;
    for (const folder of ['bin', 'etcd', 'lib', 'etc']) mkdirSync(join(this.#home, folder));
    for (const [name, body] of Object.entries(FAKES)) {
      writeFileSync(join(this.#home, 'bin', name), `#!/bin/bash\n${body}\n`);
      chmodSync(join(this.#home, 'bin', name), 0o755);
    }
    writeFileSync(join(this.#home, 'etc', 'admin.conf'), '');
    if (joined !== '') writeFileSync(join(this.#home, 'lib', 'kubernetes'), `${joined}\n`);
  }

  /** What etcdctl says from now on. */
  etcd(members: readonly string[], status: readonly string[]): void {
    writeFileSync(join(this.#etcd, 'members'), members.map((line) => `${line}\n`).join(''));
    const byId = status.map((line) => `${line.split(', ')[1]}, |${line}\n`);
    writeFileSync(join(this.#etcd, 'status'), byId.join(''));
  }

  /** The next `member remove` times out and removes nothing. `silent`: the ID of a member that stops answering then. */
  failRemoval(silent?: string): void {
    writeFileSync(join(this.#etcd, 'timeout'), silent === undefined ? '' : `/^${silent}, /d\n`);
  }

  /** Every `member remove` fails. */
  refuseRemovals(): void {
    writeFileSync(join(this.#etcd, 'refuses'), '');
  }

  /** Its `kubeadm join` has failed after its etcd had got the cluster's data. */
  failJoin(): void {
    writeFileSync(join(this.#home, 'lib', 'kubernetes-failed'), '');
    mkdirSync(join(this.#etcd, 'member'));
  }

  /** Writes a real certificate that lasts this long under /etc/kubernetes, as PEM or inside a kubeconfig. @returns its end. */
  certify(file: string, days: number): number {
    const request = `req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=test -days ${days}`;
    const pem = execFileSync('openssl', request.split(' '), { stdio: 'pipe' });
    const config = `users:\n- name: test\n  user:\n    client-certificate-data: ${pem.toString('base64')}\n`;
    mkdirSync(join(this.#home, 'etc/pki/etcd'), { recursive: true });
    writeFileSync(join(this.#home, 'etc', file), file.endsWith('.crt') ? pem : config);
    return Date.parse(new X509Certificate(pem).validTo);
  }

  /** What etcd was told to change. */
  etcdCalls(): readonly string[] {
    const calls = join(this.#etcd, 'calls');
    return existsSync(calls) ? readFileSync(calls, 'utf8').trimEnd().split('\n') : [];
  }

  run(document: string, parameters: Readonly<Record<string, string>> = {}): Promise<NodeOutput> {
    const found = nodeDocuments.find(({ name }) => name === document);
    if (found === undefined) throw new Error(`no document "${document}"`);
    const values: Readonly<Record<string, string>> = { Path, ...parameters };
    const script = ssmDocumentContent(found)
      .mainSteps.flatMap(({ inputs }) => inputs.runCommand)
      .join('\n')
      .replace(/\{\{ (\w+) \}\}/g, (_, name: string) => values[name] ?? '')
      .replaceAll('/var/lib/holdfast', join(this.#home, 'lib'))
      .replaceAll('/run/holdfast', join(this.#home, 'run'))
      .replaceAll('/var/lib/etcd', this.#etcd)
      .replaceAll('/etc/kubernetes', join(this.#home, 'etc'));
    // A pause takes no time here, and counts as 15 s towards the script's deadlines.
    return this.#bash(`sleep() { SECONDS=$((SECONDS + 15)); }\n${script}`);
  }

  remove(): void {
    rmSync(this.#home, { recursive: true, force: true });
  }

  #bash(script: string): Promise<NodeOutput> {
    const real = spawnSync('bash', ['-c', 'command -v kubectl'], { encoding: 'utf8' }).stdout.trim();
    const env = {
      PATH: `${join(this.#home, 'bin')}:${process.env.PATH ?? ''}`,
      HOME: this.#home,
      Etcd: this.#etcd,
      Kubectl: real,
      Api: this.#api,
    };
    return new Promise((done) => {
      const bash = spawn('bash', ['-s'], { env });
      let stdout = '';
      let stderr = '';
      bash.stdout.on('data', (text: Buffer) => {
        stdout += text.toString();
      });
      bash.stderr.on('data', (text: Buffer) => {
        stderr += text.toString();
      });
      bash.on('close', (code) => done({ exitCode: code ?? 1, stdout, stderr }));
      bash.stdin.end(script);
    });
  }
}
