import { Peer } from 'aws-cdk-lib/aws-ec2';
import { describe, expect, it } from 'vitest';
import { Software } from '../../lib/index.js';
import { membersOf, pet, statefulApp } from '../support/stateful-app.js';

function anEtcd() {
  const { group } = statefulApp();
  const etcd = group('etcd');
  const postgres = (id: string, host: number) =>
    group(id, { software: Software.postgres({ version: 17, etcd }), members: membersOf(3, host) });
  return { etcd, postgres, web: group('web', pet()) };
}

describe("PostgreSQL's etcd", () => {
  it.each(['before', 'after'])('refuses a client that is allowed %s the database', (order) => {
    const { etcd, postgres, web } = anEtcd();
    if (order === 'before') etcd.allowClient(web);
    postgres('db', 20);
    if (order === 'after') etcd.allowClient(web);
    expect(etcd.node.validate()).toEqual([
      expect.stringContaining('would give Prod/web control of the PostgreSQL Prod/db'),
    ]);
  });

  it('accepts a drill, and peers that get only the port', () => {
    const { etcd, postgres, web } = anEtcd();
    postgres('db', 20);
    postgres('drill', 21);
    etcd.allowClient(Peer.ipv4('10.1.0.0/16'));
    etcd.connections.allowDefaultPortFrom(web);
    expect(etcd.node.validate()).toEqual([]);
  });
});
