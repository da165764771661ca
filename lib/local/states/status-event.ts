import type { EmittedEvent } from '../events/event.js';
import type { LocalExecution } from './execution.js';

/**
 * The event "Step Functions Execution Status Change". Times are milliseconds, and unset fields are null (Developer
 * Guide).
 */
export function executionStatusEvent({ started, end }: LocalExecution): EmittedEvent {
  const ending = end?.ending;
  const failed = ending && ending.status !== 'SUCCEEDED' ? ending : undefined;
  return {
    source: 'aws.states',
    'detail-type': 'Step Functions Execution Status Change',
    resources: [started.arn],
    detail: {
      executionArn: started.arn,
      stateMachineArn: started.machineArn,
      name: started.name,
      status: ending?.status ?? 'RUNNING',
      startDate: started.startedAt,
      stopDate: end?.at ?? null,
      input: started.input,
      inputDetails: { included: true },
      output: ending?.status === 'SUCCEEDED' ? ending.output : null,
      outputDetails: ending?.status === 'SUCCEEDED' ? { included: true } : null,
      error: failed?.error ?? null,
      cause: failed?.cause ?? null,
    },
  };
}
