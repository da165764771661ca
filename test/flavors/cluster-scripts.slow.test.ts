import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { groupId, instanceId, logicalId, volumeId } from '../../lib/core/base/ids.js';
import { clusterFlavor } from '../../lib/flavors/cluster/index.js';
import { documentScriptText } from '../../lib/flavors/node/documents.js';
import type { NodeCommand } from '../../lib/ports/flavor.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { testFolder } from '../support/test-folder.js';

const [A, B, C] = ['10.0.1.10', '10.0.1.11', '10.0.1.12'] as const;
const allocation = { kind: 'logicalIds', logicalIds: [A, B, C].map(logicalId) } as const;
const context = { stack: 'us', group: groupId('store'), allocation };

/** Parameter Store is a folder. A member that would wait runs `$WAITING` instead. */
const STAND_INS = `
  curl() { echo 'curl 8.0'; }
  sync() { :; }
  df() { echo; echo '100% 1% 0 /data'; }
  retry() { [ "$2" != put_parameter ] || "\${@:2}"; }
  mountpoint() { :; }
  sleep() { eval "$WAITING"; }
  metadata() { if [ "$1" = instance-id ]; then echo "$ID"; else echo "$ADDRESS"; fi; }
  ssm() {
    field_of "$2" Name
    local file=$STORE/$(tr / _ <<<"$Field")
    if [ -n "$DENIED" ]; then echo AccessDenied; false
    elif [ "$1" = GetParameter ]; then cat "$file" || { echo ParameterNotFound; false; }
    elif [[ -e $file && $2 == *'"Overwrite":false'* ]]; then echo ParameterAlreadyExists; false
    else echo "$2" >"$file"; fi
  }`;

/** Machines in folders, which share their parameters and one volume for each address. */
const aSite = (hasVolumes: boolean) => {
  const site = testFolder();
  const STORE = `${site}/parameters`;
  mkdirSync(STORE);
  writeFileSync(`${site}/node.sh`, STAND_INS);
  let launched = 0;
  const launch = (
    ADDRESS: string,
    { waiting = 'exit', exitCode = 0, isStale = false, restored = '', more = '' } = {},
  ) => {
    const id = instanceId(`i-${++launched}`);
    const [root, DataDir] = [`${site}/${id}`, `${site}/${ADDRESS}`];
    for (const folder of ['run', 'var/log', 'var/lib/holdfast'])
      mkdirSync(`${root}/${folder}`, { recursive: true });
    if (hasVolumes) writeFileSync(`${root}/var/lib/holdfast/mounts`, `${DataDir}\n`);
    const bash = (script: string) => {
      expect(script).toContain('. /etc/holdfast/node.sh');
      const local = script
        .replace(/\/(?:run|var\/log|var\/lib|etc\/needrestart)\b/g, `${root}$&`)
        .replaceAll('/etc/holdfast', site);
      const env = { PATH: process.env.PATH, ID: id, ADDRESS, STORE, WAITING: waiting };
      const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', local], {
        cwd: root,
        env,
        encoding: 'utf8',
      });
      return { exitCode: status ?? -1, stdout, stderr };
    };
    const run = (task: { readonly command: NodeCommand } | undefined, values = {}) => {
      const document =
        clusterFlavor.documents.find(({ name }) => name === task?.command.document) ?? expect.fail();
      const all: Record<string, string> = { ...task?.command.parameters, ...values };
      return bash(documentScriptText(document).replace(/\{\{ (\w+) \}\}/g, (_, name) => all[name] ?? ''));
    };
    const check = (Members: string, values = {}, commands = {}) => {
      const probe = clusterFlavor.probe({ ...COMMANDS, Members, ...commands }, context, []);
      const byInstance = new Map([[id, run(probe.kind === 'each' ? probe : undefined, values)]]);
      return clusterFlavor
        .judge(COMMANDS, context, [{ id, privateIp: ADDRESS }], { kind: 'output', byInstance })
        .get(id);
    };
    const Init = `printf $HOLDFAST_FOUNDS >founds; printf $HOLDFAST_STALE >stale; echo $HOLDFAST_STACK_TAG $HOLDFAST_GROUP $HOLDFAST_RESTORED >told; touch $HOLDFAST_DATA_DIR/${id}; ${more}exit ${exitCode}`;
    const restoredVolume = restored === '' ? undefined : volumeId(restored);
    bash(clusterFlavor.prepare({ ...COMMANDS, Init, DataDir }, { ...context, restoredVolume, isStale }).init);
    const read = (file: string) =>
      existsSync(`${root}/${file}`) ? readFileSync(`${root}/${file}`, 'utf8') : undefined;
    return { id, run, check, read, DataDir, founds: read('founds') ?? 'waits' };
  };
  const destroy = () => {
    for (const name of readdirSync(STORE)) rmSync(`${STORE}/${name}`);
  };
  return { launch, destroy };
};

