import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../lib/core/base/ids.js';
import { applyUnhealthyReports, overrideHealthWithUserReports } from '../../../lib/core/member/reported.js';
import { healthy } from '../../support/planner/planner-samples.js';

const id = instanceId('i-1');
const report = { instance: id, reason: 'slow', at: 5 };
const member = healthy('i-1');

describe("a user's health report", () => {
  it("overrides the flavor's result, and adds no member that was not checked", () => {
    const said = new Map([[id, { health: 'healthy', reason: 'fine', leader: true }] as const]);
    expect(overrideHealthWithUserReports(said, [report]).get(id)).toEqual({
      health: 'unhealthy',
      reason: 'reported: slow',
      leader: true,
    });
    expect(overrideHealthWithUserReports(new Map(), [report]).size).toBe(0);
  });

  it('names the reporter', () => {
    const by = { kind: 'stated', name: 'nagios' } as const;
    const { records } = applyUnhealthyReports([member], [{ ...report, by }], 9);
    expect(records[0]).toMatchObject({ health: 'unhealthy', healthReason: 'reported by nagios: slow' });
  });

  it('is written once, and leaves the health unknown when it is withdrawn', () => {
    const first = applyUnhealthyReports([member], [report], 9);
    expect(first.changed).toEqual(first.records);
    expect(applyUnhealthyReports(first.records, [report], 20).changed).toEqual([]);
    const back = applyUnhealthyReports(first.records, [], 30);
    expect(back.changed).toEqual([expect.objectContaining({ health: 'unknown', healthSince: 30 })]);
    expect(back.records[0]).not.toHaveProperty('reported');
  });
});
