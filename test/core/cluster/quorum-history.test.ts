import { describe, expect, it } from 'vitest';
import type { ClusterView } from '../../../lib/core/cluster/cluster.js';
import { nextQuorumHistory, type QuorumHistory } from '../../../lib/core/cluster/quorum-history.js';

const LOST: ClusterView = { kind: 'lost', reason: 'no leader' };
const READ: ClusterView = { kind: 'read', members: [] };
const SILENT: ClusterView = { kind: 'unreadable', reason: 'no member answers' };

const historyOf = (bySecond: Readonly<Record<number, ClusterView>>, start: QuorumHistory = {}) =>
  Object.entries(bySecond).reduce(
    (known, [at, view]) => nextQuorumHistory(known, view, Number(at) * 1000),
    start,
  );

describe('nextQuorumHistory', () => {
  it('confirms a loss by a second report at least 30 s after the first', () => {
    expect(historyOf({ 1: LOST, 30: LOST, 60: SILENT })).toEqual({ noQuorumSince: 1_000 });
    expect(historyOf({ 1: LOST, 20: SILENT, 31: LOST, 60: SILENT }).quorumLost).toBe('no leader');
  });

  it('starts again after a successful read', () => {
    expect(historyOf({ 1: LOST, 5: READ, 40: LOST })).toEqual({ noQuorumSince: 40_000 });
    expect(historyOf({ 1: LOST, 5: READ, 40: READ })).toEqual({ quorumRegainedAt: 5_000 });
  });

  it('keeps a loss that an earlier release stored', () => {
    expect(historyOf({ 1: LOST }, { quorumLost: 'earlier' }).quorumLost).toBe('no leader');
  });
});
