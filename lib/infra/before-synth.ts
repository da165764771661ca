import { Aspects } from 'aws-cdk-lib';
import { Construct } from 'constructs';

/** Runs a step once the app is complete, and after the app's aspects have visited the existing children of `scope`. */
export function beforeSynth(scope: Construct, id: string, visit: () => void): void {
  // The CDK refuses a later aspect with a lower priority than one that has run, so this has the lowest.
  Aspects.of(new Construct(scope, id)).add({ visit }, { priority: 0 });
}
