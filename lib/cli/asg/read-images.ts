import type { Image } from '@aws-sdk/client-ec2';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import type { AsgAccount } from './asg-facts.js';

/** EC2's limit on the values of one filter. */
const FILTER_VALUES = 200;

/** The images among `ids` that still exist, deprecated and disabled ones included. A filter, unlike `ImageIds`, tolerates unknown ids. */
export async function readImages(
  { ec2: client }: AsgAccount,
  ids: readonly string[],
): Promise<readonly Image[]> {
  const { paginateDescribeImages } = await import('@aws-sdk/client-ec2');
  const found: Image[] = [];
  for (const some of splitIntoChunks([...new Set(ids)], FILTER_VALUES)) {
    const Filters = [{ Name: 'image-id', Values: [...some] }];
    const input = { Filters, IncludeDeprecated: true, IncludeDisabled: true };
    for await (const { Images = [] } of paginateDescribeImages({ client }, input)) found.push(...Images);
  }
  // DescribeImages: "Recently deregistered images appear in the returned results for a short interval".
  return found.filter(({ State }) => State !== 'deregistered');
}
