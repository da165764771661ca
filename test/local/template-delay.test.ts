import { expect, it } from 'vitest';
import { parseTemplateForLocalCloud } from '../../lib/local/account/template-groups.js';

it.each([
  ['10', { 'deregistration-delay': '10' }],
  ['{{resolve:ssm:/delay}}', {}],
])("takes a template's deregistration delay only if it is a number: %s", (Value, fields) => {
  const Properties = { TargetGroupAttributes: [{ Key: 'deregistration_delay.timeout_seconds', Value }] };
  const Resources = { Web: { Type: 'AWS::ElasticLoadBalancingV2::TargetGroup', Properties } };
  expect(parseTemplateForLocalCloud(JSON.stringify({ Resources }), 'eu-west-1').facts[0]?.Fields).toEqual(
    fields,
  );
});
