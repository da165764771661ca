import type { Json, JsonObject } from '../../core/base/json.js';

/** Any instance of the local cloud, managed or not. */
export interface CloudInstance {
  readonly ID: string;
  readonly State: string;
  readonly Tags: Readonly<Record<string, string>>;
  readonly PrivateIP?: string;
  readonly Zone?: string;
  readonly InstanceType?: string;
  /** `Cloud.CutOff` has disconnected the instance. */
  readonly CutOff?: true;
}

export interface CloudResource {
  readonly ID: string;
  /** The resource's attributes, which depend on its kind. */
  readonly About: JsonObject;
}

export interface CloudFault {
  readonly id: number;
  readonly rule: Json;
  readonly usesLeft?: number;
  /** Milliseconds since 1970 on the local cloud's clock. */
  readonly until?: number;
}

/** The local cloud's own API at `/cloud`, which changes the account without involving the control plane. */
export interface CloudApi {
  'Cloud.List': { params: Record<string, never>; result: { Instances: readonly CloudInstance[] } };
  'Cloud.Terminate': { params: { ID: string }; result: unknown };
  'Cloud.Stop': { params: { ID: string }; result: unknown };
  /** An instance shuts itself down, as by its own `shutdown -h now`. */
  'Cloud.ShutDown': { params: { ID: string; JobDone?: boolean }; result: unknown };
  /** Starts a stopped instance. */
  'Cloud.Start': { params: { ID: string }; result: unknown };
  /** Sends a Spot interruption warning, and terminates the instance two minutes later. */
  'Cloud.Interrupt': { params: { ID: string }; result: unknown };
  /** Sends a rebalance recommendation for a Spot instance. */
  'Cloud.Rebalance': { params: { ID: string }; result: unknown };
  'Cloud.Tag': {
    params: { ID: string; Tags: Readonly<Record<string, string>> };
    result: { Tags: Readonly<Record<string, string>> };
  };
  'Cloud.Untag': {
    params: { ID: string; Keys: readonly string[] };
    result: { Tags: Readonly<Record<string, string>> };
  };
  /** Lists the account's other resources: `images`, `subnets` and so on. */
  'Cloud.Things': { params: { Kind: string }; result: { Things: readonly CloudResource[] } };
  /** Adds or updates such a resource. */
  'Cloud.Add': { params: { Kind: string; ID: string; Fields: JsonObject }; result: CloudResource };
  /** Calls an AWS operation as the account's owner. Dates are strings. */
  'Cloud.Call': {
    params: { Service: 'Auto Scaling' | 'EC2'; Operation: string; Input: Json };
    result: JsonObject;
  };
  /** Ends the software of a running instance; the instance lives on. */
  'Cloud.Kill': { params: { ID: string }; result: unknown };
  /** The host's process id of a real node's init. */
  'Cloud.Node': { params: { ID: string }; result: { Pid: number } };
  'Cloud.Fill': { params: { ID: string; Percent: number }; result: { Mount: string } };
  /** Cuts a running instance off the network. */
  'Cloud.CutOff': { params: { ID: string }; result: unknown };
  'Cloud.Reconnect': { params: { ID: string }; result: unknown };
  'Cloud.Zones': { params: Record<string, never>; result: { Zones: readonly string[] } };
  'Cloud.Clock': { params: Record<string, never>; result: CloudClock };
  /** Sets the speed of the clock: 0 stops it, 1 is real time, and more runs it faster. */
  'Cloud.SetSpeed': { params: { Speed: number }; result: CloudClock };
  /** Writes an object of the config bucket, as an upload to S3 would. */
  'Cloud.Put': {
    params: { Key: string; Text: string };
    result: { Key: string };
  };
  'Cloud.Get': { params: { Key: string }; result: { Key: string; Text: string } };
  /** Sets an alarm's state, and creates the alarm if needed. With `Rule` it is a composite alarm. */
  'Cloud.Alarm': {
    params: { Name: string; State?: string; Rule?: string };
    result: { Name: string; State: string };
  };
  /** Reads a queue's length. With `Messages` it sets the length, and creates the queue if needed. */
  'Cloud.Queue': {
    params: { Name: string; Messages?: number };
    result: { Name: string; URL: string; Messages: number };
  };
  /**
   * Reads the value that a metric reports each minute. `Value` sets it, and `none` stops the metric. The dimension
   * `TargetGroup` may be a plain name. With `Group`, the value is the group's total CPU, in per cent of one instance.
   */
  'Cloud.Metric': {
    params: {
      Namespace: string;
      Name: string;
      Dimensions?: Readonly<Record<string, string>>;
      Value?: number | 'none';
    };
    result: {
      Namespace: string;
      Name: string;
      Dimensions: Readonly<Record<string, string>>;
      Value?: number;
    };
  };
  /** Adds a fault. The rule is in the form that `parseFaultRule` of the local cloud reads. */
  'Cloud.Fault': { params: { Rule: Json }; result: { ID: number } };
  'Cloud.Faults': { params: Record<string, never>; result: { Faults: readonly CloudFault[] } };
  'Cloud.RemoveFault': { params: { ID: number }; result: { ID: number } };
  'Cloud.ClearFaults': { params: Record<string, never>; result: unknown };
}

export interface CloudClock {
  /** Milliseconds since 1970. */
  readonly Now: number;
  readonly Speed: number;
  /** The largest speed; absent where the speed cannot be changed. */
  readonly Fastest?: number;
}

export type CloudMethod = keyof CloudApi;
export type CloudParams<M extends CloudMethod> = CloudApi[M]['params'];
export type CloudResult<M extends CloudMethod> = CloudApi[M]['result'];
