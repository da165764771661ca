import type { Json } from '../../core/base/json.js';
import { scriptsAt } from '../../core/spec/boot-text.js';
import type { Flavor, ProbeAnswer } from '../../ports/flavor.js';
import { propertyIssues } from '../property-issues.js';
import { look, lookCommand, stop, stopTask } from './documents.js';
import { judgeCheck, judgeStatus, judgeUnstarted } from './judge.js';
import { vanillaSchema } from './schema.js';

export { vanillaSchema } from './schema.js';

const parsed = (properties: Json) => vanillaSchema.parse(properties ?? {});

/**
 * InfraKit's flavor for instances that only boot a script. Healthy means that EC2's two status checks pass, or that none of them
 * fails and the user's own health check passes; InfraKit's always says healthy. No quorum.
 */
export const vanilla: Flavor = {
  name: 'vanilla',

  documents: [look, stop],

  validate: propertyIssues(vanillaSchema),

  prepare(properties) {
    const { Init = [], Tags = {} } = parsed(properties);
    return { init: Init.join('\n'), tags: Tags };
  },

  scripts: (properties) =>
    scriptsAt(properties, {
      Init: 'user data',
      'HealthCheck.Command': 'bash',
      'StopCommand.Command': 'bash',
    }),

  probe(properties) {
    const { HealthCheck } = parsed(properties);
    if (HealthCheck === undefined) return { kind: 'status-checks' };
    return {
      kind: 'several',
      probes: [{ kind: 'status-checks' }, { kind: 'each', command: lookCommand(HealthCheck) }],
    };
  },

  judge(properties, { instancePlugin }, members, answer) {
    const checks = checksOf(answer);
    const { HealthCheck } = parsed(properties);
    const outputs = outputsOf(answer);
    return new Map(
      members.map(({ id, outdated, failedOwnCheck, wasNotHealthy }) => {
        const status = checks ? judgeStatus(checks.get(id), instancePlugin) : NOT_ASKED;
        if (HealthCheck === undefined || status.health === 'unhealthy') return [id, status];
        const error = outputs?.unstarted?.get(id);
        const check =
          error === undefined
            ? judgeCheck(outputs?.byInstance.get(id), instancePlugin, wasNotHealthy)
            : judgeUnstarted(error, HealthCheck);
        // An outdated instance is not judged by a check that its own config may not have had, unless it never passed its own.
        return [id, outdated && !failedOwnCheck && check.health !== 'healthy' ? status : check];
      }),
    );
  },

  members: () => undefined,

  drain(properties) {
    const { StopCommand } = parsed(properties);
    return StopCommand && { on: 'itself', command: stopTask(StopCommand), mayBeLate: true };
  },

  quorum: () => undefined,

  keepsVolumes: () => true,

  canBeWarm: () => true,
};

const NOT_ASKED = { health: 'unknown', reason: 'status checks were not read' } as const;

const checksOf = (answer: ProbeAnswer) => {
  const first = answer.kind === 'several' ? answer.answers[0] : answer;
  return first?.kind === 'status-checks' ? first.checks : undefined;
};

const outputsOf = (answer: ProbeAnswer) => {
  const second = answer.kind === 'several' ? answer.answers[1] : undefined;
  return second?.kind === 'output' ? second : undefined;
};
