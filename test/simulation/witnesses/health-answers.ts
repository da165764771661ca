import type { Runtime } from '../../../lib/app/runtime.js';
import type { Flavor } from '../../../lib/ports/flavor.js';

type Ports = Pick<Runtime, 'flavors' | 'instances' | 'targetGroups'>;

/** What EC2, the flavors and the target groups have answered to the health checks of one control plane. */
export class HealthAnswers {
  /** Instances whose last health check had no answer, or one without a verdict. */
  readonly unknown = new Set<string>();
  /** Instances that a flavor has ever found healthy by its whole check. */
  readonly answered = new Set<string>();
  /** The reasons that flavors have given for a member list that cannot be read. */
  readonly unreadable = new Set<string>();
  /** The instances that the last read of each target group showed as healthy or unhealthy. */
  readonly targetsWithVerdict = new Map<string, readonly string[]>();

  /** The same ports, with their answers noted. */
  watch({ flavors, instances, targetGroups }: Ports): Ports {
    return {
      targetGroups: {
        ...targetGroups,
        health: (arn) => {
          const answer = targetGroups.health(arn);
          answer.then(
            (targets) => {
              const judged = [...targets].filter(
                ([, { state }]) => state === 'healthy' || state === 'unhealthy',
              );
              this.targetsWithVerdict.set(
                arn,
                judged.map(([id]) => id),
              );
            },
            () => this.targetsWithVerdict.delete(arn),
          );
          return answer;
        },
      },
      flavors: {
        ...flavors,
        find: (name) => {
          const flavor = flavors.find(name);
          return flavor && this.#watchFlavor(flavor);
        },
      },
      instances: {
        ...instances,
        statusChecks: (ids) => {
          const answer = instances.statusChecks(ids);
          answer.catch(() => {
            for (const id of ids) this.unknown.add(id);
          });
          return answer;
        },
      },
    };
  }

  #watchFlavor(flavor: Flavor): Flavor {
    return {
      ...flavor,
      judge: (properties, context, members, answer) => {
        const reports = flavor.judge(properties, context, members, answer);
        for (const [id, { health }] of reports)
          if (health === 'unknown') this.unknown.add(id);
          else this.unknown.delete(id);
        // An outdated member can be healthy by EC2's status checks alone, which is no answer of its node.
        const asCurrent = members.map(({ outdated: _, ...member }) => member);
        const strict = members.some(({ id, outdated }) => outdated && !this.answered.has(id))
          ? flavor.judge(properties, context, asCurrent, answer)
          : reports;
        for (const [id, { health }] of strict) if (health === 'healthy') this.answered.add(id);
        return reports;
      },
      members: (...question) => {
        const view = flavor.members(...question);
        if (view?.kind === 'unreadable') this.unreadable.add(view.reason);
        return view;
      },
    };
  }
}
