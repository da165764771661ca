import { CfnParameter, NestedStack, Stack } from 'aws-cdk-lib';
import { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import { type AppGroupListing, droppedProtectedGroups } from '../../lib/core/group/group-listing.js';
import { GroupList } from '../../lib/infra/group-list.js';
import { testApp } from '../support/test-app.js';

const PROTECTED = { Protect: true };
const ON_INTERFACES = { Instance: { Properties: { NetworkInterfaceIds: { a: 'eni-1' } } } };
const DATABASE = { ...PROTECTED, ...ON_INTERFACES };

type Declare = (scope: Construct, id: string, properties: object, destroys?: boolean) => Construct;

/** The lists of a control plane in the stack Prod. The deployments in `test/simulation` use the real constructs. */
const listingOf = (build: (declare: Declare, prod: Stack, stack: (name: string) => Stack) => unknown) => {
  const app = testApp();
  const prod = new Stack(app, 'Prod');
  const list = new GroupList(new Construct(prod, 'Plane'));
  const declare: Declare = (scope, groupId, properties, destroys = true) => {
    const group = new Construct(scope, `Group${scope.node.children.length}`);
    list.add(group, { groupId, destroys, properties: () => properties });
    return group;
  };
  build(declare, prod, (name) => new Stack(app, name));
  return prod.resolve(list.properties()) as AppGroupListing;
};

describe('the list of groups', () => {
  it('names the stack of a group that cannot move, and lists as protected only what a Delete would destroy', () => {
    const listing = listingOf((declare, prod, stack) => [
      declare(prod, 'web', PROTECTED),
      declare(stack('Data'), 'db', DATABASE),
      declare(prod, 'kept', PROTECTED, false),
      declare(prod, 'etcd', ON_INTERFACES),
    ]);
    expect(listing).toEqual({
      Stacks: ['Data', 'Prod'],
      Groups: ['Data/db', 'Prod/etcd', 'kept', 'web'],
      Protected: ['Data/db', 'Prod/web'],
    });
  });

  it("lists a nested stack's group under its top-level stack", () => {
    expect(listingOf((declare, prod) => declare(new NestedStack(prod, 'Nested'), 'db', DATABASE))).toEqual({
      Stacks: ['Prod'],
      Groups: ['Prod/db'],
      Protected: ['Prod/db'],
    });
  });

  it('leaves out a group whose ID is a token', () => {
    const listing = listingOf((declare, _, stack) => {
      const data = stack('Data');
      declare(data, new CfnParameter(data, 'Id').valueAsString, DATABASE);
    });
    expect(listing).toEqual({ Stacks: ['Data', 'Prod'] });
  });
});

describe('a deployment after one with the protected Live/db and Live/web', () => {
  const before = listingOf((declare, _, stack) => {
    const live = stack('Live');
    return [declare(live, 'db', DATABASE), declare(live, 'web', PROTECTED)];
  });
  const dropped = (build: Parameters<typeof listingOf>[0]) =>
    droppedProtectedGroups(before, listingOf(build));

  it('lacks both if their stack is empty', () => {
    expect(dropped((_, __, stack) => stack('Live'))).toEqual(['Live/db', 'Live/web']);
  });

  it('lacks neither if the app builds only another stack', () => {
    expect(dropped((declare, _, stack) => declare(stack('Staging'), 'trial', {}))).toEqual([]);
  });

  it('lacks only the group with interfaces if both move to another stack', () => {
    expect(
      dropped((declare, prod, stack) => [
        stack('Live'),
        declare(prod, 'db', DATABASE),
        declare(prod, 'web', PROTECTED),
      ]),
    ).toEqual(['Live/db']);
  });

  it('lacks a group that tryRemoveChild has removed', () => {
    expect(
      dropped((declare, _, stack) => {
        const live = stack('Live');
        declare(live, 'web', PROTECTED);
        live.node.tryRemoveChild(declare(live, 'db', DATABASE).node.id);
      }),
    ).toEqual(['Live/db']);
  });
});
