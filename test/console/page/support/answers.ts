import type { ActionResponse } from '../../../../lib/console/protocol.js';

export const plans = (destroys: number): ActionResponse => ({
  ok: true,
  result: {
    kind: 'plans',
    plans: [
      {
        group: 'web',
        plan: 'Performing a rolling update on 8 instances\n  because Instance.RunInstancesInput.ImageId changes',
        changed: true,
        basedOn: 3,
        destroys,
        warnings: ['MaxUnavailable 2 of 8 leaves 6 healthy while it rolls'],
        before: spec('ami-0abc', 8),
        after: spec('ami-0def', destroys > 0 ? 2 : 8),
      },
      {
        group: 'workers',
        plan: 'Noop',
        changed: false,
        destroys: 0,
        warnings: [],
        before: '{}',
        after: '{}',
      },
    ],
  },
});

export const scalePlan = (size: number): ActionResponse => ({
  ok: true,
  result: {
    kind: 'plans',
    plans: [
      {
        group: 'managers',
        plan: size === 3 ? 'Noop' : `Adding ${size - 3} instances to increase the group size to ${size}`,
        changed: size !== 3,
        basedOn: 3,
        destroys: 0,
        warnings: [],
      },
    ],
  },
});

export const spec = (image: string, size: number): string =>
  JSON.stringify(
    {
      Allocation: { Size: size },
      Flavor: { Plugin: 'swarm/worker', Properties: { Cluster: 'demo' } },
      Instance: {
        Plugin: 'aws/ec2-instance',
        Properties: {
          RunInstancesInput: { ImageId: image, InstanceType: 't3.small' },
          Subnets: ['subnet-1', 'subnet-2'],
        },
      },
      Updating: { MaxUnavailable: 2 },
    },
    undefined,
    2,
  );

export const refused: ActionResponse = {
  ok: false,
  error: {
    code: 'InvalidInput',
    message: 'the document is not valid',
    issues: [
      {
        path: 'groups.web.Properties.Allocation.Sise',
        message: 'no "Sise"; did you mean "Size"?',
        line: 2,
        column: 3,
      },
      {
        path: 'groups.web.Properties.Flavor',
        message: 'no flavor "swram"; known: etcd, swarm/manager, swarm/worker',
      },
    ],
  },
};