const ADMITTED = { waiting: 'touch "$Admitted"; WAITING=exit' };
const ghost = (name: string, address: string) => ({
  name,
  address,
  role: 'voter',
  votes: true,
  reachable: false,
  leader: false,
});
const leave = (Leave: string) =>
  clusterFlavor.drain({ ...COMMANDS, Leave }, context, { id: instanceId('i-1') }, false);

describe('the boot script of the flavor cluster', () => {
  it('has one founder, starts each founding address once, and later members only when admitted', () => {
    const { launch } = aSite(false);
    expect([A, B, C, A, B, C, '10.0.1.1'].map((address) => launch(address).founds).join(' ')).toBe(
      '1 0 0 waits waits waits waits',
    );
    expect(launch(A, ADMITTED).founds).toBe('0');
  });

  it('does not use an admission after an outage of Parameter Store', () => {
    const { launch } = aSite(false);
    launch(A);
    const waiting = `touch "$Admitted"; DENIED=1; WAITING='DENIED=; WAITING=exit'`;
    expect(launch(A, { waiting }).founds).toBe('waits');
  });

  it('starts a member with its data at once and founds nothing, also after its group was destroyed', () => {
    const { launch, destroy } = aSite(true);
    launch(A);
    expect(launch(A).founds).toBe('0');
    destroy();
    expect([launch(A).founds, launch(B).founds]).toEqual(['0', 'waits']);
  });

  it('founds a new cluster on restored data, until an Init has succeeded on that volume', () => {
    const { launch, destroy } = aSite(true);
    const [old] = [launch(A), launch(B)];
    const start = (restored: string, exitCode = 0) => {
      const { founds, read } = launch(A, { restored, exitCode });
      return `${founds} ${read('told')?.trim()}`;
    };
    destroy();
    expect([start('vol-1', 3), start('vol-1'), start('vol-1')]).toEqual([
      '1 us store 1',
      '1 us store 1',
      '0 us store 0',
    ]);
    expect([launch(B).founds, launch(C).founds]).toEqual(['waits', 'waits']);
    destroy();
    expect(start('vol-2')).toBe('1 us store 1');
    expect(readdirSync(old.DataDir)).toContain(old.id);
  });

  it('does not start restored data in a cluster that exists', () => {
    const { launch } = aSite(true);
    launch(A);
    expect(launch(A, { restored: 'vol-1' }).founds).toBe('waits');
  });

  it('reports a failed Init, and founds on its volume again after a destroy', () => {
    const { launch, destroy } = aSite(true);
    expect(launch(A, { exitCode: 3 }).check('true')?.reason).toContain('Init exited with 3');
    destroy();
    expect(launch(A).founds).toBe('1');
  });

  it.each(['Leave', 'Remove', 'Recover'])(
    'moves aside data that %s has made stale, once the member is admitted',
    (action) => {
      const { launch } = aSite(true);
      const [first, second] = [launch(A), launch(B)];
      const commands = { ...COMMANDS, Remove: 'true', Recover: 'true' };
      if (action === 'Leave') second.run(leave('true'));
      else if (action === 'Remove') first.run(clusterFlavor.tidy?.(commands, context, [ghost('b', B)]));
      else first.run(clusterFlavor.recover?.(commands, context, first));
      expect([launch(A).founds, launch(B).founds]).toEqual(['0', 'waits']);
      const { id, DataDir } = launch(B, ADMITTED);
      const files = readdirSync(DataDir, { recursive: true, encoding: 'utf8' }).filter((name) =>
        name.includes('i-'),
      );
      expect(files.sort()).toEqual([expect.stringMatching(`^.holdfast-old-\\w+/${second.id}$`), id]);
    },
  );
});

