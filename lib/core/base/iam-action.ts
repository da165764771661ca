/** The IAM prefixes that are not the SDK's name of the service in lower case. */
const PREFIXES: Readonly<Record<string, string>> = {
  'Auto Scaling': 'autoscaling',
  'Elastic Load Balancing v2': 'elasticloadbalancing',
  EventBridge: 'events',
  SFN: 'states',
};

/** The API operations whose IAM action has a different name, each mapped to that action. */
const ACTIONS: Readonly<Record<string, string>> = {
  'lambda:Invoke': 'lambda:InvokeFunction',
  's3:HeadObject': 's3:GetObject',
  's3:ListObjectsV2': 's3:ListBucket',
  's3:ListObjectVersions': 's3:ListBucketVersions',
  'sqs:SendMessageBatch': 'sqs:SendMessage',
};

/** The IAM action of an SDK call, such as `events:PutEvents` for `EventBridge` and `PutEvents`. */
export const iamAction = (service: string, operation: string, input?: unknown): string => {
  const name = `${PREFIXES[service] ?? service.toLowerCase()}:${operation}`;
  const action = ACTIONS[name] ?? name;
  return action === 's3:GetObject' && Object(input).VersionId !== undefined ? 's3:GetObjectVersion' : action;
};
