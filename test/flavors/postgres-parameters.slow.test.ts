import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { groupId, instanceId, logicalId } from '../../lib/core/base/ids.js';
import type { JsonObject } from '../../lib/core/base/json.js';
import { unappliedParametersNotice } from '../../lib/core/cluster/unapplied-parameters.js';
import { postgresFlavor } from '../../lib/flavors/postgres/index.js';
import { postgresInitScript } from '../../lib/flavors/postgres/init.js';
import { successResult } from '../../lib/local/models/machine.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { flavorScript, runFunctions } from './run-functions.js';

const hasTools = spawnSync('bash', ['-c', 'type jq && date -d now']).status === 0;
const ADDRESS = logicalId('10.0.1.10');
const allocation = { kind: 'logicalIds', logicalIds: [ADDRESS] } as const;
const context = { stack: 'us', group: groupId('db'), allocation };
const MEMBERS = [{ id: instanceId('i-0'), logicalId: ADDRESS, isEstablished: true as const }];
const COMPLETE = "ident_file = '/data/postgres/data/pg_ident.conf'";
const NO_FINDINGS = { reasons: [] };

interface Primary {
  /** The lines of the file that Patroni writes. */
  readonly conf: readonly string[];
  readonly alterSystem?: string;
  readonly pending?: string;
  /** A command in the place of the query of `pg_file_settings`. */
  readonly query?: string;
}

/** Runs the health check of a primary that was launched with these parameters. */
const viewOf = (Parameters: JsonObject, { conf, alterSystem = '', pending, query = 'true' }: Primary) => {
  const properties = { ...POSTGRES_KEYS, Parameters };
  const file = (name: string, text: string) => `cat >${name} <<'FILE'\n${text}\nFILE`;
  const member = { name: ADDRESS, role: 'leader', state: 'streaming' };
  const members = [{ ...member, ...(pending && { pending_restart_reason: { [pending]: {} } }) }];
  const { status, stdout, stderr } = runFunctions(
    file('init', postgresInitScript(properties, context)),
    file('postgresql.conf', conf.join('\n')),
    file('postgresql.auto.conf', alterSystem),
    flavorScript('postgres/parameters.sh'),
    `HOLDFAST_ADDRESS=${ADDRESS}
    timeout() { ${query}; }
    patroni-api() { echo '${JSON.stringify({ members, xlog: { location: 1 } })}'; }`,
    flavorScript('postgres/members.sh').replace(
      '/var/lib/holdfast/cluster-init /data/postgres/data',
      'init .',
    ),
  );
  const output = successResult([
    'stage started returned',
    `exit ${status}`,
    `error ${stderr}`,
    `output ${stdout}`,
  ]);
  const byInstance = new Map(MEMBERS.map(({ id }) => [id, output]));
  return postgresFlavor.members(properties, context, { kind: 'output', byInstance }, MEMBERS);
};
const noticeOf = (...given: Parameters<typeof viewOf>) =>
  unappliedParametersNotice(viewOf(...given), {}, NO_FINDINGS)?.why;

describe.skipIf(!hasTools)('the notice of parameters that are not in effect', () => {
  it('names what Patroni has left out or changed, what an extension refuses, and what ALTER SYSTEM overrides', () => {
    const declared = {
      shared_buffers: '8gb',
      statement_timeout: '10 minutes',
      max_connections: 10,
      timezone: 'UTC',
      'auto_explain.log_format': 'html',
    };
    const conf = [
      "max_connections = '100'",
      "timezone = 'UTC'",
      "auto_explain.log_format = 'html'",
      COMPLETE,
    ];
    const primary = { conf, alterSystem: "TimeZone = 'Europe/Paris'", query: 'echo auto_explain.log_format' };
    expect(noticeOf(declared, primary)).toBe(
      'these Parameters are not in effect: auto_explain.log_format: html, max_connections: 10 (it is 100), shared_buffers: 8gb, ' +
        'statement_timeout: "10 minutes", timezone: UTC (it is Europe/Paris)',
    );
  });

  it("accepts Patroni's spelling of a value", () => {
    const declared = { jit: false, hot_standby_feedback: true, 'a.b': 1e-7, 'a.c': `it's \\ é`, 'a.d': '' };
    const conf = ["jit = 'False'", "hot_standby_feedback = 'on'", "a.b = '1e-07'", "a.c = 'it''s \\\\ é'"];
    expect(viewOf(declared, { conf: [...conf, "a.d = ''", COMPLETE] })?.parameters?.ignored).toEqual([]);
  });

  it('names a parameter that awaits a restart only once', () => {
    const primary = { conf: ["max_connections = '200'", COMPLETE], pending: 'max_connections' };
    expect(noticeOf({ max_connections: 100 }, primary)).toBe(
      'PostgreSQL needs a restart to apply max_connections',
    );
  });

  it('stays short, and keeps the member list usable, with hundreds of long wrong values', () => {
    const names = Array.from({ length: 300 }, (_, at) => `${'x'.repeat(120)}${at}`);
    const declared = Object.fromEntries(names.map((name) => [name, 'é'.repeat(100)]));
    const view = viewOf(declared, { conf: [COMPLETE] });
    expect(view?.kind).toBe('read');
    expect(unappliedParametersNotice(view, {}, NO_FINDINGS)?.why.length).toBeLessThan(2_000);
  });

  it.each([
    ['Patroni is writing its file', { conf: ["a.b = '1'"] }],
    ['PostgreSQL refuses the query', { conf: [COMPLETE], query: 'false' }],
  ])('stays as it was while %s', (_, primary) => {
    const view = viewOf({ 'a.b': 1, work_mem: '4MB' }, primary);
    const notice = { name: 'parameters not applied', why: 'as before' } as const;
    expect([
      view?.kind,
      unappliedParametersNotice(view, {}, NO_FINDINGS),
      unappliedParametersNotice(view, {}, { reasons: [], notices: [notice] }),
    ]).toEqual(['read', undefined, notice]);
  });
});

describe('the parameters of TLS', () => {
  const issues = (name: string) =>
    postgresFlavor.validate({ ...POSTGRES_KEYS, Parameters: { [name]: 'x' } }, allocation).length;

  it("may set the protocols and the ciphers, but not the flavor's certificates", () => {
    expect(['ssl_min_protocol_version', 'ssl_ciphers'].map(issues)).toEqual([0, 0]);
    expect(['ssl', 'ssl_cert_file', 'ssl_passphrase_command'].map(issues)).toEqual([1, 1, 1]);
  });
});
