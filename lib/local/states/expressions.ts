import jsonata from 'jsonata';
import { invalidDefinitionError } from './fields.js';
import { queryEvaluationError } from './state-failed.js';

/** `$states` and the variables, by name. */
export type JsonataBindings = Readonly<Record<string, unknown>>;

const MARKED = /^\{%([\s\S]*)%\}$/;

/**
 * The JSONata functions that a definition may not use. Step Functions refuses `$eval`. The others are not deterministic, or are
 * extensions that our state machines do not need.
 */
const REFUSED = ['eval', 'now', 'millis', 'random', 'uuid', 'hash', 'partition', 'range', 'parse'];

const compiled = new Map<string, jsonata.Expression>();

function compile(source: string): jsonata.Expression {
  const known = compiled.get(source) ?? jsonata(source);
  compiled.set(source, known);
  return known;
}

/** The expression inside `{% … %}`, if the text has that form. */
const sourceOf = (text: string): string | undefined => MARKED.exec(text)?.[1]?.trim();

/** @throws {InvalidDefinition} for a string in `value`, however deep, that is not valid JSONata for Step Functions. */
export function validateJsonataExpressions(path: string, value: unknown): void {
  if (typeof value === 'object' && value !== null) {
    for (const [key, inner] of Object.entries(value)) validateJsonataExpressions(`${path}.${key}`, inner);
    return;
  }
  if (typeof value !== 'string') return;
  const substitution = /\$\{[\w.]+\}/.exec(value)?.[0];
  if (substitution) throw invalidDefinitionError(path, `the substitution "${substitution}" was not made`);
  const source = sourceOf(value);
  if (source === undefined) return;
  try {
    compile(source);
  } catch (error) {
    throw invalidDefinitionError(path, `"${source}" is not JSONata: ${describe(error)}`);
  }
  const refused = REFUSED.find((name) => new RegExp(`\\$${name}\\b`).test(source));
  if (refused)
    throw invalidDefinitionError(
      path,
      `the function "$${refused}" is not supported by the local Step Functions`,
    );
}

/**
 * A template with every expression replaced by its value.
 * @throws {StateFailedError} `States.QueryEvaluationError` when one fails or yields nothing, as Step Functions has it.
 */
export async function evaluateJsonataTemplate(
  template: unknown,
  bindings: JsonataBindings,
): Promise<unknown> {
  if (Array.isArray(template)) {
    const values: unknown[] = [];
    for (const inner of template) values.push(await evaluateJsonataTemplate(inner, bindings));
    return values;
  }
  if (typeof template === 'object' && template !== null) {
    const values: Record<string, unknown> = {};
    for (const [key, inner] of Object.entries(template))
      values[key] = await evaluateJsonataTemplate(inner, bindings);
    return values;
  }
  const source = typeof template === 'string' ? sourceOf(template) : undefined;
  if (source === undefined) return template;
  const value = await run(source, bindings);
  const text = JSON.stringify(value);
  if (text === undefined) throw queryEvaluationError(`the JSONata expression "${source}" returned nothing`);
  return JSON.parse(text);
}

async function run(source: string, bindings: JsonataBindings): Promise<unknown> {
  try {
    return await compile(source).evaluate(undefined, { ...bindings });
  } catch (error) {
    throw queryEvaluationError(`the JSONata expression "${source}" failed: ${describe(error)}`);
  }
}

/** Returns an error's message. JSONata throws plain objects. */
const describe = (error: unknown): string => {
  const message: unknown = Object(error).message;
  return typeof message === 'string' ? message : String(error);
};
