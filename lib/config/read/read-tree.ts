import { isAlias, isMap, isScalar, isSeq, type Node, type Scalar } from 'yaml';
import { isJsonObject, type Json } from '../../core/base/json.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { MAX_DOCUMENT_VALUES, MAX_NESTING_DEPTH } from '../limits.js';
import { forbiddenKeyError } from './key-problem.js';

/** The text offsets of a parsed value and of its key, in a tree with the same shape as the value. */
interface Located {
  readonly start: number;
  readonly key?: number;
  readonly below: ReadonlyMap<string | number, Located>;
}

/** The offset of a key or its value, or of the nearest existing ancestor. */
export const offsetOfPath = (root: Located, path: DocumentPath, what: 'key' | 'value'): number => {
  let at = root;
  for (const part of path) {
    const next = at.below.get(part);
    if (next === undefined) return at.key ?? at.start;
    at = next;
  }
  return what === 'key' ? (at.key ?? at.start) : at.start;
};

interface Tree {
  readonly value: Json;
  readonly located: Located;
  /** For an alias, the location of its anchor's value. */
  readonly written?: Located;
}

/** Turns the parser's nodes into values and offsets, aliases and merge keys expanded within a limit. */
export class YamlTreeReader {
  count = 0;
  readonly #anchors = new Map<string, Node>();
  readonly #open = new Set<Node>();
  readonly #source: string;
  readonly #report: (path: DocumentPath, message: string, offset: number) => void;
  readonly #limit: number;

  constructor(
    source: string,
    report: (path: DocumentPath, message: string, offset: number) => void,
    limit: number,
  ) {
    this.#source = source;
    this.#report = report;
    this.#limit = limit;
  }

  read(node: Node | null, path: DocumentPath, key?: number): Tree {
    const start = node?.range?.[0] ?? key ?? 0;
    const located = (below: ReadonlyMap<string | number, Located> = new Map()): Located => ({
      start,
      ...(key === undefined ? {} : { key }),
      below,
    });
    const wrong = (message: string): Tree => {
      this.#report(path, message, start);
      return { value: null, located: located() };
    };
    this.count += 1;
    if (this.count > this.#limit) {
      return this.count === this.#limit + 1
        ? wrong(`holds more than ${MAX_DOCUMENT_VALUES} values; split it into several files`)
        : { value: null, located: located() };
    }
    if (isAlias(node)) {
      const target = this.#anchors.get(node.source);
      if (target === undefined)
        return wrong(`no anchor ${quotedValue(node.source)} is defined before this alias`);
      if (this.#open.has(target)) return wrong(`the alias ${quotedValue(node.source)} holds itself`);
      const tree = this.read(target, path, key);
      return { value: tree.value, located: located(), written: tree.written ?? tree.located };
    }
    if (node !== null && 'anchor' in node && node.anchor !== undefined) this.#anchors.set(node.anchor, node);
    if (isScalar(node)) {
      const value = node.value;
      if (typeof value === 'number' && !Number.isFinite(value)) {
        return wrong(`must be a number that JSON knows, not ${node.source ?? value}`.slice(0, 120));
      }
      if (value === null && this.#isCutByComment(node, start)) {
        return wrong('"#" begins a comment here; put the text in quotes');
      }
      if (
        value === null ||
        typeof value === 'string' ||
        typeof value === 'number' ||
        typeof value === 'boolean'
      ) {
        return { value, located: located() };
      }
      return wrong('must be text, a number, true, false or null; put it in quotes');
    }
    if (node === null) return { value: null, located: located() };
    if (path.length > MAX_NESTING_DEPTH) return wrong(`is nested deeper than ${MAX_NESTING_DEPTH} levels`);
    this.#open.add(node);
    const tree = isSeq(node)
      ? this.#list(node.items as readonly (Node | null)[], path, located)
      : isMap(node)
        ? this.#object(node.items as readonly Pair[], path, located)
        : wrong('is not understood');
    this.#open.delete(node);
    return tree;
  }

  /**
   * Whether a comment stands where the value is missing. In `Name: #1` or `- #!/bin/sh`, it was almost certainly meant as the
   * value.
   */
  #isCutByComment(node: Scalar, start: number): boolean {
    return !node.source && /^[ \t]*#[^\s#]/.test(this.#source.slice(start, start + 200));
  }

  #list(
    items: readonly (Node | null)[],
    path: DocumentPath,
    located: (below: Located['below']) => Located,
  ): Tree {
    const trees = items.map((item, index) => this.read(item, [...path, index]));
    return {
      value: trees.map(({ value }) => value),
      located: located(new Map(trees.map((tree, index) => [index, tree.located]))),
    };
  }

  #object(items: readonly Pair[], path: DocumentPath, located: (below: Located['below']) => Located): Tree {
    const value: Record<string, Json> = {};
    const below = new Map<string | number, Located>();
    const merged: Tree[] = [];
    for (const { key, value: item } of items) {
      const offset = key?.range?.[0] ?? 0;
      const name = isScalar(key) && typeof key.value === 'string' ? key.value : undefined;
      if (name === undefined) {
        this.#report(path, 'keys must be text; put this key in quotes', offset);
        continue;
      }
      if (name === '<<' && isScalar(key) && key.type === 'PLAIN') {
        merged.push(...this.#mergedInto(item, path, offset));
        continue;
      }
      const here = [...path, name];
      const problem = forbiddenKeyError(name);
      if (problem !== undefined) this.#report(here, problem, offset);
      else if (below.has(name))
        this.#report(here, `duplicate key ${quotedValue(name)}; keep one of them`, offset);
      else {
        const tree = this.read(item, here, offset);
        value[name] = tree.value;
        below.set(name, tree.located);
      }
    }
    // Explicit keys override merged ones, and earlier merged objects override later ones.
    for (const { value: from, located: at, written = at } of merged) {
      for (const [name, more] of Object.entries(isJsonObject(from) ? from : {})) {
        const place = written.below.get(name);
        if (below.has(name) || place === undefined || more === undefined) continue;
        value[name] = more;
        below.set(name, place);
      }
    }
    return { value, located: located(below) };
  }

  /** The objects that a merge key names: one, or a list of them. */
  #mergedInto(item: Node | null, path: DocumentPath, offset: number): readonly Tree[] {
    const each = isSeq(item) ? (item.items as readonly (Node | null)[]) : [item];
    return each.flatMap((one) => {
      const tree = this.read(one, path, offset);
      if (isJsonObject(tree.value)) return [tree];
      this.#report(path, 'a merge key takes an object, or a list of objects', offset);
      return [];
    });
  }
}

interface Pair {
  readonly key: Node | null;
  readonly value: Node | null;
}