it.each([
  ['[28] No space left on device', true],
  ['HTTP request failed with 403', false],
])("the health check reports the disk after PostgreSQL's restore has logged %s: %s", (line, isFull) => {
  const member = aSite(true).launch(A, { exitCode: 1 });
  const root = `${member.DataDir}/../${member.id}`;
  writeFileSync(`${root}/run/holdfast-cluster.note`, 'failed cannot restore the archive: ERROR: [064]\n');
  writeFileSync(`${root}/var/log/holdfast-restore.log`, `${line}\n`);
  const probe = clusterFlavor.probe(COMMANDS, context, []);
  const { stdout, stderr } = member.run(probe.kind === 'each' ? probe : undefined);
  expect(/^holdfast: disk too-small .*\/data$/m.test(stderr)).toBe(isFull);
  expect(stdout).toMatch(
    isFull ? /cannot restore the archive: it ran out of space.*VolumeSize/ : /ERROR: .064/,
  );
});

describe('a member with old data', () => {
  const released = (word: string) => ({ isStale: true, waiting: `echo ${word} >"$Released"; WAITING=exit` });
  const probe = clusterFlavor.probe(COMMANDS, context, []);
  const look = probe.kind === 'each' ? probe : undefined;

  it('is held if it is stale, even when admitted, and names no cluster after a destroy', () => {
    const { launch, destroy } = aSite(true);
    const [first] = [launch(A), launch(B)];
    const held = launch(B, { ...ADMITTED, isStale: true });
    expect(held.run(look).stderr).toContain('holdfast: held\nholdfast: data stale\n');
    held.run(clusterFlavor.admit?.(COMMANDS, context, 'stale'));
    expect([held.founds, held.read('run/holdfast-cluster.released')]).toEqual(['waits', 'stale\n']);
    first.run(clusterFlavor.recover?.({ ...COMMANDS, Recover: 'true' }, context, first));
    destroy();
    expect([launch(B, { isStale: true }).founds, launch(A).founds]).toEqual(['waits', '0']);
  });

  it.each([
    ['stale', '1', 1],
    ['last', '0', 0],
    ['chosen', '0', 1],
  ])('starts when released as %s, with HOLDFAST_STALE=%s', (word, variable, reported) => {
    const { launch } = aSite(true);
    launch(A);
    const member = launch(A, released(word));
    expect(member.read('stale')).toBe(variable);
    expect(member.run(look).stdout).toContain(`stale ${reported}\n`);
  });

  it('keeps the data that it has left with for a recovery, also after a destroy', () => {
    const { launch, destroy } = aSite(true);
    const first = launch(A);
    first.run(leave('true'));
    destroy();
    expect(launch(A, released('last')).run(look).stdout).toContain('stage waiting old');
    const survivor = launch(A, released('chosen'));
    survivor.run(clusterFlavor.recover?.({ ...COMMANDS, Recover: 'true' }, context, survivor));
    expect([launch(A).founds, existsSync(`${first.DataDir}/${first.id}`)]).toEqual(['0', true]);
  });

  it('does not run Recover unless Init has succeeded', () => {
    const { launch } = aSite(true);
    launch(A);
    const held = launch(A, { isStale: true });
    const { stderr } = held.run(
      clusterFlavor.recover?.({ ...COMMANDS, Recover: 'touch ran' }, context, held),
    );
    expect([stderr, held.read('ran')]).toEqual([
      expect.stringContaining('Init has not succeeded'),
      undefined,
    ]);
  });
});

