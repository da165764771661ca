import { Aspects } from 'aws-cdk-lib';
import { Construct } from 'constructs';

/** Runs a step once the app is complete, and after the app's aspects have visited the existing children of `scope`. */
export function beforeSynth(scope: Construct, id: string, visit: () => void): void {
  // The aspect has the lowest priority value, because the CDK refuses a later aspect whose value is lower than that of one which
  // has already run.
  Aspects.of(new Construct(scope, id)).add({ visit }, { priority: 0 });
}
