/** The judges recognize a failed check by its error text, so these tests give them the output of the real scripts. */

import { describe, expect, it } from 'vitest';
import { kubernetesClusterView as kubernetesView } from '../../lib/flavors/kubernetes/judge.js';
import { galeraClusterView as galeraView } from '../../lib/flavors/mysql/judge.js';
import { swarmClusterView as swarmView } from '../../lib/flavors/swarm/judge.js';
import type { NodeOutput } from '../../lib/ports/flavor.js';
import { answers } from './kubernetes-answers.js';
import { flavorScript, runFunctions } from './run-functions.js';

/** Every request fails, unless a later function replaces its caller. */
const OFFLINE = 'curl() { return 7; }; report_disk() { :; }; report_expiry() { :; }; server_error() { :; }';
const METADATA = 'metadata_token() { echo token; }; metadata() { echo value; }';

const run = (...parts: readonly string[]): NodeOutput => {
  const { status, stdout, stderr } = runFunctions(OFFLINE, ...parts);
  expect(status, stderr).toBe(66);
  return { exitCode: 66, stdout, stderr };
};

describe('a swarm without a list', () => {
  const look = (...standIns: readonly string[]) =>
    run(flavorScript('swarm/speak.sh'), ...standIns, flavorScript('swarm/look.sh'));
  const RUNS = 'pgrep() { :; }';
  const NO_PARAMETERS = `${METADATA}; ssm() { return 1; }`;

  it.each([
    ['metadata', ''],
    ['parameters', NO_PARAMETERS],
    ['list of nodes', 'speak() { :; }; engine() { return 1; }'],
  ])('may serve if a manager cannot read its %s, unless most engines are down', (_, fault) => {
    const [blind, dead] = [look(RUNS, fault), look('pgrep() { return 1; }', fault)];
    expect(swarmView(answers(blind, blind, dead))).toHaveProperty('mayServe', true);
    expect(swarmView(answers(blind, dead))).toHaveProperty('mayServe', true);
    expect(swarmView(answers(dead, dead, dead))).not.toHaveProperty('mayServe');
    expect(swarmView(answers(blind, dead, dead))).not.toHaveProperty('mayServe');
  });
});

describe('a Galera cluster without a list', () => {
  const look = (sqlExit: number, pgrep: string) =>
    run(
      'tell_ends() { :; }; lookup() { :; }; lack() { return 1; }; timeout() { :; }',
      'Data=. Waits=waits Config=config WasSynced=synced; echo 7 >synced; echo "uuid: 1" >grastate.dat',
      `sql() { return ${sqlExit}; }; pgrep() { ${pgrep}; }`,
      flavorScript('mysql/look.sh'),
    );
  const RUNS = '[ "$1" = -x ] && echo 7';
  const viewOf = (...outputs: readonly NodeOutput[]) => galeraView(answers(...outputs), 3);

  it('may serve if the check cannot log in to at least half of the nodes', () => {
    const [blind, dead] = [look(1, RUNS), look(1, 'return 1')];
    expect(viewOf(dead, blind, blind)).toMatchObject({
      mayServe: true,
      reason: expect.stringMatching(/runs/),
    });
    expect(viewOf(blind, dead)).toHaveProperty('mayServe', true);
    expect(viewOf(blind, dead, dead)).not.toHaveProperty('mayServe');
  });

  it('is down if its servers hang', () => {
    const hung = look(124, RUNS);
    expect(hung.stderr).toContain('mariadbd runs');
    expect(viewOf(hung, hung, hung)).not.toHaveProperty('mayServe');
  });
});

describe('a Kubernetes control plane without a list', () => {
  const look = (...standIns: readonly string[]) =>
    run(
      flavorScript('kubernetes/node-of.sh'),
      flavorScript('kubernetes/speak.sh').replace('/etc/kubernetes/admin.conf', 'joined'),
      'Path=/shop Done=joined Failed=failed; echo "$Path" >joined; etcd() { return 1; }; kube() { return 1; }',
      ...standIns,
      flavorScript('kubernetes/look.sh'),
    );

  it('may serve if a node cannot read its metadata, unless most API servers are down', () => {
    const [blind, dead] = [look(), look(METADATA)];
    expect(kubernetesView(answers(blind, blind, dead))).toHaveProperty('mayServe', true);
    expect(kubernetesView(answers(blind, dead))).toHaveProperty('mayServe', true);
    expect(kubernetesView(answers(dead, dead, dead))).not.toHaveProperty('mayServe');
    expect(kubernetesView(answers(blind, dead, dead))).not.toHaveProperty('mayServe');
  });

  it('may serve if one API server has listed the nodes, and only etcdctl fails', () => {
    const [listing, dead] = [look(METADATA, 'kube() { echo node; }'), look(METADATA)];
    expect(kubernetesView(answers(listing, dead, dead))).toHaveProperty('mayServe', true);
  });
});