describe('the documents of the flavor cluster', () => {
  it.each([
    [
      'leader',
      `echo '{"Quorum": true,\n"Members": [{"Name": "a", "Address": "'$HOLDFAST_ADDRESS'", "Votes": true, "Healthy": true, "Leader": true}]}'`,
    ],
    ['Members printed no complete JSON value', String.raw`printf 'x\0\nstage waiting\nend 6\n'`],
    ['Members printed no complete JSON value', `printf '{"Quorum": false%30000s}'`],
    ['Members exited with 127', 'no-such-program'],
  ])('report "%s" (%#)', (reason, Members) => {
    expect(aSite(false).launch(A).check(Members)).toMatchObject({ reason, output: expect.any(String) });
  });

  it.each([
    [true, [A, B], 65],
    [true, [A], 0],
    [false, [A, B], 0],
  ])(
    'answer Recover, when Members shows the quorum %s of %j, with exit code %i',
    (Quorum, addresses, code) => {
      const member = aSite(true).launch(A);
      const list = JSON.stringify(
        { Members: addresses.map((Address) => ({ Address })), Quorum },
        undefined,
        2,
      );
      const commands = { ...COMMANDS, Members: `echo '${list}'`, Recover: 'touch ran' };
      const { exitCode, stderr } = member.run(clusterFlavor.recover?.(commands, context, member));
      expect([exitCode, member.read('ran') === undefined]).toEqual([code, code === 65]);
      expect(stderr.includes(`a quorum that includes ${B}\n`)).toBe(code === 65);
    },
  );

  it('run Recover although Members shows a quorum, if the control plane has rejected its leader', () => {
    const member = aSite(true).launch(A);
    const list = JSON.stringify({ Quorum: true, Members: [{ Address: A }, { Address: B }] });
    const commands = { ...COMMANDS, Quorum: 'leader', Members: `echo '${list}'`, Recover: 'true' };
    const exitCodes = [{}, { isClaimed: true as const }].map((claim) => {
      const loss = { kind: 'lost', reason: '', ...claim } as const;
      return member.run(clusterFlavor.recover?.(commands, { ...context, loss }, member)).exitCode;
    });
    expect(exitCodes).toEqual([65, 0]);
  });

  describe('in a recovery', () => {
    const PUBLISHED = `cat "$STORE"/*_cluster | grep -o 'Value":"[^"]*'`;
    const commands = (Recover: string) => ({ ...COMMANDS, Members: 'false', Stop: 'touch stopped', Recover });

    it('publish the new ID before Recover runs', () => {
      const member = aSite(true).launch(A);
      member.run(clusterFlavor.recover(commands(`${PUBLISHED} >id`), context, member));
      expect(member.read('id')).toMatch(/"r\d+-\d+\n/);
    });

    it.each([
      [1, ''],
      [65, undefined],
    ])(
      'put the old ID back after exit code %i, and stop the server unless Recover has refused',
      (code, stopped) => {
        const { launch } = aSite(true);
        const member = launch(A);
        const { exitCode } = member.run(clusterFlavor.recover(commands(`exit ${code}`), context, member));
        expect([exitCode, member.read('stopped')]).toEqual([code, stopped]);
        expect(member.check('false')?.reason.includes('no quorum')).toBe(code === 1);
        expect(launch(A).read('var/lib/holdfast/cluster')).toContain("Origin='returned'");
      },
    );

    it.each([
      ['stop a member of the old cluster', 'r1-1', {}, 0, 'stopped\n'],
      ['leave a member of the recovered cluster', 'i-1', {}, 0, ''],
      ['report a server that keeps running', 'r1-1', { Stop: 'exit 65', Members: 'true' }, 1, ''],
    ])('%s', (_, id, more, exitCode, stdout) => {
      const member = aSite(true).launch(A);
      const task = clusterFlavor.fence({ ...commands('true'), ...more }, context, { id, isConfirmed: true });
      expect(member.run(task)).toMatchObject({ exitCode, stdout });
    });
  });

  it('report a full disk, and whether a member has voted', () => {
    const { launch } = aSite(true);
    const probe = clusterFlavor.probe(COMMANDS, context, [
      { id: instanceId('i-1'), privateIp: A, isEstablished: true },
    ]);
    const notes = [A, B, B, '10.0.1.1'].map(
      (address) => launch(address).run(probe.kind === 'each' ? probe : undefined).stderr,
    );
    expect(notes).toEqual(
      ['voter', 'learner', 'voter', 'none'].map(
        (role) => `holdfast: disk full /data\nholdfast: data ${role}\n`,
      ),
    );
  });

  it('kill a Members command that hangs', () => {
    expect(aSite(false).launch(A).check('tail -f /dev/null', { Timeout: '0.1' })?.reason).toContain(
      'timed out',
    );
  });

  it('pass on only exit code 65, and keep the output on the node', () => {
    const { run } = aSite(false).launch(A);
    const results = [65, 66, 68, 0].map((code) => run(leave(`echo hunter2 >&2; exit ${code}`)));
    expect(results.map(({ exitCode }) => exitCode)).toEqual([65, 1, 1, 0]);
    expect(JSON.stringify(results)).not.toContain('hunter2');
  });

  it('pass names in the environment, and offer holdfast_members', () => {
    const { run, read } = aSite(false).launch(A);
    const commands = {
      ...COMMANDS,
      Members: 'echo list',
      Remove: '{ printenv MEMBERS; holdfast_members; } >seen',
    };
    run(clusterFlavor.tidy?.(commands, context, [ghost('rabbit@b', B), ghost('c:1', C)]));
    expect(read('seen')).toBe('rabbit@b c:1\nlist\n');
  });

  it('refuse to recover from a member that has not started', () => {
    const { launch } = aSite(false);
    launch(A);
    const empty = launch(A);
    const { exitCode } = empty.run(
      clusterFlavor.recover?.({ ...COMMANDS, Recover: 'touch ran' }, context, empty),
    );
    expect([exitCode, empty.read('ran')]).toEqual([66, undefined]);
  });
});

describe('a command that is not valid bash', () => {
  const entry = { Name: 'a', Address: A, Votes: true, Healthy: true, Leader: true };
  const LIST = `echo '${JSON.stringify({ Quorum: true, Members: [entry] })}'`;

  it("is reported with bash's message, also before the member has started", () => {
    const { launch } = aSite(false);
    const [started, waiting] = [launch(A), launch(A)];
    for (const member of [started, waiting])
      expect(member.check('true\nfi')?.reason).toMatch(
        /^Members is not valid bash: line 2: syntax error near unexpected token `fi'; (Members exited|it has no data)/,
      );
    expect(launch(B, { more: 'done; ' }).check(LIST)?.reason).toMatch(/^Init is not valid bash: .*`done'/);
  });

  it.each(['Leave', 'Remove', 'Stop', 'Recover'])(
    'is reported in %s, which neither runs nor changes health',
    (name) => {
      const { check, read } = aSite(false).launch(A);
      expect(check(LIST, {}, { [name]: 'touch ran\necho "open' })).toMatchObject({
        health: 'healthy',
        reason: expect.stringMatching(
          new RegExp(`^${name} is not valid bash: line 2: unexpected EOF.*; leader$`),
        ),
      });
      expect(read('ran')).toBeUndefined();
    },
  );

  it('is not one with a here-document, a continued line or extglob', () => {
    const Leave = "shopt -s extglob\ncase $1 in +(a)) ;; esac\ncat <<END \\\n  >/dev/null\n'\nEND\n";
    const { check } = aSite(false).launch(A);
    expect(check(`cat <<END | sh\n${LIST}\nEND`, {}, { Leave })).toMatchObject({ reason: 'leader' });
  });
});
