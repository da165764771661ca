import { Duration } from 'aws-cdk-lib';
import { EventField, Rule, RuleTargetInput } from 'aws-cdk-lib/aws-events';
import { SnsTopic } from 'aws-cdk-lib/aws-events-targets';
import { PolicyStatement, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import type { Topic } from 'aws-cdk-lib/aws-sns';
import { type IQueue, Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { CHAT_EVENTS, type ChatEvent, EVENT_SOURCE } from '../../core/deployment.js';
import { DeadLetters } from '../dead-letters.js';
import { AlarmTopic } from './alarm-topic.js';

interface Notice {
  readonly title: string;
  /** Suggested subcommands of `holdfast`, each with its purpose. */
  readonly help: readonly (readonly [command: string, does: string])[];
}

const GROUP = EventField.fromPath('$.detail.group');
const DESCRIBE_GROUP_HELP = [
  `group describe ${GROUP}`,
  'shows the cause and the steps, safest first',
] as const;

const NOTICES: Readonly<Record<ChatEvent, Notice>> = {
  'group.diverged': { title: `Group ${GROUP} is not converged`, help: [DESCRIBE_GROUP_HELP] },
  'group.needs-attention': { title: `Group ${GROUP} needs attention`, help: [DESCRIBE_GROUP_HELP] },
  'group.cannot-replace': {
    title: `Group ${GROUP} cannot replace its instances`,
    help: [DESCRIBE_GROUP_HELP],
  },
  'group.refresh-failed': {
    title: `Group ${GROUP} has missed a refresh, and keeps its image`,
    help: [DESCRIBE_GROUP_HELP, [`group history ${GROUP}`, 'lists its revisions']],
  },
  'breaker.tripped': {
    title: `Too many instances of group ${GROUP} failed at once: its repair has stopped`,
    help: [
      [`group describe ${GROUP} --unhealthy`, 'names what failed'],
      [`group repair ${GROUP} --override-breaker 30m`, 'lets repairs continue'],
    ],
  },
  'rollout.paused': {
    title: `The rollout of group ${GROUP} has failed or is awaiting approval`,
    help: [
      [`group rollback ${GROUP}`, 'returns to the last revision that converged'],
      [`group describe ${GROUP}`, 'shows the cause'],
      [`group approve ${GROUP}`, 'continues the rollout'],
    ],
  },
  'rollout.failed': {
    title: `The rollout of group ${GROUP} failed`,
    help: [
      [`group rollback ${GROUP}`, 'returns to the last revision that converged'],
      [`group describe ${GROUP}`, 'shows the cause'],
    ],
  },
  'rollout.rolling-back': {
    title: `The rollout of group ${GROUP} failed, and is rolled back`,
    help: [[`group history ${GROUP}`, 'lists its revisions']],
  },
  'cluster.quorum-lost': {
    title: `The cluster of group ${GROUP} has lost its quorum`,
    help: [DESCRIBE_GROUP_HELP, [`flavor healthy ${GROUP}`, 'runs a health check on each member']],
  },
  'cluster.alarm-raised': {
    title: `The cluster of group ${GROUP} has raised an alarm`,
    help: [[`group describe ${GROUP}`, 'names it']],
  },
  'cluster.leader-changed': {
    title: `The cluster of group ${GROUP} has a new leader`,
    help: [
      [`group events ${GROUP}`, 'shows what happened before'],
      [`flavor healthy ${GROUP}`, 'lists the role of each member'],
    ],
  },
  'instance.blocked': {
    title: `An instance of group ${GROUP} cannot be terminated`,
    help: [[`group describe ${GROUP}`, 'names it']],
  },
  'emergency.declared': {
    title: 'Documents need no signatures of the emergency role for an hour',
    help: [
      ['group events', 'says what is committed'],
      ['freeze --reason REASON', 'keeps every group as it is'],
    ],
  },
  'upload.refused': {
    title: 'An uploaded config was refused, and changed nothing',
    help: [['group validate FILE', 'checks it before the next upload']],
  },
};

export interface ChatMessagesProps {
  readonly stackTag: string;
  /** The start of a command that reaches this control plane. */
  readonly cliCommand: string;
  readonly encryptionKey?: IKey;
  /** Whether an emergency role is configured. */
  readonly hasEmergencies?: boolean;
}

/**
 * A topic for chat messages that give an event, its cause and helpful commands. AWS's chat application requires this
 * format (Amazon Q Developer in chat applications, Administrator Guide, "Custom notifications").
 */
export class ChatMessages extends Construct {
  readonly topic: Topic;
  /** Holds the messages that did not reach the topic. */
  readonly deadLetters: IQueue;

  constructor(scope: Construct, id: string, props: ChatMessagesProps) {
    super(scope, id);
    const { stackTag, cliCommand, encryptionKey } = props;
    this.topic = new AlarmTopic(this, 'Topic', encryptionKey, ['events.amazonaws.com']).topic;
    this.deadLetters = new DeadLetters(this, 'DeadLetters').queue;
    // A target adds a statement with a condition to its queue's policy, unless the queue is imported. A policy may have only ten
    // conditions (SQS Developer Guide, "Amazon SQS policy quotas"), so the rules share one statement.
    const deadLetterQueue = Queue.fromQueueArn(this, 'DeadLettersOfRules', this.deadLetters.queueArn);
    const events = CHAT_EVENTS.filter((event) => event !== 'emergency.declared' || props.hasEmergencies);
    const rules = events.map((event) => {
      const { title, help } = NOTICES[event];
      return new Rule(this, event, {
        eventPattern: { source: [EVENT_SOURCE], detailType: [event], detail: { stack: [stackTag] } },
        targets: [
          new SnsTopic(this.topic, {
            deadLetterQueue,
            maxEventAge: Duration.hours(1),
            retryAttempts: 20,
            message: RuleTargetInput.fromObject({
              version: '1.0',
              source: 'custom',
              content: {
                textType: 'client-markdown',
                title: `${stackTag}: ${title}`,
                description: `\`${EventField.fromPath('$.detail.chatReason')}\``,
                nextSteps: help.map(([command, does]) => `\`${cliCommand} ${command}\` ${does}`),
              },
            }),
          }),
        ],
      });
    });
    this.deadLetters.addToResourcePolicy(
      new PolicyStatement({
        actions: ['sqs:SendMessage'],
        principals: [new ServicePrincipal('events.amazonaws.com')],
        resources: [this.deadLetters.queueArn],
        conditions: { ArnEquals: { 'aws:SourceArn': rules.map(({ ruleArn }) => ruleArn) } },
      }),
    );
  }
}
