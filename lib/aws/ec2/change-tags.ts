import {
  CreateTagsCommand,
  DeleteTagsCommand,
  type EC2Client,
  EC2ServiceException,
} from '@aws-sdk/client-ec2';
import type { TagChange } from '../../core/tags/tag-changes.js';
import type { TagOutcome } from '../../ports/instance-provider.js';
import { ec2ErrorKindOf, ec2ErrorText } from './ec2-errors.js';

/** Makes one call of CreateTags or DeleteTags. Without tags, DeleteTags would remove all of them (EC2 API Reference), so no call is made. */
export const changeTags = async (
  client: EC2Client,
  resources: readonly string[],
  change: TagChange,
): Promise<TagOutcome> => {
  const Resources = [...resources];
  const Tags =
    change.kind === 'set'
      ? Object.entries(change.tags).map(([Key, Value]) => ({ Key, Value }))
      : change.keys.map((Key) => ({ Key }));
  if (Tags.length === 0) return { kind: 'done' };
  try {
    if (change.kind === 'set') await client.send(new CreateTagsCommand({ Resources, Tags }));
    else await client.send(new DeleteTagsCommand({ Resources, Tags }));
    return { kind: 'done' };
  } catch (error) {
    const meaning = ec2ErrorKindOf(error);
    const reason = ec2ErrorText(error);
    if (meaning === 'throttled' || meaning === 'unanswered') return { kind: 'later', reason };
    if (!(error instanceof EC2ServiceException)) throw error;
    return { kind: error.name.endsWith('.NotFound') ? 'not-found' : 'refused', reason };
  }
};
