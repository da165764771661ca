export interface Invocation {
  readonly name: 'group-api' | 'config-uploaded';
  readonly event: string;
}

export interface Call {
  readonly id: number;
  readonly service: 'ec2' | 'ssm' | 's3' | 'sqs' | 'events' | 'lambda';
  readonly operation: string;
  readonly input: unknown;
}

export interface Usage {
  readonly result: string;
  readonly cpuSeconds: number;
  /** The peak of resident memory. */
  readonly megabytes: number;
}

/** `text` is the body of an object, or the payload of a function's response. */
export type ToFunction =
  | Invocation
  | { readonly id: number; readonly output?: object; readonly text?: string; readonly error?: object };

export type FromFunction = Call | Usage;
