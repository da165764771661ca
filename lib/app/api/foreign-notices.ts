import { GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import { adviceOutsideHoldfast } from '../../core/state/advice/step.js';
import { truncatedListText } from '../../core/text/first-of.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView } from '../views/problem-views.js';

const MAX_NAMED_UNMANAGED = 5;

/** Names the instances that have a group's tags and are not its members, such as a copy that was launched in EC2's console. */
export const unmanagedInstanceNotices = async (
  _: Runtime,
  groups: readonly GroupSummary[],
): Promise<readonly FleetProblemView[]> =>
  groups
    .filter(
      ({ watch, foreign, status }) => watch === 'watched' && foreign.length > 0 && !status.instancePlugin,
    )
    .map(({ id, foreign }) => ({
      Level: 'notice',
      Name: 'unmanaged instance',
      Cause: `Holdfast did not launch ${truncatedListText(foreign, MAX_NAMED_UNMANAGED)}. An instance with copied tags is not counted, updated or terminated`,
      Groups: [id],
      Diagnosis: { Kind: 'unmanaged-instance', Resource: id },
      Steps: [
        adviceStepView(
          adviceOutsideHoldfast('tags', `remove the tags ${STACK_TAG} and ${GROUP_TAG} from the instance`),
        ),
      ],
      Next: [],
    }));
