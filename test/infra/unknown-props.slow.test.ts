import { Annotations, Size } from 'aws-cdk-lib';
import { InstanceType, MachineImage } from 'aws-cdk-lib/aws-ec2';
import type { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import { Group, InstanceGroup, NodeRole, Software, SwarmCluster } from '../../lib/index.js';
import { messagesOf } from '../support/cdk-assembly.js';
import { COMMANDS, statefulApp } from '../support/stateful-app.js';

/** Props as a JavaScript app may give them. */
const untyped = (props: object) => Object(props);

const unknownOf = (scope: Construct) =>
  messagesOf(scope, 'warning')
    .filter((it) => it.includes('holdfast:unknownProp'))
    .map((it) => it.replace(/ \[ack: .*/, ''));

describe('an unknown prop', () => {
  const size = Size.gibibytes(20);
  const cluster = { quorum: 'majority', port: 1, memberPorts: [] };
  const { group, stack, controlPlane, vpc } = statefulApp(untyped({ observeonly: true }));

  it.each([
    [{ protect: true }, '"protect" has no effect: write properties: { Protect: … }'],
    [{ backupbucket: 'b' }, '"backupbucket" has no effect: did you mean "backupBucket"?'],
    [{ constructor: 1 }, '"constructor" has no effect: remove it'],
    [{ volumes: { data: { size, iops: 6000 } } }, '"volumes.data.iops" has no effect: set Iops in the'],
    [{ rootVolume: { deviceName: '/dev/xvda', sise: size } }, '"rootVolume.sise" has no effect: did you'],
    [{ software: Object(Software).etcd({ version: '3.6' }) }, '"software.version" has no effect: remove it'],
    [
      { software: Software.cluster(untyped({ ...cluster, commands: { ...COMMANDS, Recover: 'true' } })) },
      '"software.commands.Recover" has no effect: did you mean "recover"?',
    ],
  ])('of a StatefulGroup is named once, with a remedy: case %#', (props, message) => {
    const made = group(`g${stack.node.children.length}`, untyped(props));
    expect(unknownOf(made)).toEqual([expect.stringContaining(`unknown prop ${message}`)]);
  });

  it('is named by the other constructs too', () => {
    const instances = {
      controlPlane,
      vpc,
      size: 1,
      instanceType: new InstanceType('t3.small'),
      machineImage: MachineImage.genericLinux({ 'eu-west-1': 'ami-0abc' }),
    };
    const properties = {
      Allocation: { Size: 1 },
      Instance: { Plugin: 'aws/ec2-instance', Properties: { RunInstancesInput: { ImageId: 'ami-0abc' } } },
      Flavor: { Plugin: 'vanilla' },
    };
    const made = [
      controlPlane,
      new InstanceGroup(stack, 'web', untyped({ ...instances, Protect: true })),
      new Group(stack, 'plain', untyped({ controlPlane, properties, waitTimeOut: 1 })),
      new NodeRole(stack, 'Role', untyped({ readParameters: [] })),
      new SwarmCluster(stack, 'swarm', untyped({ controlPlane, vpc, publish: [80], worker: {} })),
    ];
    expect(made.map((it) => unknownOf(it).map((text) => text.replace(/.*no effect: /, '')))).toEqual([
      ['did you mean "observeOnly"?'],
      ['write properties: { Protect: … }'],
      ['did you mean "waitTimeout"?'],
      ['did you mean "readsParameters"?'],
      ['did you mean "workers"?'],
    ]);
  });

  it('names volumes for the blockDevices of an Instance', () => {
    expect(unknownOf(group('disks', untyped({ blockDevices: [] })))).toEqual([
      expect.stringMatching(/"blockDevices" has no effect: .*"volumes".*"rootVolume"/),
    ]);
  });

  it('is not reported if it is undefined, or once it is acknowledged', () => {
    expect(unknownOf(group('unset', untyped({ protect: undefined })))).toEqual([]);
    const spread = group('spread', untyped({ owner: 'ops' }));
    expect(unknownOf(spread)).toHaveLength(1);
    Annotations.of(spread).acknowledgeWarning('holdfast:unknownProp');
    expect(unknownOf(spread)).toEqual([]);
  });
});

it.each(['service', 'cluster', 'postgres'])('says that Software.%s needs options', (method) => {
  expect(() => Object(Software)[method]()).toThrow(`Software.${method}: needs options such as {`);
});
