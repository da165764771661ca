import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';

const LOOK = shellFile(import.meta.url, '../../lib/flavors/mysql/look.sh');

/** Whom a member lists whose status has two addresses, and whose table has three. */
const listed = (size: number, state: string) => {
  const input = `tell_ends() { :; }
    sql() {
      case $1 in
        SHOW*) printf 'wsrep_%s\\t%s\\n' cluster_status Primary cluster_size ${size} local_state_comment ${state} incoming_addresses 10.0.0.1:3306,10.0.0.2:3306 ;;
        *) printf 'wsrep_incoming_addresses\\t10.0.0.1:3306,10.0.0.2:3306,10.0.0.3:3306\\n' ;;
      esac
    }
    ${LOOK}`;
  return spawnSync('bash', ['-s'], { input, encoding: 'utf8' }).stdout.match(/^member /gm)?.length;
};

it('lists who joined while it copied its data', () => {
  expect(listed(3, 'Synced')).toBe(3);
});

it('reads no table while its status is whole, or its tables are locked for a copy', () => {
  expect([listed(2, 'Synced'), listed(3, 'Donor/Desynced')]).toEqual([2, 2]);
});
