import { expect, it } from 'vitest';
import { templateEnvironment } from '../../bench/environment.js';
import { ENVIRONMENT_VARIABLES, type FunctionName } from '../../lib/core/deployment.js';
import { deployLocalControlPlane } from '../../lib/local/deploy-local.js';
import { aCloud } from '../local/a-cloud.js';
import { planeTemplate } from '../support/scenario/scenario-template.js';

it("gives each function of the bench the template's variables", async () => {
  const { functions, ofType } = planeTemplate('holdfast-a');
  const resources = new Map(ofType('AWS::Lambda::Function'));
  const { environment: names } = await deployLocalControlPlane(await aCloud(), 'bench', () => async () => {});
  for (const [name, logicalId] of Object.entries(functions)) {
    const { Variables } = Object(resources.get(logicalId)?.Environment);
    const settings = Object.entries(Variables).filter(
      ([key]) => key.startsWith('HOLDFAST_') && !(key in names),
    );
    expect(templateEnvironment(name as FunctionName, {}), name).toEqual({
      ...Object.fromEntries(settings),
      [ENVIRONMENT_VARIABLES.instanceProfile]: expect.stringContaining(':instance-profile/'),
    });
  }
});
