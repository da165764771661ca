import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

it.each(['valkey', 'opensearch'])(
  "keeps %s, which asks for no credentials, out of the VPC's default security group",
  (name) => {
    const { groups } = parse(readFileSync(`examples/${name}.yaml`, 'utf8'));
    expect(groups[name].Properties.Instance.Properties.RunInstancesInput.SecurityGroupIds).toHaveLength(1);
  },
);
