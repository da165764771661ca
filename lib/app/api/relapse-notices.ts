import { DIVERGED_AFTER_MS } from '../../core/group/group-status.js';
import { adviceToInspect } from '../../core/state/advice/step.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView, commandsAmongSteps } from '../views/problem-views.js';
import { isoTimestamp } from './iso.js';

/**
 * Returns a notice for each group that repeatedly differs from its declared state, with only short pauses. The notice explains the
 * group's alarm, because the pauses keep its status from showing `diverged`.
 */
export const repeatedDivergenceNotices = async (
  { clock }: Pick<Runtime, 'clock'>,
  groups: readonly GroupSummary[],
): Promise<readonly FleetProblemView[]> =>
  groups.flatMap(({ id, watch, status: { relapsingSince, divergentSince } }): readonly FleetProblemView[] => {
    if (watch !== 'watched' || relapsingSince === undefined || divergentSince === undefined) return [];
    const limit = clock.now() - DIVERGED_AFTER_MS;
    if (relapsingSince > limit || divergentSince <= limit) return [];
    const Steps = [adviceStepView(adviceToInspect(`group events ${id}`, 'shows what happened'))];
    return [
      {
        Level: 'notice',
        Name: 'diverging repeatedly',
        Cause: 'the group has been divergent again and again, with pauses of less than a minute',
        Groups: [id],
        Diagnosis: { Kind: 'diverging-repeatedly', Resource: id, Since: isoTimestamp(relapsingSince) },
        Steps,
        Next: commandsAmongSteps(Steps),
      },
    ];
  });
