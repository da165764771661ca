import { GetObjectCommand, NoSuchKey, PutObjectCommand, type S3Client } from '@aws-sdk/client-s3';
import { type InputIssue, issueText } from '../core/base/issue.js';
import type { JsonObject } from '../core/base/json.js';
import { LIVE_STATES } from '../core/member/instance.js';
import { JOB_DONE_TAG_VALUE, JOB_TAG } from '../core/member/tags.js';
import { ACCOUNT_RESOURCE_KINDS, addAccountResource, listAccountResourcesOfKind } from './account/account.js';
import { ALARM_STATES } from './cloudwatch/alarm.js';
import { completeMetricIdentity } from './cloudwatch/metric-names.js';
import { parseFaultRule } from './faults/fault-rule.js';
import type { RuleBasedFaultInjector } from './faults/faults.js';
import type { MachineFaults } from './faults/machine-faults.js';
import type { LocalCloud } from './local-cloud.js';
import type { SdkOperationHandler } from './route-client.js';
import type { JsonEndpoint } from './serve.js';
import { fillQueue, validateQueueFill } from './sqs/fill-queue.js';
import { queueUrl } from './sqs/local-sqs.js';
import type { ClockPersister } from './time/keep-time.js';
import type { AdjustableSpeedClock } from './time/paced-clock.js';

type Params = Readonly<Record<string, unknown>>;

/** An error in a request, which is returned to the caller. */
class CloudRefusal extends Error {
  readonly issues: readonly InputIssue[];
  constructor(message: string, name = 'Refused', issues: readonly InputIssue[] = []) {
    super(message);
    this.name = name;
    this.issues = issues;
  }
}

/** Controls the speed of the cloud's clock. It is absent when the cloud uses the system clock. */
export interface ClockSpeedControl {
  readonly clock: AdjustableSpeedClock;
  readonly keeper: Pick<ClockPersister, 'setSpeed'>;
}

/** The clock's highest speed. At a higher one, the functions' real CPU time would exceed their timeouts. */
const FASTEST = 10;

