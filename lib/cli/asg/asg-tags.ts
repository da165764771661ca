import { MAX_USER_TAGS } from '../../config/ec2/ec2-instance.js';
import { forbiddenKeyError } from '../../config/read/key-problem.js';
import { RESERVED_TAGS, WARM_TAG } from '../../core/member/tags.js';
import type { AsgFacts } from './asg-facts.js';
import { applicableOmittedSettings, noteItemsOverListLimit, type TranslatedAsgSettings } from './leftover.js';

/**
 * Translates the instance tags of an Auto Scaling group and its launch template. The template's tags are copied, because Holdfast's
 * launch request has its own tag specifications. The group's tags take precedence (Auto Scaling User Guide, "Tag Auto Scaling
 * groups and instances").
 */
export function translateAsgTags({ group, template }: AsgFacts): TranslatedAsgSettings {
  const specified = (template?.TagSpecifications ?? []).flatMap(({ ResourceType, Tags = [] }) =>
    Tags.map(({ Key = '', Value = '' }) => ({ ResourceType, Key, Value })),
  );
  const ofGroup = (group.Tags ?? []).filter(({ Key = '' }) => !isOfAws(Key));
  const all = new Map(
    [
      ...specified.filter(({ ResourceType }) => ResourceType === 'instance'),
      ...ofGroup.filter(({ PropagateAtLaunch }) => PropagateAtLaunch),
    ].map(({ Key = '', Value = '' }) => [Key, Value]),
  );
  const reserved = [...all.keys()].filter(isReserved);
  const usable = [...all].filter(([key]) => !isReserved(key));
  // A group with a warm pool may have one tag fewer, because Holdfast adds a tag to warm instances.
  const most = MAX_USER_TAGS - (group.WarmPoolConfiguration === undefined ? 0 : 1);
  const ofOthers = specified.filter(
    ({ ResourceType = '', Key, Value }) =>
      ResourceType !== 'instance' && !(TAGGED_ALIKE.includes(ResourceType) && all.get(Key) === Value),
  );
  const ownKeys = ofGroup.flatMap(({ Key = '', PropagateAtLaunch }) => (PropagateAtLaunch ? [] : [Key]));
  return {
    keys: usable.length > 0 ? { Tags: Object.fromEntries(usable.slice(0, most)) } : {},
    left: [
      ...noteItemsOverListLimit(
        'Tags',
        usable.map(([key]) => key),
        most,
      ),
      ...applicableOmittedSettings(
        [reserved.length > 0, `Tags: ${reserved.join(', ')}`, 'a document cannot set these keys'],
        [
          ofOthers.length > 0,
          `TagSpecifications: ${ofOthers.map(({ ResourceType, Key }) => `${Key} of ${ResourceType}`).join(', ')}`,
          'volumes and network interfaces get the Tags of their instance; add these there if you need them',
        ],
        [
          ownKeys.length > 0,
          `Tags of the group alone: ${ownKeys.join(', ')}`,
          'a group has no tags; those of its instances are in the document',
        ],
      ),
    ],
  };
}

/** The resource types that Holdfast's launch tags with the same tags as the instance. */
const TAGGED_ALIKE = ['volume', 'network-interface'];

const isOfAws = (key: string): boolean => key.startsWith('aws:');

const isReserved = (key: string): boolean =>
  isOfAws(key.toLowerCase()) ||
  key === WARM_TAG ||
  RESERVED_TAGS.includes(key) ||
  forbiddenKeyError(key) !== undefined;
