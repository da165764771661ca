import { RefusedError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import type { HealthReport } from '../../core/member/instance.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import { parsePath, pathText } from '../../core/text/issue-path.js';
import { nearestSpelling } from '../../core/text/nearest.js';
import { commaListText, quotedValue } from '../../core/text/schema-issues.js';
import { drainStepsOf } from '../../ports/drain-steps.js';
import type { Flavor, FlavorRegistry, ProbeAnswer } from '../../ports/flavor.js';
import { recoveryMethodOf } from '../../ports/flavor.js';
import { flavorPropertyValidator } from '../property-issues.js';
import { mergeComboScriptsAndTags, userScriptsOfParts } from './merge.js';
import { type ComboPart, comboPartsOf } from './parts.js';
import { conflictsBetweenComboFlavors } from './rules.js';
import { comboFlavorListOf, comboPartsSchema } from './schema.js';

const shapeIssues = flavorPropertyValidator(comboPartsSchema);

/**
 * InfraKit's flavor that composes others. An instance is healthy when all parts report it healthy, and only one part
 * may form a cluster. The part with a quorum drains first, because it may refuse; the others follow in order.
 */
export const comboFlavor = (known: FlavorRegistry): Flavor => {
  const parts = (properties: Json) => comboPartsOf(properties, known);

  /** The first defined result among the parts. */
  const first = <T>(
    properties: Json,
    ask: (part: ComboPart, index: number) => T | undefined,
  ): T | undefined => {
    for (const [index, part] of parts(properties).entries()) {
      const said = ask(part, index);
      if (said !== undefined) return said;
    }
    return undefined;
  };

  const listIssues = (list: Json, allocation: Allocation): readonly InputIssue[] => {
    const shape = shapeIssues(list ?? []);
    if (shape.length > 0) return shape;
    const own = comboPartsSchema.parse(list).flatMap(({ Plugin, Properties = null }, index) => {
      const flavor = known.find(Plugin);
      if (flavor === undefined) return [notHere(Plugin, index, known)];
      return flavor.validate(Properties, allocation).map(({ path, message }) => ({
        path: pathText([index, 'Properties', ...parsePath(path)]),
        message,
      }));
    });
    return own.length > 0 ? own : conflictsBetweenComboFlavors(parts(list), allocation);
  };

  return {
    name: 'combo',

    documents: documentsOfFlavors(known),

    validate(properties, allocation) {
      const { list, path } = comboFlavorListOf(properties);
      return listIssues(list, allocation).map((issue) => ({
        ...issue,
        path: pathText([...path, ...parsePath(issue.path)]),
      }));
    },

    prepare: (properties, context, slot) => mergeComboScriptsAndTags(parts(properties), context, slot),

    scripts: (properties, context) =>
      userScriptsOfParts(parts(properties), context).map((script) => ({
        ...script,
        path: [...comboFlavorListOf(properties).path, ...script.path],
      })),

    probe: (properties, context, members) => ({
      kind: 'several',
      probes: parts(properties).map((part) => part.flavor.probe(part.properties, context, members)),
    }),

    ownCheck: (properties) =>
      parts(properties)
        .flatMap((part) => part.flavor.ownCheck?.(part.properties) ?? [])
        .join() || undefined,

    judge(properties, context, members, answer) {
      const all = parts(properties).map((part, index) =>
        part.flavor.judge(part.properties, context, members, answerTo(answer, index)),
      );
      const isQuorum = parts(properties).some((part) =>
        part.flavor.quorum(part.properties, context.allocation),
      );
      const reportsOn = (id: InstanceId) => all.flatMap((reports) => reports.get(id) ?? []);
      return new Map(members.map(({ id }) => [id, verdict(reportsOn(id), isQuorum)]));
    },

    members: (properties, context, answer, members) =>
      first(properties, (part, index) =>
        part.flavor.members(part.properties, context, answerTo(answer, index), members),
      ),

    admit: (properties, context, release) =>
      first(properties, (part) => part.flavor.admit?.(part.properties, context, release)),

    drain: (properties, context, member, ending) =>
      first(properties, (part) => part.flavor.drain(part.properties, context, member, ending)),

    drainSteps: (properties, context, member, leaving) => {
      const mayRefuse = (part: ComboPart) =>
        part.flavor.quorum(part.properties, context.allocation) !== undefined;
      const all = parts(properties);
      return [...all.filter(mayRefuse), ...all.filter((part) => !mayRefuse(part))].flatMap((part) =>
        drainStepsOf(part.flavor, part.properties, context, member, leaving),
      );
    },

    stop: (properties, context, member) =>
      first(properties, (part) => part.flavor.stop?.(part.properties, context, member)),

    bind: (properties, context) => first(properties, (part) => part.flavor.bind?.(part.properties, context)),

    tidy: (properties, context, terminatedMembers) =>
      first(properties, (part) => part.flavor.tidy?.(part.properties, context, terminatedMembers)),

    recover(properties, context, survivor, members) {
      const task = first(properties, (part) =>
        part.flavor.recover?.(part.properties, context, survivor, members),
      );
      return task ?? refuse('none of these flavors can be recovered');
    },

    fence: (properties, context, recovered) =>
      first(properties, (part) => part.flavor.fence?.(part.properties, context, recovered)),

    recovery: (properties) =>
      first(properties, (part) => part.flavor.recover && recoveryMethodOf(part.flavor, part.properties)) ??
      'manual',

    rotate(properties, context) {
      const task = first(properties, (part) => part.flavor.rotate?.(part.properties, context));
      return task ?? refuse('none of these flavors has join tokens');
    },

    joins: (properties) => parts(properties).flatMap((part) => part.flavor.joins?.(part.properties) ?? []),

    retire: (properties, context, address) =>
      first(properties, (part) => part.flavor.retire?.(part.properties, context, address)),

    backup: (properties, context, order) =>
      first(properties, (part) => part.flavor.backup?.(part.properties, context, order)),

    archive: (properties) => first(properties, (part) => part.flavor.archive?.(part.properties)),

    restore: (properties, context, url) =>
      first(properties, (part) => part.flavor.restore?.(part.properties, context, url)),

    restoresAlone: (properties) =>
      parts(properties).some((part) => part.flavor.restoresAlone?.(part.properties)),

    serverUnit: (properties) => first(properties, (part) => part.flavor.serverUnit?.(part.properties)),

    plugins: (properties) =>
      parts(properties).flatMap((part, index) =>
        (part.flavor.plugins?.(part.properties) ?? []).map((plugin) => ({
          ...plugin,
          path: pathText(['Properties', ...comboFlavorListOf(properties).path, index]),
        })),
      ),

    quorum: (properties, allocation) =>
      first(properties, (part) => part.flavor.quorum(part.properties, allocation)),

    encrypts: (properties) =>
      parts(properties).some((part) => part.flavor.encrypts?.(part.properties) === true),

    keepsVolumes: (properties) =>
      parts(properties).every((part) => part.flavor.keepsVolumes?.(part.properties) === true),

    canBeWarm: (properties) =>
      parts(properties).every((part) => part.flavor.canBeWarm?.(part.properties) === true),
    dataFolder: (properties) => first(properties, (part) => part.flavor.dataFolder?.(part.properties)),

    founding: (properties) => first(properties, (part) => part.flavor.founding?.(part.properties)),

    usesCluster: (properties, context) =>
      first(properties, (part) => part.flavor.usesCluster?.(part.properties, context)),

    sharing: (properties) => first(properties, (part) => part.flavor.sharing?.(part.properties)),

    cluster: (properties, context) =>
      first(properties, (part) => part.flavor.cluster?.(part.properties, context)),
  };
};

/** All documents of these flavors, each once. */
export const documentsOfFlavors = (flavors: FlavorRegistry): Flavor['documents'] => {
  const all = flavors.known.flatMap((name) => flavors.find(name)?.documents ?? []);
  return [...new Map(all.map((document) => [document.name, document])).values()];
};

const notHere = (plugin: string, index: number, known: FlavorRegistry): InputIssue => {
  const path = `[${index}].Plugin`;
  if (/^(?:flavor-|infrakit\/)?combo(?:\/combo)?$/.test(plugin))
    return { path, message: 'a combo cannot hold another: list its flavors in this one' };
  const meant = nearestSpelling(plugin, known.known);
  const hint = meant === undefined ? '' : `did you mean ${quotedValue(meant)}? `;
  return {
    path,
    message: `no flavor plugin ${quotedValue(plugin)}; ${hint}known: ${commaListText(known.known)}`,
  };
};

/**
 * Returns the health check answer of the combined flavor at this index. If the answer is not a list with one item for each flavor,
 * the result is empty.
 */
const answerTo = (answer: ProbeAnswer, index: number): ProbeAnswer =>
  (answer.kind === 'several' ? answer.answers[index] : undefined) ?? { kind: 'several', answers: [] };

/**
 * Merges the health reports of a combo's flavors. As in InfraKit, the first report that is not healthy decides. If the group has no
 * quorum to protect, an unhealthy report takes precedence over an unknown one.
 */
const verdict = (reports: readonly HealthReport[], isQuorum: boolean): HealthReport => {
  const failed = isQuorum ? undefined : reports.find(({ health }) => health === 'unhealthy');
  const unwell = failed ?? reports.find(({ health }) => health !== 'healthy');
  const output = reports.find((report) => report.output !== undefined)?.output;
  const gauges = reports.find((report) => report.gauges !== undefined)?.gauges;
  const printed = { ...(output !== undefined && { output }), ...(gauges && { gauges }) };
  if (unwell !== undefined) {
    const { initializing, ...unexcused } = unwell;
    const waitsForEc2 = reports.every((report) => report.health === 'healthy' || report.initializing);
    return leading({ ...(waitsForEc2 ? unwell : unexcused), ...printed }, reports);
  }
  const reason = [...new Set(reports.map((report) => report.reason))].join('; ');
  const waived = reports.some((report) => report.waived);
  const belowThreshold = reports.some((report) => report.belowThreshold);
  const flags = { ...(waived && { waived }), ...(belowThreshold && { belowThreshold }) };
  return leading({ health: 'healthy', reason, ...printed, ...flags }, reports);
};

const leading = (report: HealthReport, reports: readonly HealthReport[]): HealthReport =>
  reports.some(({ leader }) => leader) ? { ...report, leader: true } : report;

const refuse = (message: string): never => {
  throw new RefusedError(message);
};