/** The JSON-RPC endpoint for changing the local account from outside Holdfast, and for injecting faults. */
export const cloudEndpoint = (
  cloud: LocalCloud,
  faults: RuleBasedFaultInjector,
  bucket: string,
  machines?: MachineFaults,
  speed?: ClockSpeedControl,
): JsonEndpoint => {
  const { s3 } = cloud.clients('somebody');
  const known = (params: Params): string => {
    const id = params.ID;
    if (typeof id !== 'string' || cloud.ec2.instance(id) === undefined) {
      throw new CloudRefusal(
        `no instance "${String(id)}" in the local cloud; see "holdfast cloud ls"`,
        'NotFound',
      );
    }
    return id;
  };
  const befall = (what: 'kill' | 'cutOff' | 'reconnect') => async (params: Params) => {
    const id = known(params);
    if (machines === undefined) throw new CloudRefusal('no software runs on the instances of this cloud');
    if (cloud.ec2.instance(id)?.state !== 'running') throw new CloudRefusal(`"${id}" is not running`);
    await machines[what](id);
    return { ID: id };
  };
  const knownSpot = (params: Params): string => {
    const id = known(params);
    const instance = cloud.ec2.instance(id);
    if (instance?.state !== 'running') throw new CloudRefusal(`"${id}" is not running`);
    if (instance.spotRequest === undefined)
      throw new CloudRefusal(`"${id}" is on-demand: EC2 interrupts only Spot instances`);
    return id;
  };
  const methods: Readonly<Record<string, (params: Params) => unknown>> = {
    'Cloud.List': () => {
      const cutOff = new Set(machines?.cutOffNow() ?? []);
      return {
        Instances: cloud.ec2
          .instances()
          .map((instance) => ({ ...viewOf(instance), ...(cutOff.has(instance.id) ? { CutOff: true } : {}) })),
      };
    },
    'Cloud.Zones': () => ({ Zones: [...new Set(cloud.ec2.world().subnets.map(({ zone }) => zone))].sort() }),
    'Cloud.Clock': () => ({
      Now: cloud.clock.now(),
      Speed: speed?.clock.speed ?? 1,
      ...(speed === undefined ? {} : { Fastest: FASTEST }),
    }),
    'Cloud.SetSpeed': ({ Speed }) => {
      if (speed === undefined) throw new CloudRefusal('this cloud runs on the time of its real nodes');
      if (typeof Speed !== 'number' || !(Speed >= 0 && Speed <= FASTEST)) {
        throw new CloudRefusal(
          `Speed is ${JSON.stringify(Speed)}; give a number from 0, which stops the clock, to ${FASTEST}`,
          'InvalidInput',
        );
      }
      speed.keeper.setSpeed(Speed);
      return { Now: cloud.clock.now(), Speed };
    },
    'Cloud.Terminate': (params) => {
      const id = known(params);
      cloud.ec2.others.terminate(id);
      return { ID: id };
    },
    'Cloud.Stop': (params) => {
      const id = known(params);
      if (!LIVE_STATES.includes(cloud.ec2.instance(id)?.state ?? 'terminated'))
        throw new CloudRefusal(`"${id}" is already terminated`);
      cloud.ec2.others.stop(id);
      return { ID: id };
    },
    'Cloud.ShutDown': (params) => {
      const id = known(params);
      if (params.JobDone === true && cloud.ec2.instance(id)?.state === 'running')
        cloud.ec2.others.tag(id, { [JOB_TAG]: JOB_DONE_TAG_VALUE });
      cloud.ec2.others.shutDown(id);
      return { ID: id };
    },
    'Cloud.Start': (params) => {
      const id = known(params);
      cloud.ec2.others.start(id);
      return { ID: id };
    },
    'Cloud.Interrupt': (params) => {
      const id = knownSpot(params);
      cloud.ec2.others.interruptSpot(id);
      return { ID: id };
    },
    'Cloud.Rebalance': (params) => {
      const id = knownSpot(params);
      cloud.ec2.others.recommendRebalance(id);
      return { ID: id };
    },
    'Cloud.Tag': (params) => {
      const id = known(params);
      cloud.ec2.others.tag(id, textsOf('Tags', params.Tags));
      return { ID: id, Tags: cloud.ec2.instance(id)?.tags };
    },
    'Cloud.Untag': (params) => {
      const id = known(params);
      const keys = Array.isArray(params.Keys) ? params.Keys : [];
      const missing = keys.find((key) => cloud.ec2.instance(id)?.tags[String(key)] === undefined);
      if (missing !== undefined) {
        throw new CloudRefusal(
          `"${id}" has no tag "${String(missing)}"; see "holdfast cloud ls"`,
          'NotFound',
        );
      }
      cloud.ec2.others.untag(id, keys.map(String));
      return { ID: id, Tags: cloud.ec2.instance(id)?.tags };
    },
    'Cloud.Things': async ({ Kind }) => {
      const Things = await listAccountResourcesOfKind(cloud, String(Kind));
      if (Things !== undefined) return { Things };
      throw new CloudRefusal(
        `no things "${String(Kind)}"; known: instances, ${ACCOUNT_RESOURCE_KINDS.join(', ')}`,
        'InvalidInput',
      );
    },
    'Cloud.Add': async ({ Kind, ID, Fields = {} }) => {
      const issues = await addAccountResource(cloud, String(Kind), textOf('ID', ID), Fields as JsonObject);
      if (issues.length > 0) throw new CloudRefusal(issues.map(issueText).join('; '), 'InvalidInput', issues);
      const added = (await listAccountResourcesOfKind(cloud, String(Kind)))?.find(
        ({ ID: id, About }) => id === ID || About.name === ID,
      );
      return { ID: added?.ID ?? ID, About: added?.About ?? {} };
    },
    'Cloud.Call': async ({ Service, Operation, Input }) => {
      const answers: Readonly<Record<string, SdkOperationHandler>> = {
        EC2: cloud.ec2.answer,
        'Auto Scaling': cloud.autoScaling.answer,
      };
      const answer = Object.hasOwn(answers, String(Service)) ? answers[String(Service)] : undefined;
      if (answer === undefined)
        throw new CloudRefusal(`no service "${String(Service)}"; known: ${Object.keys(answers).join(', ')}`);
      return answer(textOf('Operation', Operation), Input ?? {});
    },
    'Cloud.Kill': befall('kill'),
    'Cloud.Node': (params) => {
      const id = known(params);
      if (machines?.pidOf === undefined)
        throw new CloudRefusal(
          'simulated instances have no shell; start "holdfast up" with --real-nodes, or name a stack with --stack',
        );
      const Pid = machines.pidOf(id);
      if (Pid === undefined) throw new CloudRefusal(`"${id}" is powered off`);
      return { Pid };
    },
    'Cloud.Fill': (params) => {
      const [id, { Percent }] = [known(params), params];
      if (typeof Percent !== 'number' || !(Percent >= 0 && Percent <= 100))
        throw new CloudRefusal(
          `Percent is ${JSON.stringify(Percent)}; give a number from 0 to 100`,
          'InvalidInput',
        );
      if (machines?.fill === undefined)
        throw new CloudRefusal(
          'only simulated disks can be filled; on a real node, write a large file in "holdfast shell"',
        );
      if (cloud.ec2.instance(id)?.state !== 'running') throw new CloudRefusal(`"${id}" is not running`);
      return { Mount: machines.fill(id, Percent) };
    },
    'Cloud.CutOff': befall('cutOff'),
    'Cloud.Reconnect': befall('reconnect'),
    'Cloud.Put': async ({ Key, Text }) => {
      await s3.send(
        new PutObjectCommand({
          Bucket: bucket,
          Key: textOf('Key', Key),
          Body: textOf('Text', Text),
        }),
      );
      return { Key };
    },
    'Cloud.Get': async ({ Key }) => ({ Key, Text: await read(s3, bucket, textOf('Key', Key)) }),
    'Cloud.Alarm': ({ Name, State, Rule }) => {
      if (Rule !== undefined) {
        const [AlarmName, AlarmRule] = [textOf('Name', Name), textOf('Rule', Rule)];
        cloud.cloudwatch.putComposite({ AlarmName, AlarmRule });
        return { Name: AlarmName, State: cloud.cloudwatch.alarm(AlarmName)?.state ?? '' };
      }
      const state = ALARM_STATES.find((it) => it === State);
      if (state === undefined) {
        throw new CloudRefusal(
          `State is "${String(State)}"; give ${ALARM_STATES.join(', ')}`,
          'InvalidInput',
        );
      }
      cloud.cloudwatch.setAlarm(textOf('Name', Name), state);
      return { Name, State: state };
    },
    'Cloud.Queue': ({ Name, Messages }) => {
      const name = textOf('Name', Name);
      const issue = validateQueueFill(cloud.sqs, name, Messages);
      if (issue !== undefined) throw new CloudRefusal(issue, 'InvalidInput');
      return { Name: name, URL: queueUrl(name), Messages: fillQueue(cloud.sqs, name, Messages) };
    },
    'Cloud.Metric': ({ Namespace, Name, Dimensions = {}, Value }) => {
      const names = completeMetricIdentity(
        cloud.elb,
        textOf('Namespace', Namespace),
        textOf('Name', Name),
        Dimensions,
      );
      if (Value !== undefined && Value !== 'none' && !(typeof Value === 'number' && Number.isFinite(Value)))
        throw new CloudRefusal(`Value is ${JSON.stringify(Value)}; give a number, or "none"`, 'InvalidInput');
      if (Value !== undefined) cloud.cloudwatch.setMetric(names, Value === 'none' ? undefined : Value);
      const value = cloud.cloudwatch.steadyValue(names);
      return {
        Namespace,
        Name,
        Dimensions: names.dimensions,
        ...(value === undefined ? {} : { Value: value }),
      };
    },
    'Cloud.Fault': ({ Rule }) => {
      const parsed = parseFaultRule(Rule);
      if ('issues' in parsed) {
        throw new CloudRefusal(parsed.issues.map(issueText).join('; '), 'InvalidInput', parsed.issues);
      }
      return { ID: faults.add(parsed.rule) };
    },
    'Cloud.Faults': () => ({ Faults: faults.list() }),
    'Cloud.RemoveFault': ({ ID }) => {
      if (typeof ID !== 'number' || !faults.remove(ID)) {
        throw new CloudRefusal(`no fault ${JSON.stringify(ID)}; see "holdfast cloud fault"`, 'NotFound');
      }
      return { ID };
    },
    'Cloud.ClearFaults': () => {
      faults.clear();
      return {};
    },
  };
  return async (body) => {
    const {
      id = null,
      method = '',
      params = {},
    } = (typeof body === 'object' && body !== null ? body : {}) as Params;
    const found = typeof method === 'string' && Object.hasOwn(methods, method) ? methods[method] : undefined;
    try {
      if (found === undefined)
        throw new CloudRefusal(
          `no method "${String(method)}"; known: ${Object.keys(methods).join(', ')}`,
          'MethodNotFound',
        );
      return { jsonrpc: '2.0', id, result: await found(params as Params) };
    } catch (error) {
      const { name, message } = error instanceof Error ? error : new Error(String(error));
      const issues = error instanceof CloudRefusal && error.issues.length > 0 ? { issues: error.issues } : {};
      return { jsonrpc: '2.0', id, error: { code: -32000, message, data: { name, ...issues } } };
    }
  };
};

const textOf = (name: string, value: unknown): string => {
  if (typeof value !== 'string' || value === '')
    throw new CloudRefusal(`${name} must be a string`, 'InvalidInput');
  return value;
};

const textsOf = (name: string, value: unknown): Readonly<Record<string, string>> => {
  const texts = Object.entries(typeof value === 'object' && value !== null ? value : {});
  if (texts.length === 0) throw new CloudRefusal(`${name} must be an object of strings`, 'InvalidInput');
  return Object.fromEntries(texts.map(([key, text]) => [key, String(text)]));
};

const read = async (s3: S3Client, bucket: string, key: string): Promise<string> => {
  try {
    const { Body } = await s3.send(new GetObjectCommand({ Bucket: bucket, Key: key }));
    return (await Body?.transformToString()) ?? '';
  } catch (error) {
    if (!(error instanceof NoSuchKey)) throw error;
    throw new CloudRefusal(`no object "${key}" in the config bucket`, 'NotFound');
  }
};

const viewOf = (instance: ReturnType<LocalCloud['ec2']['instances']>[number]) => ({
  ID: instance.id,
  State: instance.state,
  Tags: instance.tags,
  PrivateIP: instance.privateIp,
  Zone: instance.zone,
  InstanceType: instance.instanceType,
});
