import { App, Duration, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { describe, expect, it } from 'vitest';
import { awsRuntime } from '../../lambdas/runtime.js';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import type { ControlPlaneProps } from '../../lib/infra/control-plane-props.js';
import { fakeBundles, synthesizedFrom } from '../support/synthesized.js';

const made = (auditBucket: ControlPlaneProps['auditBucket'], stackName = 'Shop') => {
  const stack = new Stack(new App(), stackName);
  const plane = new ControlPlane(stack, 'Plane', {
    bundles: fakeBundles(),
    ...(auditBucket === undefined ? {} : { auditBucket }),
  });
  return { stack, plane };
};
const locks = (stack: Stack) =>
  Object.values(Template.fromStack(stack).findResources('AWS::S3::Bucket')).flatMap(
    ({ Properties }) => Properties.ObjectLockConfiguration?.Rule.DefaultRetention ?? [],
  );

describe('the audit bucket', () => {
  it('is created only on request, and retains objects for 400 days', () => {
    expect(locks(made(undefined).stack)).toEqual([]);
    expect(locks(made(true).stack)).toEqual([{ Days: 400, Mode: 'GOVERNANCE' }]);
    const strict = made({ retention: Duration.days(3_650), compliance: true });
    expect(locks(strict.stack)).toEqual([{ Days: 3_650, Mode: 'COMPLIANCE' }]);
  });

  it('is write-only, and only for the functions that run commands and terminate instances', () => {
    const { stack, plane } = made(true);
    const { environmentOf } = synthesizedFrom(stack, plane);
    const writers = FUNCTION_NAMES.filter(
      (name) => awsRuntime({ ...environmentOf(name), AWS_REGION: 'eu-west-1' }).audit !== undefined,
    );
    expect([...writers].sort()).toEqual(['config-uploaded', 'group-api', 'reconcile']);
    const allowed = Object.values(Template.fromStack(stack).findResources('AWS::S3::BucketPolicy'))
      .flatMap(({ Properties }) => Properties.PolicyDocument.Statement)
      .filter(({ Effect }) => Effect === 'Allow');
    expect(allowed).toHaveLength(1);
    expect(allowed[0]).toMatchObject({ Action: 's3:PutObject' });
    expect(allowed[0].Principal.AWS).toHaveLength(3);
  });

  it('refuses a fractional number of days', () => {
    expect(() => made({ retention: Duration.hours(30) })).toThrow('give whole days');
  });
});
