import { describe, expect, it } from 'vitest';
import {
  memberIdOfOrderToken,
  ownPluginInstances,
  type ParsedPluginListing,
  parsePluginListing,
} from '../../../lib/core/member/plugin-listing.js';

describe('parsePluginListing', () => {
  it.each([
    [{}, 'no list of Descriptions'],
    [{ Descriptions: {} }, 'no list of Descriptions'],
    [{ Descriptions: [null] }, 'a description without a valid ID'],
    [{ Descriptions: [{ ID: 'a\u001b[2J' }] }, 'a description without a valid ID'],
    [{ Descriptions: [{ ID: 'a'.repeat(257) }] }, 'a description without a valid ID'],
    [{ Descriptions: [{ ID: 'a' }, { ID: 'a' }] }, 'the ID a twice'],
    [{ Descriptions: [{ ID: 'a', Tags: { size: 1 } }] }, 'Tags of a that are not strings'],
    [{ Descriptions: [{ ID: 'a', State: 'deleted' }] }, expect.stringContaining('an unknown State of a')],
    [{ Descriptions: [], Gone: 'a' }, 'a Gone that is not a list'],
    [{ Descriptions: [], Scope: 7 }, 'a malformed Scope'],
  ])('refuses %j', (answer, why) => {
    expect(parsePluginListing(answer)).toEqual(why);
  });

  it('never reports an instance as gone that the same response lists', () => {
    expect(parsePluginListing({ Descriptions: [{ ID: 'a' }], Gone: ['a', 'b'] })).toMatchObject({
      gone: new Set(['b']),
    });
  });
});

describe('ownPluginInstances', () => {
  const Tags = { 'holdfast.stack': 'ours', 'holdfast.order': 'order-1' };
  const Descriptions = [
    { ID: 'b', Tags },
    { ID: 'a', Tags },
    { ID: 'c', Tags: { ...Tags, 'holdfast.stack': 'theirs' } },
  ];
  const member = memberIdOfOrderToken('order-1');
  const idsBy = (recorded: readonly string[]) =>
    ownPluginInstances(
      parsePluginListing({ Descriptions }) as ParsedPluginListing,
      { plugin: 'acme/metal', stack: 'ours' },
      new Map(recorded.map((id) => [member, id])),
    ).map(({ id, provider }) => [provider.id, id === member]);

  it.each([
    [[], [true, false]],
    [['b'], [false, true]],
    [['gone'], [false, false]],
  ])("gives the member's ID to the recorded instance (%j), or else to the first", (recorded, [a, b]) => {
    expect(idsBy(recorded)).toEqual([
      ['a', a],
      ['b', b],
    ]);
  });
});
