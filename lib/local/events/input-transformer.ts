import type { LocalBusEvent } from './event.js';

/** An input transformer of `PutTargets`, whose output the target receives instead of the event. */
export interface InputTransformer {
  /** JSON paths such as `$.detail.group`, by their names in the template. */
  readonly paths: Readonly<Record<string, string>>;
  /** JSON in which `<name>` stands for a value. */
  readonly template: string;
}

const valueAt = (event: unknown, path: string): unknown =>
  path
    .split('.')
    .slice(1)
    .reduce((value: unknown, key) => Object(value)[key], event);

/**
 * Fills in a template. A JSON string gives its text, and an object gives JSON. EventBridge does not escape the values,
 * so one with a quote makes the result invalid, and the event is not delivered (User Guide, "Common issues with
 * transforming input").
 * @throws an error named `INVALID_JSON`.
 */
export function applyInputTransformer({ paths, template }: InputTransformer, event: LocalBusEvent): string {
  const filled = template.replace(/<([\w-]+)>/g, (_, name: string) => {
    const value = valueAt(event, paths[name] ?? '$');
    return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
  });
  try {
    const input: unknown = JSON.parse(filled);
    return typeof input === 'string' ? input : filled;
  } catch (cause) {
    const error = new Error(`the output of the input template is not JSON: ${filled}`, { cause });
    error.name = 'INVALID_JSON';
    throw error;
  }
}
