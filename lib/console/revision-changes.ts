import type { RevisionView } from '../app/api-types.js';
import { CommandFailure } from '../cli/failure.js';
import type { ControlPlaneClient } from '../cli/target/target.js';
import type { Json } from '../core/base/json.js';
import type { SpecChanges } from './protocol.js';
import { specChanges } from './spec-changes.js';

/** Compares two revisions of a group; `undefined` if either is no longer stored. */
export type RevisionComparer = (from: number, to: number) => SpecChanges | undefined;

/** Reads the specs of a group's revisions. A revision is immutable, so each is read once. */
export const revisionChangesReader = (
  target: ControlPlaneClient,
  id: string,
): ((revisions: readonly RevisionView[]) => Promise<RevisionComparer>) => {
  let specs = new Map<string, Json | undefined>();
  const read = async (Revision: number): Promise<Json | undefined> => {
    try {
      return (await target.call('Group.Inspect', { ID: id, Revision })).Spec.Properties;
    } catch (error) {
      // The group's page must work without its changes, for example when an old spec no longer parses.
      if (error instanceof CommandFailure && !TRANSIENT.includes(error.code)) return undefined;
      throw error;
    }
  };
  return async (revisions) => {
    const entries = await Promise.all(
      revisions.map(async ({ Revision, At }) => {
        // The cache key includes the commit time, because a group that is destroyed and created again can reuse a revision number.
        const key = `${Revision} ${At}`;
        return { key, Revision, spec: specs.has(key) ? specs.get(key) : await read(Revision) };
      }),
    );
    specs = new Map(entries.map(({ key, spec }) => [key, spec]));
    const compared = new Map<string, SpecChanges>();
    return (from, to) => {
      const [before, after] = [from, to].map((number) => entries.find((it) => it.Revision === number)?.spec);
      if (before === undefined || after === undefined) return undefined;
      const changes = compared.get(`${from} ${to}`) ?? specChanges(before, after);
      compared.set(`${from} ${to}`, changes);
      return changes;
    };
  };
};

const TRANSIENT = ['Throttled', 'Unanswered', 'Unreachable'];
