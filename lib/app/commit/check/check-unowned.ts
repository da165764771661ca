import { parsePluginListing } from '../../../core/member/plugin-listing.js';
import { GROUP_TAG, STACK_TAG } from '../../../core/member/tags.js';
import { instancePluginOf } from '../../../core/spec/instance-plugin.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import { plural } from '../../../core/text/plural.js';
import { isInconclusiveError } from '../../health/start-command.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitFindings } from '../findings.js';

const MAX_NAMED = 10;

/**
 * Warns, and asks for confirmation, if an instance plugin already has instances with a new group's tag and no owner, such as those
 * that InfraKit launched. Holdfast cannot adopt them, so it would launch a second set beside them.
 */
export const checkUnownedInstances = async (
  { record, revision: { spec }, adoption, origin }: CommitEffects,
  { instancePlugins }: Runtime,
): Promise<CommitFindings> => {
  const plugin = instancePluginOf(spec);
  if (plugin === undefined || (record !== undefined && record.watch !== 'destroyed')) return {};
  const listing = await instancePlugins
    .call(plugin, 'Instance.DescribeInstances', { Tags: { [GROUP_TAG]: spec.id }, Properties: false })
    .then(parsePluginListing, (error: Error) => {
      if (!isInconclusiveError(error)) throw error;
      return error.message;
    });
  const tag = `${GROUP_TAG}=${spec.id}`;
  if (typeof listing === 'string')
    return { warnings: [`not checked whether ${plugin} already has instances with ${tag}: ${listing}`] };
  // The tags are compared again, because a plugin may ignore the filter.
  const ids = listing.descriptions
    .filter(({ Tags, State }) => Tags[GROUP_TAG] === spec.id && !Tags[STACK_TAG] && State !== 'ending')
    .map(({ ID }) => ID);
  if (ids.length === 0) return {};
  const found = `${plugin} already has ${plural(ids.length, 'instance')} with ${tag} (${truncatedListText(ids, MAX_NAMED)}); Holdfast neither adopts nor destroys such instances, and launches its own in addition`;
  // No confirmation is needed if the commit adopts instances: the group is then being restored after the loss of its record.
  if (adoption.ids.length > 0) return { warnings: [found] };
  if (origin.upload === undefined) return { warnings: [found], questions: [found] };
  const message = `${found}. An upload cannot confirm that: delete them, or make the first commit with "holdfast group commit"`;
  return { issues: [{ path: 'Properties.Instance.Plugin', message }] };
};
