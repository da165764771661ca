import { networkInterfaces } from 'node:os';
import type { StartLocalPlugin } from '../../lib/local/instance-plugins/local-instance-plugin.js';
import { answerParameterCall } from '../../lib/local/real/parameter-endpoint.js';
import { dockerProvider } from '../../lib/providers/docker/docker-provider.js';
import type { LocalProvider, LocalProviderDependencies } from '../../lib/providers/local-provider.js';
import { vagrantProvider } from '../../lib/providers/vagrant/vagrant-provider.js';

const onThisMachine =
  (provider: (parts: LocalProviderDependencies) => LocalProvider): StartLocalPlugin =>
  ({ directory, cloud, say }) =>
    provider({
      directory,
      say,
      env: process.env,
      interfaces: networkInterfaces,
      parameterStore: (member, operation, json) =>
        answerParameterCall(cloud.clients(`node/${member}`).ssm, operation, json),
    });

/** The instance plugins that `holdfast up --instance-plugin NAME` starts without a source. */
export const BUILT_IN_INSTANCE_PLUGINS: Readonly<Record<string, StartLocalPlugin>> = {
  'instance-docker': onThisMachine(dockerProvider),
  'instance-vagrant': onThisMachine(vagrantProvider),
};
