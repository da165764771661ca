import type { InstanceCell } from '../../protocol.js';

/** An instance's links in the AWS console. */
export interface AwsLinks {
  readonly instance: string;
  /** The link to a Session Manager shell. */
  readonly shell: string;
}

/** The domains of the other partitions; AWS docs, "Endpoints and ARNs for AWS services in China" and "AWS GovCloud (US) endpoints". */
const DOMAINS = [
  { begins: 'cn-', domain: 'amazonaws.cn' },
  { begins: 'us-gov-', domain: 'amazonaws-us-gov.com' },
] as const;

/** Returns an instance's links in the AWS console, or `undefined` for a cell without an instance or a known region. */
export const awsLinks = ({ instance, zone = '' }: InstanceCell): AwsLinks | undefined => {
  // A zone's name begins with its region's, also that of a local zone: us-west-2-lax-1a.
  const region = /^[a-z]{2}(?:-[a-z]+)+-\d+/.exec(zone)?.[0];
  if (instance === undefined || region === undefined) return undefined;
  const domain = DOMAINS.find(({ begins }) => region.startsWith(begins))?.domain ?? 'aws.amazon.com';
  const console = `https://${region}.console.${domain}`;
  return {
    instance: `${console}/ec2/home?region=${region}#InstanceDetails:instanceId=${instance}`,
    shell: `${console}/systems-manager/session-manager/${instance}?region=${region}`,
  };
};
