import { describe, expect, it } from 'vitest';
import { CHAT_EVENTS } from '../../../lib/core/deployment.js';
import { applyInputTransformer } from '../../../lib/local/events/input-transformer.js';
import { synthesized, synthesizedWith } from '../../support/synthesized.js';

const chatty = synthesizedWith({ chatTopic: true });
const eventOf = (name: string, stack = 'Holdfast') => ({
  source: 'holdfast',
  'detail-type': name,
  detail: { stack, group: 'web', reason: '', plainReason: '', chatReason: '1 of 3 missing' },
});
const topicOf = (name: string) =>
  chatty
    .rulesFor(eventOf(name))
    .filter(({ rule }) => rule.includes('Chat'))
    .flatMap(({ targets }) => targets);

/** What the chat application gets of an event. */
const messageOf = (name: string) => {
  const [hit] = chatty.rulesFor(eventOf(name)).filter(({ rule }) => rule.includes('Chat'));
  const [target] = Object(
    chatty.values.resolve(chatty.template.Resources[hit?.rule ?? '']?.Properties?.Targets),
  );
  const { InputPathsMap: paths, InputTemplate: template } = target.InputTransformer;
  // EventBridge's API Reference, "InputTransformer".
  expect(template.length).toBeLessThanOrEqual(8_192);
  return JSON.parse(applyInputTransformer({ paths, template }, eventOf(name) as never));
};

describe('the chat topic', () => {
  it('is created only on request', () => {
    const topics = ({ template }: typeof chatty) =>
      Object.values(template.Resources).filter(({ Type }) => Type === 'AWS::SNS::Topic').length;
    expect([topics(synthesized()), topics(chatty)]).toEqual([1, 2]);
    expect(synthesized().rulesFor(eventOf('breaker.tripped'))).toEqual([]);
  });

  it('receives only the chat events of this control plane', () => {
    const topics = new Set(CHAT_EVENTS.flatMap(topicOf));
    expect(topics.size).toBe(1);
    expect(topics).not.toContain(chatty.environmentOf('sweep').HOLDFAST_TOPIC_ARN);
    expect(topicOf('group.converged')).toEqual([]);
    expect(chatty.rulesFor(eventOf('breaker.tripped', 'Other'))).toEqual([]);
  });

  it('allows only EventBridge to publish', () => {
    const [topic] = topicOf('group.diverged');
    const policies = Object.values(chatty.template.Resources)
      .filter(({ Type }) => Type === 'AWS::SNS::TopicPolicy')
      .map(({ Properties }) => Object(chatty.values.resolve(Properties?.PolicyDocument)).Statement)
      .filter((statements) => statements[0].Resource === topic);
    expect(policies).toHaveLength(1);
    const allowed = policies[0].filter(({ Effect }: { readonly Effect: string }) => Effect === 'Allow');
    expect(new Set(allowed.map((it: object) => JSON.stringify(Object(it).Principal)))).toEqual(
      new Set(['{"Service":"events.amazonaws.com"}']),
    );
  });

  it("lets every rule send dead letters, within SQS's ten conditions for a policy", () => {
    const ofType = (type: string) =>
      Object.entries(chatty.template.Resources).filter(([, it]) => it.Type === type);
    const policies = ofType('AWS::SQS::QueuePolicy').map(([id, { Properties }]) => ({
      id,
      statements: Object(Properties?.PolicyDocument).Statement,
    }));
    for (const { id, statements } of policies) expect(statements.length, id).toBeLessThanOrEqual(10);
    const rules = ofType('AWS::Events::Rule').filter(([id]) => id.includes('Chat'));
    expect(policies.find(({ id }) => id.includes('Chat'))?.statements).toContainEqual(
      expect.objectContaining({
        Action: 'sqs:SendMessage',
        Principal: { Service: 'events.amazonaws.com' },
        Condition: { ArnEquals: { 'aws:SourceArn': rules.map(([id]) => ({ 'Fn::GetAtt': [id, 'Arn'] })) } },
      }),
    );
  });

  /** `signers.slow.test.ts` has the other, which only a role for emergencies brings. */
  const always = CHAT_EVENTS.filter((name) => name !== 'emergency.declared');

  it.each(always)('describes %s with its cause and a command that helps', (name) => {
    const { version, source, content } = messageOf(name);
    expect([version, source, content.textType]).toEqual(['1.0', 'custom', 'client-markdown']);
    expect(content.title).toMatch(/^Holdfast: \S/);
    expect(content.description).toBe('`1 of 3 missing`');
    expect(content.nextSteps.length).toBeGreaterThan(0);
    for (const step of content.nextSteps)
      expect(step).toMatch(
        /^`holdfast --stack Holdfast --region eu-west-1 (group|flavor) [a-z]+ (web|FILE)\b[^`]*` \w/,
      );
  });
});
