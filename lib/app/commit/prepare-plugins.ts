import { HoldfastError, InvalidInputError, RefusedError } from '../../core/base/errors.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { PreparedFlavorOutputs, ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import {
  buildPreparedFlavorOutputs,
  type FlavorToPrepare,
  preparedOutputFor,
} from '../../core/spec/prepared.js';
import { type DocumentPath, parsePath, pathText } from '../../core/text/issue-path.js';
import { nearestSpelling } from '../../core/text/nearest.js';
import { commaListText, quotedValue } from '../../core/text/schema-issues.js';
import type { BootScriptAndTags, UsedFlavorPlugin } from '../../ports/flavor.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import { isInconclusiveError } from '../health/start-command.js';
import { callFlavorPluginPrepare, flavorPluginsOf } from '../plugin-pins.js';
import type { Runtime } from '../runtime.js';
import type { CommitFindings } from './findings.js';
import type { CommitOrigin } from './origin.js';

/** How many pets are prepared concurrently, and for how long a commit starts new preparations. */
const PETS_PREPARED_AT_ONCE = 10;
const PREPARING_MS = 25_000;

export interface FlavorPluginResults extends CommitFindings {
  readonly pins: Pick<ValuesResolvedAtCommit, 'prepared'>;
}

interface PluginSlot extends FlavorToPrepare {
  readonly flavor: UsedFlavorPlugin;
}

/**
 * Has flavor plugins validate a group, and prepare the boot script and tags for each logical ID, or once for a group with a `Size`.
 * Stored results are reused, so that a group whose plugin is down can still be scaled. No plugin is called for a revision that was
 * committed before.
 * @throws {InvalidInputError} when a plugin rejects the spec, or a required plugin does not respond.
 */
export const prepareByFlavorPlugins = async (
  runtime: Runtime,
  { spec }: ParsedSpec,
  origin: CommitOrigin,
  known: PreparedFlavorOutputs | undefined,
): Promise<FlavorPluginResults> => {
  const parts = flavorPluginsOf(runtime, spec);
  if (parts.length === 0) return { pins: {}, says: [], warnings: [] };
  const { allocation } = spec;
  const slots = allocation.kind === 'size' ? [undefined] : allocation.logicalIds;
  const places = parts.flatMap((flavor) => slots.map((slot): PluginSlot => ({ flavor, slot })));
  const open = places.filter((place) => preparedOutputFor(known, place) === undefined);
  const isCommittedBefore = origin.pins !== undefined && open.length === 0;
  const warnings: string[] = [];
  const issues: InputIssue[] = [];
  const says: string[] = [];
  for (const part of isCommittedBefore ? [] : parts) {
    const isNeeded = open.some(({ flavor }) => flavor === part);
    const wrong = await findProblem(runtime, part, spec.allocation);
    if (wrong === undefined) {
      const [place] = places.filter(({ flavor }) => flavor === part);
      if (!isNeeded && place !== undefined) says.push(...(await explainDrift(runtime, spec, place, known)));
    } else if (isNeeded || wrong.isRefusal)
      issues.push(flavorPluginIssue(spec.id, part, wrong.path, wrong.message));
    else warnings.push(`${wrong.message}; what it prepared before stays`);
  }
  if (issues.length > 0) throw new InvalidInputError(issues);
  const until = runtime.clock.now() + PREPARING_MS;
  const all = await mapConcurrently(PETS_PREPARED_AT_ONCE, places, async (place) => {
    const before = preparedOutputFor(known, place);
    if (before !== undefined) return { ...place, prepared: before };
    const prepared = await tryToPrepare(runtime, spec, place, until);
    if ('message' in prepared)
      issues.push(flavorPluginIssue(spec.id, place.flavor, ['Properties'], prepared.message));
    return { ...place, prepared: 'message' in prepared ? { init: '', tags: {} } : prepared };
  });
  if (issues.length > 0) throw new InvalidInputError(issues);
  return { pins: { prepared: buildPreparedFlavorOutputs(all) }, says, warnings };
};

const flavorPluginIssue = (
  id: string,
  { path }: UsedFlavorPlugin,
  below: DocumentPath,
  message: string,
): InputIssue => ({
  path: pathText(['groups', id, 'Properties', 'Flavor', ...parsePath(path), ...below]),
  message,
});

interface FlavorPluginProblem {
  readonly path: DocumentPath;
  readonly message: string;
  /** The plugin responded and rejected the spec. */
  readonly isRefusal: boolean;
}

const findProblem = async (
  { plugins, flavors }: Runtime,
  { plugin, properties }: UsedFlavorPlugin,
  allocation: ParsedSpec['spec']['allocation'],
): Promise<FlavorPluginProblem | undefined> => {
  if (!plugins.names.includes(plugin)) {
    const known = [...flavors.known, ...plugins.names].sort();
    const meant = nearestSpelling(plugin, known);
    const hint = meant === undefined ? '' : `did you mean ${quotedValue(meant)}? `;
    const message = `this control plane has no flavor ${quotedValue(plugin)}; ${hint}known: ${commaListText(known)}`;
    return { path: ['Plugin'], message, isRefusal: false };
  }
  try {
    await plugins.validate({ plugin, properties }, allocation);
    return undefined;
  } catch (error) {
    if (!isInconclusiveError(error) || !(error instanceof Error)) throw error;
    return { path: ['Properties'], message: error.message, isRefusal: error instanceof RefusedError };
  }
};

const tryToPrepare = async (
  runtime: Runtime,
  spec: ParsedSpec['spec'],
  place: PluginSlot,
  until: number,
): Promise<BootScriptAndTags | { readonly message: string }> => {
  const where = place.slot === undefined ? '' : ` for ${place.slot}`;
  if (runtime.clock.now() >= until)
    return {
      message: `${place.flavor.plugin} took too long to prepare all places: nothing is there${where}`,
    };
  try {
    return await callFlavorPluginPrepare(runtime, spec, place);
  } catch (error) {
    if (!isInconclusiveError(error) || !(error instanceof HoldfastError)) throw error;
    return { message: `nothing is prepared${where}: ${error.message}` };
  }
};

/**
 * Returns a plan line if a flavor plugin now returns another boot script or other tags than the stored ones. A new plugin version
 * replaces no instance until the group is restarted.
 */
const explainDrift = async (
  runtime: Runtime,
  spec: ParsedSpec['spec'],
  place: PluginSlot,
  known: PreparedFlavorOutputs | undefined,
): Promise<readonly string[]> => {
  const now = await tryToPrepare(runtime, spec, place, Number.POSITIVE_INFINITY);
  const before = preparedOutputFor(known, place);
  if ('message' in now || before === undefined || isSame(now, before)) return [];
  return [
    `${place.flavor.plugin} prepares instances differently by now: group restart ${spec.id} replaces them`,
  ];
};

const isSame = (one: BootScriptAndTags, other: BootScriptAndTags): boolean =>
  one.init === other.init &&
  JSON.stringify(Object.entries(one.tags).sort()) === JSON.stringify(Object.entries(other.tags).sort());
