import type { ClassifiedMember } from './classify.js';
import { isHookWaitOpen } from './hooks.js';
import type { MemberStatus } from './member-counts.js';

export const memberStatus = ({
  bucket,
  member,
  noVerdict,
}: Pick<ClassifiedMember, 'bucket' | 'member' | 'noVerdict'>): MemberStatus => {
  if (bucket === 'ending' || bucket === 'gone') return 'terminating';
  if (member.warm !== undefined) return 'warm';
  if (noVerdict) return 'unknown';
  return bucket === 'booting' && isHookWaitOpen(member.serviceWait) ? 'waiting' : bucket;
};
