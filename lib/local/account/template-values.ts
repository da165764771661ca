import { createHash } from 'node:crypto';

/** An account and region, with the physical names that CloudFormation would assign. */
export interface DeploymentTarget {
  readonly region: string;
  readonly account: string;
  readonly stackName?: string;
  /** Physical names by logical id, where they are not the logical id itself. */
  readonly names?: Readonly<Record<string, string>>;
  /** Values of the template's parameters. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** Returns the value of another stack's output, or `undefined` if it is not known. */
  readonly outputOf?: (wanted: StackOutputReference) => unknown;
}

export type StackOutputReference =
  | { readonly exported: string }
  | { readonly stack: string; readonly output: string };

export interface TemplateResource {
  readonly Type: string;
  readonly Properties?: Readonly<Record<string, unknown>>;
  readonly [other: string]: unknown;
}

export interface CloudFormationTemplate {
  readonly Resources: Readonly<Record<string, TemplateResource>>;
  readonly Mappings?: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
  readonly Outputs?: Readonly<
    Record<string, { readonly Value: unknown; readonly Export?: { readonly Name: unknown } }>
  >;
  readonly Parameters?: Readonly<Record<string, { readonly Type?: string; readonly Default?: unknown }>>;
}

type Attributes = Readonly<Record<string, string>> & { readonly Ref: string };

/** Resolves a template's intrinsic functions, and throws for an unsupported one. */
export class TemplateValueResolver {
  readonly #template: CloudFormationTemplate;
  readonly #place: DeploymentTarget;

  constructor(template: CloudFormationTemplate, place: DeploymentTarget) {
    this.#template = template;
    this.#place = place;
  }

