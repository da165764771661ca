import { App, Fn, Stack } from 'aws-cdk-lib';
import { AVAILABILITY_ZONE_FALLBACK_CONTEXT_KEY } from 'aws-cdk-lib/cx-api';
import { SwarmCluster } from 'holdfast';

const env = { account: process.env.CDK_DEFAULT_ACCOUNT ?? '', region: process.env.CDK_DEFAULT_REGION ?? '' };
const stack = new Stack(new App(), 'Swarm', env.account === '' ? {} : { env });

// Three managers need three zones. Without an account to ask, the CDK would assume two.
const firstThree = [0, 1, 2].map((index) => Fn.select(index, Fn.getAzs()));
stack.node.setContext(AVAILABILITY_ZONE_FALLBACK_CONTEXT_KEY, firstThree);

// A new worker joins before an old one is drained. To shrink a group, add `Allow: ['shrink']`.
const properties = { Updating: { MaxSurge: 1, MaxUnavailable: 0 } };

new SwarmCluster(stack, 'swarm', {
  // A new manager must stay healthy for three minutes, so that a release that crashes late stops after one.
  managers: { size: 3, properties: { Updating: { Duration: '3m' } } },
  workers: {
    web: { size: 2, labels: { tier: 'web' }, properties },
    batch: { size: 1, instanceType: 't4g.small', properties },
  },
  publish: [80],
});
