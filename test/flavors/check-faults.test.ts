/** The judges recognize a failed check by its error text, so these tests give them the output of the real scripts. */

import { describe, expect, it } from 'vitest';
import { viewOf as kubernetesView } from '../../lib/flavors/kubernetes/judge.js';
import { viewOf as swarmView } from '../../lib/flavors/swarm/judge.js';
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
  ])('may serve if a manager cannot read its %s, unless most engines are down', (_, fault) => {
    const [blind, dead] = [look(RUNS, fault), look('pgrep() { return 1; }', fault)];
    expect(swarmView(answers(blind, blind, dead))).toHaveProperty('mayServe', true);
    expect(swarmView(answers(blind, dead))).toHaveProperty('mayServe', true);
    expect(swarmView(answers(dead, dead, dead))).not.toHaveProperty('mayServe');
    expect(swarmView(answers(blind, dead, dead))).not.toHaveProperty('mayServe');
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
