import type { RestoreCauseKind } from '../../problem/cause.js';
import {
  type AdviceByCause,
  addWarningThatKeepsVolumes,
  adviceToInspect,
  adviceToRunCommand,
  adviceToWait,
} from './step.js';

export const RESTORE_ADVICE: AdviceByCause<RestoreCauseKind> = {
  'restore-open': ({ group, resource, volume, isFrozen }) => [
    !isFrozen && adviceToWait('Holdfast replaces the instance, and gives it the restored volumes'),
    volume !== undefined &&
      adviceToRunCommand(
        `volume restore ${group} ${volume}`,
        `cancels the restore, so that ${resource} keeps its present data`,
      ),
  ],
  'restored-pet-starting': () => [adviceToWait('a new instance starts on the restored data')],
  'restore-failed': ({ group, resource, sources, volume }) => [
    adviceToInspect(`volume ls ${group}`, `shows which volumes ${resource} has`),
    addWarningThatKeepsVolumes(
      adviceToRunCommand(
        `volume restore ${group} ${sources} --pet ${resource}`,
        'repeats the restore; add --only or --zone if you gave it before',
      ),
      'you have fixed the cause',
      'the later writes, which stay only on the replaced volumes',
    ),
    volume !== undefined &&
      adviceToRunCommand(
        `volume restore ${group} ${volume}`,
        'keeps the present data, and ends this warning',
      ),
  ],
};
