import { expect, it } from 'vitest';
import type { VolumeView } from '../../lib/app/api-types.js';
import { volumeListText } from '../../lib/cli/render/volumes.js';

const VOLUME: VolumeView = {
  ID: 'vol-1',
  Group: 'db',
  LogicalID: 'a',
  Name: 'data',
  State: 'available',
  Used: true,
  Zone: 'eu-west-1a',
};

const listed = (volume: VolumeView) => volumeListText([volume], { paint: (_, text) => text, width: 120 });

it('warns that a volume may have the only copy of its data when it offers to delete it', () => {
  const Delete = 'aws ec2 delete-volume --volume-id vol-1';
  expect(listed({ ...VOLUME, Used: false, Delete })).toMatch(/delete-volume.*only copy.*take a snapshot/s);
  expect(listed(VOLUME)).not.toContain('only copy');
});
