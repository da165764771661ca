import { describe, expect, it } from 'vitest';
import type { GroupView } from '../../lib/app/api-types.js';
import { type Given, run } from './world.js';

const instance = (ID: string, more = {}) => ({ ID, State: 'running', Health: 'healthy', ...more });

const group = (...Instances: readonly object[]) => ({ ID: 'managers', Instances }) as unknown as GroupView;

const opened = async (line: string, view: GroupView, more: Given = {}) => {
  const sessions: unknown[] = [];
  const tasks: unknown[] = [];
  const ran = await run(line, {
    answers: { 'Group.DescribeGroup': () => view },
    types: [],
    openSession: async (instance, where, task) => {
      sessions.push([instance, where]);
      tasks.push(task);
      return task.kind === 'command' ? 42 : 0;
    },
    ...more,
  });
  return { ...ran, sessions, tasks };
};

describe('holdfast shell', () => {
  it("opens a session on the leader, in the stack's account", async () => {
    const view = group(instance('i-1'), instance('i-2', { Leader: true }));
    const { sessions } = await opened('shell managers --stack Swarm --region eu-west-1 --profile ops', view);
    expect(sessions).toEqual([['i-2', { profile: 'ops', region: 'eu-west-1' }]]);
  });

  it('picks a healthy instance when there is no leader, or the named instance', async () => {
    const view = group(instance('i-1', { Health: 'unhealthy' }), instance('i-2'));
    expect((await opened('shell managers --stack Swarm', view)).sessions).toEqual([['i-2', {}]]);
    expect((await opened('shell managers i-1 --stack Swarm', view)).sessions).toEqual([['i-1', {}]]);
  });

  it('enters a real node of the local cloud by its process id', async () => {
    const view = group(instance('i-1'));
    const answers = { 'Group.DescribeGroup': () => view, 'Cloud.Node': () => ({ Pid: 4711 }) };
    expect((await opened('shell managers', view, { answers })).sessions).toEqual([['i-1', { pid: 4711 }]]);
  });

  it.each([
    ['-- ls', 'i-1', { kind: 'command', command: ['ls'] }, 42],
    [
      'i-2 -- ls --json --help -- --port',
      'i-2',
      { kind: 'command', command: ['ls', '--json', '--help', '--', '--port'] },
      42,
    ],
    ['--port 5432', 'i-1', { kind: 'port', port: 5432, localPort: 5432 }, 0],
    ['i-2 --port 80:8080', 'i-2', { kind: 'port', port: 80, localPort: 8080 }, 0],
  ])('takes "%s" without a terminal', async (words, chosen, task, exitCode) => {
    const view = group(instance('i-1'), instance('i-2'));
    const ran = await opened(`--stack Swarm shell managers ${words}`, view, { types: undefined });
    expect(ran).toMatchObject({ sessions: [[chosen, {}]], tasks: [task], exitCode, out: '' });
  });

  it.each([
    ['shell managers i-1 uptime', 'put -- before a command', 2],
    ['shell -- managers', 'name the group before --', 2],
    ['shell managers --', 'no command follows --', 2],
    ['shell managers --port 80 -- ls', 'leave out --port or the command', 2],
    ['shell managers --port 80:http', '"http" is not a port', 2],
    ['shell managers --port 80:db:80', 'give PORT or PORT:LOCAL', 2],
    [
      'shell managers i-9 --stack Swarm',
      '"i-9" is not a running instance of group "managers"; running: i-1',
      1,
    ],
    ['shell managers --stack Swarm --json', 'leave out --json', 2],
  ])('refuses "%s" and says why', async (line, says, code) => {
    const ran = await opened(line, group(instance('i-1')));
    expect(`${ran.out}${ran.err}`).toContain(says);
    expect(ran.exitCode).toBe(code);
    expect(ran.sessions).toEqual([]);
  });
});
