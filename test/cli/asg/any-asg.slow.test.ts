import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { renderLaunchRequest } from '../../../lib/aws/ec2/render-launch.js';
import { thoroughly } from '../../support/thorough.js';
import { anyAsg, anyUserData } from './any-asg.js';
import { CONFIGURATION, imported, translate } from './translated.js';

const runs = (few: number) => ({ seed: 31, numRuns: thoroughly(5 * few, few) });

/** The RunInstances request that the control plane sends for a document. */
const requestOf = ({ spec }: ReturnType<typeof imported>) =>
  renderLaunchRequest(
    {
      ...{ group: spec.id, properties: spec.instance.properties, configHash: spec.configHash },
      ...{ pins: { images: {}, subnets: [] }, tags: {}, init: '' },
    },
    { stack: 'Holdfast' },
  );

describe('import asg, for any Auto Scaling group', () => {
  it('writes a valid document, whose launches keep the metadata options', () => {
    fc.assert(
      fc.property(anyAsg, (facts) => {
        const document = imported(facts);
        const { State: _, ...own } = {
          State: '',
          ...(facts.configuration ?? facts.template)?.MetadataOptions,
        };
        const HttpTokens = facts.metadata?.HttpTokens;
        expect(requestOf(document).MetadataOptions).toMatchObject({
          ...(HttpTokens && { HttpTokens }),
          ...own,
        });
      }),
      runs(80),
    );
  });

  it('passes user data on byte for byte', () => {
    fc.assert(
      fc.property(anyUserData, (bytes) => {
        const UserData = bytes.toString('base64');
        const document = translate(
          { LaunchTemplate: undefined },
          { configuration: { ...CONFIGURATION, UserData } },
        );
        expect(requestOf(document).UserData ?? '').toBe(UserData);
      }),
      runs(50),
    );
  });
});