  resolve(value: unknown): unknown {
    if (Array.isArray(value)) {
      return value.map((it) => this.resolve(it)).filter((it) => it !== NO_VALUE);
    }
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value);
    const [only] = entries;
    if (only && entries.length === 1 && (only[0] === 'Ref' || only[0].startsWith('Fn::'))) {
      return this.#intrinsic(only[0], only[1]);
    }
    return Object.fromEntries(
      entries.map(([key, it]) => [key, this.resolve(it)] as const).filter(([, it]) => it !== NO_VALUE),
    );
  }

  text(value: unknown): string {
    const resolved = this.resolve(value);
    if (typeof resolved !== 'string') throw new Error(`${JSON.stringify(value)} is not a string`);
    return resolved;
  }

  #list(value: unknown): readonly unknown[] {
    const resolved = this.resolve(value);
    if (!Array.isArray(resolved)) throw new Error(`${JSON.stringify(value)} is not a list`);
    return resolved;
  }

  #intrinsic(name: string, argument: unknown): unknown {
    const [first, second] = Array.isArray(argument) ? argument : [argument];
    switch (name) {
      case 'Ref':
        return this.#reference(String(argument));
      case 'Fn::GetAtt': {
        const [id = '', attribute = ''] = Array.isArray(argument)
          ? argument.map(String)
          : String(argument).split('.');
        return this.#attribute(id, attribute);
      }
      case 'Fn::FindInMap': {
        const [mapping = '', key = '', attribute = ''] = this.#list(argument).map(String);
        const value = this.#template.Mappings?.[mapping]?.[key]?.[attribute];
        if (value === undefined)
          throw new Error(`the template has no mapping ${mapping}.${key}.${attribute}`);
        return value;
      }
      case 'Fn::Join':
        return this.#list(second).join(this.text(first));
      case 'Fn::Select':
        return this.#list(second)[Number(this.resolve(first))];
      case 'Fn::Split':
        return this.text(second).split(this.text(first));
      case 'Fn::Sub':
        return this.#substituted(this.text(first), second);
      case 'Fn::GetAZs':
        return ['a', 'b', 'c'].map((zone) => `${this.text(argument) || this.#place.region}${zone}`);
      case 'Fn::ImportValue':
        return this.#place.outputOf?.({ exported: this.text(argument) }) ?? this.text(argument);
      case 'Fn::GetStackOutput': {
        const [stack, output] = [
          this.text(Object(argument).StackName),
          this.text(Object(argument).OutputName),
        ];
        const value = this.#place.outputOf?.({ stack, output });
        if (value === undefined)
          throw new Error(`no template beside it has the output ${output} of stack ${stack}`);
        return value;
      }
      default:
        throw new Error(`the local cloud does not know ${name}`);
    }
  }

  #substituted(text: string, variables: unknown): string {
    const own = (typeof variables === 'object' && variables !== null ? variables : {}) as Record<
      string,
      unknown
    >;
    return text.replace(/\$\{([^{}]+)\}/g, (_, name: string) => {
      if (name.startsWith('!')) return `\${${name.slice(1)}}`;
      if (name in own) return this.text(own[name]);
      const [id = '', attribute] = name.split('.');
      return attribute ? this.#attribute(id, attribute) : this.text({ Ref: name });
    });
  }

  #reference(id: string): unknown {
    const { region, account, parameters, stackName = 'Stack' } = this.#place;
    const pseudo: Readonly<Record<string, unknown>> = {
      'AWS::Region': region,
      'AWS::AccountId': account,
      'AWS::Partition': 'aws',
      'AWS::URLSuffix': 'amazonaws.com',
      'AWS::StackName': stackName,
      'AWS::StackId': `arn:aws:cloudformation:${region}:${account}:stack/${stackName}/51af3dc0-da77-11e4-872e-1234567db123`,
      'AWS::NoValue': NO_VALUE,
    };
    if (id in pseudo) return pseudo[id];
    const { Type, Default } = this.#template.Parameters?.[id] ?? {};
    const parameter = parameters?.[id] ?? Default;
    if (parameter === undefined) return this.#attributes(id).Ref;
    // The CDK's `MachineImage` declares such a parameter. The commit resolves the alias instead of CloudFormation.
    return Type === 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>'
      ? `resolve:ssm:${parameter}`
      : parameter;
  }

  #attribute(id: string, attribute: string): string {
    const value = this.#attributes(id)[attribute];
    if (value === undefined) throw new Error(`the local cloud does not know attribute ${attribute} of ${id}`);
    return value;
  }

  #attributes(id: string): Attributes {
    const resource = this.#template.Resources[id];
    if (!resource) throw new Error(`the template has no "${id}"`);
    const { region, account, names } = this.#place;
    const name = names?.[id] ?? id;
    const arn = (service: string, rest: string) => `arn:aws:${service}:${region}:${account}:${rest}`;
    const named = (service: string, rest: string): Attributes => ({ Ref: name, Arn: arn(service, rest) });
    const property = (key: string) => this.resolve(resource.Properties?.[key]);
    switch (resource.Type) {
      case 'AWS::DynamoDB::Table':
        return named('dynamodb', `table/${name}`);
      case 'AWS::S3::Bucket': {
        const bucket = names?.[id] ?? name.toLowerCase();
        return { Ref: bucket, Arn: `arn:aws:s3:::${bucket}` };
      }
      case 'AWS::SQS::Queue':
        return {
          Ref: `https://sqs.${region}.amazonaws.com/${account}/${name}`,
          Arn: arn('sqs', name),
          QueueName: name,
        };
      case 'AWS::Lambda::Function':
        return named('lambda', `function:${name}`);
      case 'AWS::Lambda::Version':
        return { Ref: `${arn('lambda', 'function:')}${property('FunctionName')}:1`, Version: '1' };
      case 'AWS::Lambda::Alias':
        return { Ref: `${arn('lambda', 'function:')}${property('FunctionName')}:${property('Name')}` };
      case 'AWS::IAM::Role':
        return { Ref: name, Arn: `arn:aws:iam::${account}:role/${name}` };
      case 'AWS::IAM::InstanceProfile':
        return { Ref: name, Arn: `arn:aws:iam::${account}:instance-profile/${name}` };
      case 'AWS::SSM::Document':
        return { Ref: resource.Properties?.Name === undefined ? name : String(property('Name')) };
      case 'AWS::SNS::Topic':
        return { Ref: arn('sns', name), TopicArn: arn('sns', name), TopicName: name };
      case 'AWS::Logs::LogGroup':
        return named('logs', `log-group:${name}:*`);
      case 'AWS::Events::Rule':
        return named('events', `rule/${name}`);
      case 'AWS::StepFunctions::StateMachine': {
        const machine = arn('states', `stateMachine:${name}`);
        return { Ref: machine, Arn: machine, Name: name };
      }
      case 'AWS::EC2::SecurityGroup':
        return { Ref: name, GroupId: name };
      case 'AWS::EC2::VPC':
        return { Ref: name, VpcId: name, CidrBlock: String(property('CidrBlock')) };
      case 'AWS::EC2::Subnet':
        return { Ref: name, SubnetId: name, AvailabilityZone: String(property('AvailabilityZone')) };
      case 'AWS::ElasticLoadBalancingV2::TargetGroup': {
        // A target group's name has up to 32 characters, and its ARN ends with 16 digits.
        const path = `targetgroup/${name.slice(-32)}/${id16(name)}`;
        return {
          Ref: arn('elasticloadbalancing', path),
          TargetGroupArn: arn('elasticloadbalancing', path),
          TargetGroupFullName: path,
        };
      }
      case 'AWS::KMS::Key':
        return { Ref: name, KeyId: name, Arn: arn('kms', `key/${name}`) };
      case 'AWS::EC2::NetworkInterface':
        return { Ref: name, Id: name };
      case 'AWS::CloudWatch::Alarm':
      case 'AWS::CloudWatch::CompositeAlarm': {
        const alarm = String(property('AlarmName') ?? name);
        return { Ref: alarm, Arn: arn('cloudwatch', `alarm:${alarm}`) };
      }
      case 'AWS::ElasticLoadBalancingV2::LoadBalancer': {
        const path = `${property('Type') === 'network' ? 'net' : 'app'}/${name.slice(-32)}/${id16(name)}`;
        const Ref = arn('elasticloadbalancing', `loadbalancer/${path}`);
        return {
          Ref,
          LoadBalancerArn: Ref,
          LoadBalancerFullName: path,
          DNSName: `${name.toLowerCase()}.invalid`,
        };
      }
      default:
        throw new Error(`the local cloud does not know what a reference to ${resource.Type} gives`);
    }
  }
}

const id16 = (name: string): string => createHash('sha256').update(name).digest('hex').slice(0, 16);

const NO_VALUE = Symbol('AWS::NoValue');
