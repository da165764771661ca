import type { AslCatcher, AslDefinition, AslRetrier, AslState } from './definition.js';
import { validateJsonataExpressions } from './expressions.js';
import { DefinitionFieldReader, invalidDefinitionError } from './fields.js';
import { TASK_INTEGRATIONS } from './tasks.js';

/**
 * Parses a state machine. It refuses, by name, anything that is invalid or that this engine does not support.
 * @throws {InvalidDefinition}
 */
export function parseDefinition(text: string): AslDefinition {
  const fields = new DefinitionFieldReader('$', parsed(text));
  if (fields.any('QueryLanguage') !== 'JSONata') fields.refuse('QueryLanguage', 'use "JSONata"');
  const listed = new DefinitionFieldReader('$.States', fields.any('States'));
  const states = new Map(listed.names().map((name) => [name, stateOf(name, listed.any(name))]));
  const timeout = fields.number('TimeoutSeconds', 1, Number.POSITIVE_INFINITY);
  const definition: AslDefinition = {
    startAt: fields.text('StartAt'),
    states,
    ...(Number.isFinite(timeout) && { timeoutSeconds: timeout }),
  };
  if (fields.any('Version') !== undefined && fields.any('Version') !== '1.0')
    fields.refuse('Version', 'use "1.0"');
  fields.end();
  checkFlow(definition);
  return definition;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw invalidDefinitionError('$', `is not JSON: ${String(error)}`);
  }
}

function stateOf(name: string, value: unknown): AslState {
  const path = `$.States['${name}']`;
  if (name.length > 80) throw invalidDefinitionError(path, 'has more than 80 characters');
  const fields = new DefinitionFieldReader(path, value);
  const state = read(name, fields);
  fields.end();
  validateJsonataExpressions(path, value);
  return state;
}

function read(name: string, fields: DefinitionFieldReader): AslState {
  const type = fields.text('Type');
  switch (type) {
    case 'Pass':
      return { type, name, ...flow(fields) };
    case 'Task':
      return { type, name, ...task(fields), ...flow(fields) };
    case 'Wait':
      return { type, name, seconds: required(fields, 'Seconds'), ...flow(fields) };
    case 'Choice': {
      const choices = fields.list('Choices').map((rule) => {
        const read = { condition: required(rule, 'Condition'), next: rule.text('Next'), ...passed(rule) };
        rule.end();
        return read;
      });
      if (choices.length === 0) fields.refuse('Choices', 'is missing');
      const otherwise = fields.optionalText('Default');
      return { type, name, choices, ...(otherwise && { default: otherwise }), ...passed(fields) };
    }
    case 'Succeed':
      return { type, name, ...optional(fields, 'Output', 'output') };
    case 'Fail':
      return { type, name, ...optional(fields, 'Error', 'error'), ...optional(fields, 'Cause', 'cause') };
    default:
      return fields.refuse(
        'Type',
        `"${type}" is not supported: use Pass, Task, Wait, Choice, Succeed or Fail`,
      );
  }
}

const required = (fields: DefinitionFieldReader, name: string): unknown =>
  fields.any(name) ?? fields.refuse(name, 'is missing');

function optional<Key extends string>(
  fields: DefinitionFieldReader,
  name: string,
  key: Key,
): { readonly [it in Key]?: unknown } {
  const value = fields.any(name);
  return value === undefined ? {} : ({ [key]: value } as { readonly [it in Key]?: unknown });
}

const passed = (fields: DefinitionFieldReader) => {
  const assign = optional(fields, 'Assign', 'assign');
  if (assign.assign !== undefined && 'states' in Object(assign.assign)) {
    fields.refuse('Assign', '"states" is reserved');
  }
  return { ...assign, ...optional(fields, 'Output', 'output') };
};

function flow(fields: DefinitionFieldReader) {
  const next = fields.optionalText('Next');
  const end = fields.any('End');
  if ((next === undefined) !== (end === true)) fields.refuse('Next', 'give either Next or "End": true');
  return { ...passed(fields), ...(next !== undefined && { next }) };
}

function task(fields: DefinitionFieldReader) {
  const resource = fields.text('Resource');
  const known = TASK_INTEGRATIONS[resource];
  if (!known) {
    return fields.refuse(
      'Resource',
      `"${resource}" is not supported: use ${Object.keys(TASK_INTEGRATIONS).join(' or ')}`,
    );
  }
  const given = required(fields, 'Arguments');
  const called = new DefinitionFieldReader(`${fields.path}.Arguments`, given);
  for (const name of known.fields) called.any(name);
  called.end();
  return {
    resource,
    arguments: given,
    ...optional(fields, 'TimeoutSeconds', 'timeoutSeconds'),
    retry: fields.list('Retry').map(retrier),
    catch: fields.list('Catch').map(catcher),
  };
}

function retrier(fields: DefinitionFieldReader): AslRetrier {
  const jitter = fields.any('JitterStrategy') ?? 'NONE';
  if (jitter !== 'NONE' && jitter !== 'FULL') fields.refuse('JitterStrategy', 'use "NONE" or "FULL"');
  const read: AslRetrier = {
    errors: fields.texts('ErrorEquals'),
    intervalSeconds: fields.number('IntervalSeconds', 1, 1),
    maxAttempts: fields.number('MaxAttempts', 0, 3),
    backoffRate: fields.number('BackoffRate', 1, 2),
    maxDelaySeconds: fields.number('MaxDelaySeconds', 1, Number.POSITIVE_INFINITY),
    jitter,
  };
  fields.end();
  return read;
}

function catcher(fields: DefinitionFieldReader): AslCatcher {
  const read: AslCatcher = {
    errors: fields.texts('ErrorEquals'),
    next: fields.text('Next'),
    ...passed(fields),
  };
  fields.end();
  return read;
}

/** Checks that every referenced state exists, and that every state is reachable. */
function checkFlow({ startAt, states }: AslDefinition): void {
  const reached = new Set<string>();
  const open: { readonly name: string; readonly from: string }[] = [{ name: startAt, from: '$.StartAt' }];
  for (let visit = open.pop(); visit; visit = open.pop()) {
    const { name, from } = visit;
    const state = states.get(name);
    if (!state) throw invalidDefinitionError(from, `there is no state "${name}"`);
    if (reached.has(name)) continue;
    reached.add(name);
    open.push(...targets(state).map((next) => ({ name: next, from: `$.States['${name}']` })));
  }
  for (const name of states.keys()) {
    if (!reached.has(name)) throw invalidDefinitionError(`$.States['${name}']`, 'cannot be reached');
  }
}

function targets(state: AslState): readonly string[] {
  switch (state.type) {
    case 'Choice':
      return [
        ...state.choices.map(({ next }) => next),
        ...(state.default === undefined ? [] : [state.default]),
      ];
    case 'Task':
      return [...state.catch.map(({ next }) => next), ...(state.next === undefined ? [] : [state.next])];
    case 'Pass':
    case 'Wait':
      return state.next === undefined ? [] : [state.next];
    default:
      return [];
  }
}
