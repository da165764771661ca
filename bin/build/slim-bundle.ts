/** Removes parts of packages that no lambda uses and esbuild cannot detect. Halves a bundle and its cold import. */
import { readFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';

/**
 * The SDK writes its schemas as arrays with computed keys, `{ [_xN]: _TSa }`, which esbuild must keep, used or not,
 * since computing a key could do something. The keys are constants of the same file: written out, all operations that
 * are not called go. Fails when a key is not such a constant, so that a new form of the SDK is noticed.
 */
export function writeOutSchemaKeys(source: string, file: string): string {
  const constants = new Map<string, string>();
  for (const [, name = '', text = ''] of source.matchAll(/^const (\w+) = ("[^"\\]*");$/gm))
    constants.set(name, text);
  return source.replace(/([{,]\s*)\[(\w+)\]:/g, (_, before: string, name: string) => {
    const text = constants.get(name);
    if (text === undefined)
      throw new Error(`${file}: the key [${name}] is not a string constant of the file`);
    return `${before}${text}:`;
  });
}

/**
 * Writes the texts of a schema file where they are used, since most are used once, and drops each `ec2QueryName` that is its
 * member's `xmlName` with a capital letter: the SDK's serializer falls back to exactly that (`QueryShapeSerializer.getKey`).
 * Takes the result of `writeOutSchemaKeys`.
 */
export function compactSchemas(source: string): string {
  const texts = new Map(
    [...source.matchAll(/^const (_\w+) = ("[^"\\]*");$/gm)].map(([, name, text]) => [name, text]),
  );
  return source
    .replace(/(?<=[[,:]\s*)_\w+(?=\s*[\],}])/g, (name) => texts.get(name) ?? name)
    .replace(/"ec2QueryName": `(\w+)`,\s*(?="xmlName": "(\w)(\w*)")/g, (trait, name, first, rest) =>
      name === first.toUpperCase() + rest ? '' : trait,
    );
}

/** One error class of an SDK client, as its generator writes them. */
const ERROR_CLASS =
  /^export class (\w+) extends __BaseException \{\n(?: {4}static shapeId = "([\w.]+)#\1";\n)? {4}name = "\1";\n {4}\$fault = "(client|server)";\n((?: {4}\w+;\n)*) {4}constructor\(opts\) \{\n {8}super\(\{\n {12}name: "\1",\n {12}\$fault: "\3",\n {12}\.\.\.opts,\n {8}\}\);\n {8}Object\.setPrototypeOf\(this, \1\.prototype\);\n((?: {8}this\.(\w+) = opts\.\6;\n)*) {4}\}\n\}$/gm;

const ERROR_FACTORY = `
/* @__NO_SIDE_EFFECTS__ */ function __errorClass(namespace, name, $fault, ...members) {
  const made = { [name]: class extends __BaseException {
    constructor(opts) {
      super({ name, $fault, ...opts });
      Object.setPrototypeOf(this, made.prototype);
      this.name = name;
      this.$fault = $fault;
      for (const member of members) this[member] = opts[member];
    }
  } }[name];
  if (namespace) made.shapeId = namespace + "#" + name;
  return made;
}`;

/**
 * A client registers all errors of its service, so none is removed as unused, and each is a class of the same form. A call of one
 * factory makes the same class in a fifth of the text. A class of another form is left as it is.
 */
export function compactErrorClasses(source: string): string {
  const namespaces = new Map<string, string>();
  const compact = source.replace(
    ERROR_CLASS,
    (whole, name: string, namespace = '', fault: string, fields: string, assigned: string) => {
      const members = [...fields.matchAll(/\w+/g)].map(([member]) => member);
      if (members.join() !== [...assigned.matchAll(/this\.(\w+)/g)].map(([, member]) => member).join())
        return whole;
      namespaces.set(namespace, namespaces.get(namespace) ?? `__namespace${namespaces.size}`);
      const texts = [name, fault, ...members].map((text) => JSON.stringify(text));
      return `export const ${name} = __errorClass(${namespaces.get(namespace)}, ${texts.join(', ')});`;
    },
  );
  const constants = [...namespaces].map(([text, name]) => `const ${name} = ${JSON.stringify(text)};\n`);
  return constants.join('') + compact + ERROR_FACTORY;
}

export const slimBundle: Plugin = {
  name: 'slim-bundle',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]dist-es[\\/]schemas[\\/]schemas_\d+\.js$/ }, ({ path }) => ({
      contents: compactSchemas(writeOutSchemaKeys(readFileSync(path, 'utf8'), path)),
      loader: 'js',
    }));
    onLoad({ filter: /[\\/]client-[a-z0-9-]+[\\/]dist-es[\\/]models[\\/]errors\.js$/ }, ({ path }) => ({
      contents: compactErrorClasses(readFileSync(path, 'utf8')),
      loader: 'js',
    }));
    // Zod's messages in fifty languages; English is imported by its own name.
    onLoad({ filter: /[\\/]zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
      contents: 'export {};',
      loader: 'js',
    }));
  },
};
