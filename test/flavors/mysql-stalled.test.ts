import { describe, expect, it } from 'vitest';
import { instanceId } from '../../lib/core/base/ids.js';
import { galeraClusterView, judgeGaleraMembers } from '../../lib/flavors/mysql/judge.js';
import type { NodeOutput } from '../../lib/ports/flavor.js';

const SUSPECT = { id: instanceId('i-0'), privateIp: '10.0.0.0' };
const failing = (stderr: string): NodeOutput => ({ exitCode: 66, stdout: '', stderr });
const HANGS = failing('holdfast: stalled\nholdfast: mariadbd runs, but does not answer within 5 s\n');

const peer = ({
  state = 'Synced',
  stderr = 'holdfast: silent 10.0.0.0\n',
  sees = [0, 1, 2],
} = {}): NodeOutput => {
  const head = [`cluster ${'a'.repeat(36)}`, 'status Primary', `state ${state}`, 'ready ON'];
  const lines = [...head, ...sees.map((n) => `member - 10.0.0.${n}`)];
  return { exitCode: 0, stdout: `${lines.join('\n')}\nend ${lines.length}\n`, stderr };
};

type Outputs = readonly (NodeOutput | undefined)[];
const answerOf = (outputs: Outputs) => ({
  kind: 'output' as const,
  byInstance: new Map(outputs.flatMap((one, n) => (one ? [[instanceId(`i-${n}`), one] as const] : []))),
});
const reportOf = (outputs: Outputs, declared = 3) =>
  judgeGaleraMembers([SUSPECT], answerOf(outputs), declared).get(SUSPECT.id);

describe('a Galera member that does not answer', () => {
  it('is stalled when its own check hangs and all others get no answer', () => {
    const outputs = [HANGS, peer(), peer()];
    expect(reportOf(outputs)?.health).toBe('unhealthy');
    expect(galeraClusterView(answerOf(outputs), 3)).toMatchObject({
      members: [false, true, true].map((reachable) => ({ reachable })),
    });
  });

  it.each<[string, Outputs, number]>([
    ['its own check was lost', [undefined, peer(), peer()], 3],
    [
      'it is starting or copying',
      [failing('holdfast: mariadbd runs, but does not answer yet'), peer(), peer()],
      3,
    ],
    ['one member gets an answer', [HANGS, peer(), peer({ stderr: '' })], 3],
    ['another member is a donor', [HANGS, peer(), peer({ state: 'Donor/Desynced' })], 3],
    ['a member was not heard', [HANGS, peer({ sees: [0, 1, 2, 3] }), peer({ sees: [0, 1, 2, 3] })], 3],
    ['the others are no majority', [HANGS, peer(), peer()], 5],
  ])('is unknown when %s', (_, outputs, declared) => {
    expect(reportOf(outputs, declared)?.health).toBe('unknown');
  });

  it("gives its server's reason once it has left the cluster", () => {
    const exited = failing('holdfast: mariadbd is not running: Out of disk space');
    expect(reportOf([exited, peer({ sees: [1, 2] })])?.reason).toBe(
      'not in the cluster, according to i-1; mariadbd is not running: Out of disk space',
    );
  });
});
