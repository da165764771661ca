import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';

/** A CloudFormation template. Any of its parts may be missing or malformed. */
export type CfnTemplate = JsonObject;

/** The state of a stack in CloudFormation before a deployment. A stack that does not exist has an empty template. */
export interface DeployedStack {
  readonly template: CfnTemplate;
  /** Physical IDs, by logical ID. */
  readonly resources: ReadonlyMap<string, string>;
  /** The values of parameters and pseudo parameters in the last deployment. */
  readonly parameters: ReadonlyMap<string, string>;
  /** The values of the parameters in the next deployment, unless its command line sets others. */
  readonly nextParameters: ReadonlyMap<string, string>;
  readonly exports: ReadonlyMap<string, string>;
  /** The stacks of this region whose outputs it reads with `Fn::GetStackOutput`, by name. */
  readonly producers: ReadonlyMap<string, ProducerStack>;
}

/** A stack whose outputs another stack reads. Unlike an export, an output can change while it is in use. */
export interface ProducerStack {
  readonly outputs: ReadonlyMap<string, string>;
  /** The outputs that deploying the app may change. */
  readonly changing: ReadonlySet<string>;
  /** Whether this stack was deployed later than the stack that reads its outputs, so that the reader may still use their old values. */
  readonly isNewer: boolean;
}

export const asObjectOrEmpty = (value: Json | undefined): JsonObject => (isJsonObject(value) ? value : {});

/** The entries of a section, such as `Resources`. */
export const templateSectionOf = (template: CfnTemplate, name: string): ReadonlyMap<string, JsonObject> =>
  new Map(Object.entries(asObjectOrEmpty(template[name])).map(([id, entry]) => [id, asObjectOrEmpty(entry)]));
