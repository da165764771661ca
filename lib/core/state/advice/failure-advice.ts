import type { ControlPlaneFailureSeries } from '../failure.js';
import type { AdviceStep } from './step.js';

/**
 * Extracts the denied IAM action from an error message. It can differ from the call that failed, as with `iam:PassRole` and
 * `kms:Decrypt`.
 */
const DENIED_ACTION = /not authorized to perform:? ([a-z0-9-]{1,40}:\w{1,80})/;

export const adviceToReadFunctionLog = (name: string): AdviceStep => ({
  kind: 'inspect',
  does: `read the log of the function ${name} in CloudWatch Logs`,
});

export const adviceForControlPlaneFailure = ({
  function: name,
  action,
  kind,
  message,
}: ControlPlaneFailureSeries): readonly AdviceStep[] => {
  const wait: AdviceStep = { kind: 'wait', does: 'Holdfast keeps trying' };
  const account = (does: string, target = action): AdviceStep => ({ kind: 'account', target, does });
  switch (kind) {
    case 'denied': {
      const permission = DENIED_ACTION.exec(message)?.[1] ?? action;
      return [
        account(
          `allow ${permission} for the role of the function ${name}: check its permissions boundary, service control policies and VPC endpoint policies`,
          permission,
        ),
      ];
    }
    case 'throttled':
      return [
        wait,
        account(`slow down the account's other callers of ${action}, or ask AWS for a higher limit`),
      ];
    case 'unanswered':
      return [
        wait,
        account(
          `check AWS Health; in a VPC, give the function ${name} a route or an endpoint to the service`,
        ),
      ];
    default:
      return [adviceToReadFunctionLog(name)];
  }
};
