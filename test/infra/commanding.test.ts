import { beforeAll, describe, expect, it } from 'vitest';
import { deployedDocumentName } from '../../lib/aws/ssm-node-shell.js';
import type { FunctionName } from '../../lib/core/deployment.js';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { unpackDocumentNames } from '../../lib/core/document-names.js';
import { nodeDocuments } from '../../lib/flavors/index.js';
import type { IamWorld, PolicyEvaluator } from '../support/policy-evaluator.js';
import { type Synthesized, synthesized } from '../support/synthesized.js';

const OURS = { 'holdfast.stack': 'Holdfast', 'infrakit.group': 'web' };
const TAGGED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'i-ours': OURS,
  'i-other-plane': { 'holdfast.stack': 'Other', 'infrakit.group': 'web' },
  'i-infrakit': { 'infrakit.group': 'web' },
  'i-stranger': { Name: 'pet' },
  'i-no-group': { 'holdfast.stack': 'Holdfast' },
};
const world: IamWorld = { tagsOf: (id) => TAGGED[id] };

let stack: Synthesized;
let evaluator: PolicyEvaluator;
beforeAll(() => {
  stack = synthesized();
  evaluator = stack.evaluator();
});

const call = (principal: FunctionName, service: string, operation: string, input: object) =>
  evaluator.authorise({ principal, service, operation, input }, world);

describe('access to Systems Manager', () => {
  const documents = (): Readonly<Record<string, string>> =>
    unpackDocumentNames(stack.environmentOf('reconcile').HOLDFAST_DOCUMENTS);
  const send = (name: FunctionName, document: string, id = 'i-ours') =>
    call(name, 'SSM', 'SendCommand', {
      DocumentName: deployedDocumentName(documents(), document),
      InstanceIds: [id],
    });
  const may = (document: string) => FUNCTION_NAMES.filter((name) => send(name, document) === 'allow');

  it('lets only reconcile send commands, except read-only documents, which health checks may send', () => {
    expect(may('tenant-leave')).toEqual(['reconcile']);
    expect(may('tenant-look')).toEqual(['group-api', 'sweep', 'reconcile', 'check-health']);
    const shell = { DocumentName: 'AWS-RunShellScript', InstanceIds: ['i-ours'] };
    for (const name of FUNCTION_NAMES)
      expect(call(name, 'SSM', 'SendCommand', shell), name).not.toBe('allow');
    for (const { name, kind } of nodeDocuments) {
      expect(send('reconcile', name), name).toBe('allow');
      expect(send('sweep', name) === 'allow', name).toBe(kind === 'look');
    }
  });

  it("lets four functions send the script that runs a health check's command", () => {
    expect(may('vanilla-look')).toEqual(['group-api', 'sweep', 'reconcile', 'check-health']);
  });

  it.each(['i-other-plane', 'i-infrakit', 'i-stranger', 'i-no-group'])('denies commands on %s', (id) => {
    for (const name of FUNCTION_NAMES) expect(send(name, 'tenant-look', id), name).not.toBe('allow');
  });

  it("lets functions list our clusters' managers, and only reconcile delete the nodes' parameters", () => {
    const find = (Path: string) =>
      FUNCTION_NAMES.filter((name) => call(name, 'SSM', 'GetParametersByPath', { Path }) === 'allow');
    const remove = (...Names: string[]) =>
      FUNCTION_NAMES.filter((name) => call(name, 'SSM', 'DeleteParameters', { Names }) === 'allow');
    expect(find('/holdfast/Holdfast/shop/managers')).toEqual([
      'group-api',
      'sweep',
      'reconcile',
      'check-health',
    ]);
    expect(find('/holdfast/Holdfast-2/shop/managers')).toEqual([]);
    expect(find('/')).toEqual([]);
    expect(remove('/holdfast/Holdfast/shop/first', '/holdfast/Holdfast/shop/worker-token')).toEqual([
      'reconcile',
    ]);
    expect(remove('/holdfast/Holdfast/shop/first', '/payroll/password')).toEqual([]);
  });

  it('never allows reading a cluster parameter by name, or decrypting one', () => {
    for (const name of FUNCTION_NAMES) {
      expect(call(name, 'SSM', 'GetParameter', { Name: '/holdfast/Holdfast/shop/worker-token' })).not.toBe(
        'allow',
      );
      const allowed = stack.policiesOf(name).filter((it) => it.effect === 'Allow');
      const actions = allowed.flatMap((it) => it.actions);
      expect(
        actions.filter((it) => it.startsWith('kms:')),
        name,
      ).toEqual([]);
    }
  });
});
