import { describe, expect, it } from 'vitest';
import { parseMemberDataReports } from '../../../lib/app/health/node-notes.js';
import { instanceId } from '../../../lib/core/base/ids.js';
import { recommendedSurvivor, whyUnfitAsSurvivor } from '../../../lib/core/cluster/survivors.js';

const reports = (...notes: string[]) =>
  parseMemberDataReports(
    new Map(notes.map((note, n) => [instanceId(`i-${n}`), `holdfast: data ${note}\nholdfast: no leader\n`])),
  );

describe('the survivor of a lost quorum', () => {
  it('is recommended by the position of its data, among voters only', () => {
    expect(
      recommendedSurvivor(reports('voter index=9', 'voter index=10 revision=2', 'learner index=11')),
    ).toBe('i-1');
  });

  it('is not recommended while a voter gives no position', () => {
    expect(recommendedSurvivor(reports('voter seqno=9', 'voter'))).toBeUndefined();
  });

  it('may be a learner only when no voter reports data', () => {
    expect(whyUnfitAsSurvivor(instanceId('i-0'), reports('learner', 'voter'))).toContain(
      'recover from a voter (i-1)',
    );
    expect(whyUnfitAsSurvivor(instanceId('i-0'), reports('learner', 'none'))).toBeUndefined();
  });
});
