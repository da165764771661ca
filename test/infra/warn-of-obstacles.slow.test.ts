import { Stack } from 'aws-cdk-lib';
import { MachineImage } from 'aws-cdk-lib/aws-ec2';
import { expect, it } from 'vitest';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import { Group } from '../../lib/infra/group.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { appLikeOurs, fakeBundles } from '../support/synthesized.js';

it("warns at synth of a cluster's default role and stock image, also behind tokens", () => {
  const stack = new Stack(appLikeOurs(), 'Shop');
  const controlPlane = new ControlPlane(stack, 'Holdfast', { bundles: fakeBundles() });
  const warnings = (id: string, run: object) => {
    const properties = Object(pets(id, PET_ADDRESSES, { plugin: 'etcd', run: Object(run) }).Properties);
    return JSON.stringify(new Group(stack, id, { controlPlane, properties }).node.metadata).match(
      /holdfast:\w+/g,
    );
  };
  const own = { IamInstanceProfile: { Name: 'members' } };
  const ImageId = MachineImage.latestAmazonLinux2023().getImage(stack).imageId;
  expect(warnings('a', own)).toBeNull();
  expect(warnings('b', { ImageId })).toEqual(['holdfast:defaultRole', 'holdfast:defaultImage']);
  expect(warnings('c', { IamInstanceProfile: { Arn: controlPlane.nodeRole.instanceProfileArn } })).toEqual([
    'holdfast:defaultRole',
  ]);
  expect(
    warnings('d', { ...own, ImageId: '{{resolve:ssm:/aws/service/debian/release/13/latest/amd64}}' }),
  ).toEqual(['holdfast:defaultImage']);
});
