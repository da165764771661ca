import { InvalidDefinition } from '@aws-sdk/client-sfn';

export const invalidDefinitionError = (path: string, problem: string): InvalidDefinition =>
  new InvalidDefinition({
    message: `invalid state machine definition: ${path}: ${problem}`,
    $metadata: { httpStatusCode: 400 },
  });

/** Reads the fields of one object of a definition. `end` refuses any field that was not read. */
export class DefinitionFieldReader {
  readonly path: string;
  private readonly values: Readonly<Record<string, unknown>>;
  private readonly unread: Set<string>;

  constructor(path: string, value: unknown) {
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      throw invalidDefinitionError(path, 'is not an object');
    this.path = path;
    this.values = { ...value };
    this.unread = new Set(Object.keys(value));
    this.unread.delete('Comment');
  }

  names(): readonly string[] {
    return Object.keys(this.values);
  }

  /** Reads a field of any type; `undefined` when it is absent. */
  any(name: string): unknown {
    this.unread.delete(name);
    return this.values[name];
  }

  text(name: string): string {
    return this.optionalText(name) ?? this.refuse(name, 'is missing');
  }

  optionalText(name: string): string | undefined {
    const value = this.any(name);
    if (value === undefined || typeof value === 'string') return value;
    return this.refuse(name, `${JSON.stringify(value)} is not a string`);
  }

  number(name: string, least: number, absent: number): number {
    const value = this.any(name) ?? absent;
    if (typeof value === 'number' && value >= least) return value;
    return this.refuse(name, `${JSON.stringify(value)} is not a number of at least ${least}`);
  }

  texts(name: string): readonly string[] {
    const value = this.any(name);
    if (Array.isArray(value) && value.length > 0 && value.every((it) => typeof it === 'string')) return value;
    return this.refuse(name, 'is not a list of strings');
  }

  /** Reads a list of objects; empty when the field is absent. */
  list(name: string): readonly DefinitionFieldReader[] {
    const value = this.any(name) ?? [];
    if (!Array.isArray(value)) return this.refuse(name, 'is not a list');
    return value.map((it, index) => new DefinitionFieldReader(`${this.path}.${name}[${index}]`, it));
  }

  refuse(name: string, problem: string): never {
    throw invalidDefinitionError(`${this.path}.${name}`, problem);
  }

  /** @throws {InvalidDefinition} when a field was not read. */
  end(): void {
    for (const name of this.unread) this.refuse(name, 'is not supported here by the local Step Functions');
  }
}
