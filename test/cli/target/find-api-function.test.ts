import {
  CloudFormationClient,
  CloudFormationServiceException,
  DescribeStacksCommand,
  ListStackResourcesCommand,
} from '@aws-sdk/client-cloudformation';
import { mockClient } from 'aws-sdk-client-mock';
import { describe, expect, it } from 'vitest';
import { findApiFunction } from '../../../lib/cli/target/find-api-function.js';

const resource = (ResourceType: string, LogicalResourceId: string, PhysicalResourceId?: string) => ({
  ResourceType,
  LogicalResourceId,
  PhysicalResourceId,
  ResourceStatus: 'CREATE_COMPLETE',
});
const functionId = (path: string) => `${path}GroupApiHandlerFunction0A1B2C3D`;
const api = (path: string, name?: string) => resource('AWS::Lambda::Function', functionId(path), name);
const marker = (prefix: string, path: string) =>
  resource('AWS::CloudFormation::WaitConditionHandle', `${prefix}GroupApiIs${functionId(path)}`, 'https://…');
const alias = (name: string, qualifier: string) =>
  resource('AWS::Lambda::Alias', 'Alias', `arn:aws:lambda:eu-west-1:1:function:${name}:${qualifier}`);

/** Finds the function of a stack that lists one resource on each page, or denies the listing. */
function find(
  StackStatus: string,
  resources: readonly object[] | 'denied',
  plane?: string,
  Outputs?: object,
) {
  const client = new CloudFormationClient({ region: 'eu-west-1' });
  const stacks = mockClient(client);
  stacks.on(DescribeStacksCommand).callsFake(() => ({ Stacks: [{ StackStatus, Outputs }] }));
  stacks.on(ListStackResourcesCommand).callsFake(({ NextToken = '0' }) => {
    if (resources === 'denied')
      throw new CloudFormationServiceException({ name: 'AccessDenied', $fault: 'client', $metadata: {} });
    const next = Number(NextToken) + 1;
    return {
      StackResourceSummaries: resources.slice(next - 1, next),
      ...(next < resources.length && { NextToken: String(next) }),
    };
  });
  return findApiFunction(client, { stack: 'Prod', ...(plane && { plane }) });
}

const UPDATING = 'UPDATE_IN_PROGRESS';

describe('findApiFunction', () => {
  it.each([
    'CREATE_IN_PROGRESS',
    'ROLLBACK_IN_PROGRESS',
    UPDATING,
    'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS',
    'UPDATE_ROLLBACK_IN_PROGRESS',
    'UPDATE_ROLLBACK_FAILED',
    'DELETE_IN_PROGRESS',
  ])('finds the function and its teams without outputs in %s', async (status) => {
    const resources = [
      resource('AWS::Lambda::Function', 'HoldfastSweepHandlerFunction0A1B2C3D', 'sweep'),
      api('Holdfast', 'api'),
      ...[alias('api', 'read'), alias('api', 'team-web'), alias('other-api', 'team-batch')],
    ];
    expect(await find(status, resources)).toEqual({ name: 'api', teams: ['web'] });
  });

  it('needs no listing while the stack has outputs, or is complete', async () => {
    const Outputs = [{ OutputKey: 'GroupApiFunction', OutputValue: 'api' }];
    for (const status of ['UPDATE_COMPLETE', UPDATING, 'UPDATE_ROLLBACK_FAILED'])
      expect((await find(status, 'denied', undefined, Outputs)).name).toBe('api');
    await expect(find('CREATE_COMPLETE', 'denied')).rejects.toThrow('has no output GroupApiFunction');
  });

  it('names the permission that a role lacks', async () => {
    await expect(find(UPDATING, 'denied')).rejects.toThrow(
      'stack "Prod" is UPDATE_IN_PROGRESS, and has no outputs now: allow cloudformation:ListStackResources',
    );
  });

  it('reports a function that does not exist yet, or any more', async () => {
    const deleted = { ...api('Old', 'api'), ResourceStatus: 'DELETE_COMPLETE' };
    await expect(find('CREATE_IN_PROGRESS', [api('New'), deleted])).rejects.toThrow(
      'stack "Prod" is CREATE_IN_PROGRESS, and has no control plane now',
    );
  });

  it('says that the first deployment has failed, and does not doubt the app', async () => {
    await expect(find('ROLLBACK_COMPLETE', 'denied')).rejects.toThrow(
      'stack "Prod" is ROLLBACK_COMPLETE: its first deployment failed, so it has no control plane. Read its events in CloudFormation',
    );
  });

  it('never takes another control plane for the named one', async () => {
    await expect(find(UPDATING, [api('Blue', 'blue'), marker('Green', 'Two')], 'Green')).rejects.toThrow(
      'has no control plane "Green" while it is UPDATE_IN_PROGRESS; it has Blue',
    );
    const swapped = [
      api('Blue', 'one'),
      marker('Green', 'Blue'),
      api('Green', 'two'),
      marker('Blue', 'Green'),
    ];
    expect((await find(UPDATING, swapped, 'Green')).name).toBe('one');
  });

  it('accepts both names while the prefix changes', async () => {
    const resources = [api('Plane', 'api'), marker('Old', 'Plane'), marker('New', 'Plane')];
    for (const plane of ['Old', 'New', undefined])
      expect((await find(UPDATING, resources, plane)).name).toBe('api');
  });

  // The listing is the same whichever of the two the outputs name: the construct may move into `Outer`, or out of it.
  it('selects neither of two control planes that have one name, and offers a name for each', async () => {
    const resources = [api('Plane', 'top'), api('OuterPlane', 'inner'), marker('Plane', 'OuterPlane')];
    await expect(find(UPDATING, resources, 'Plane')).rejects.toThrow(
      `it has ${functionId('Plane')}, OuterPlane`,
    );
    expect((await find(UPDATING, resources, functionId('Plane'))).name).toBe('top');
    expect((await find(UPDATING, resources, 'OuterPlane')).name).toBe('inner');
  });
});
