import type { SpecHash } from '../core/base/ids.js';
import type { InputIssue } from '../core/base/issue.js';
import type { Json } from '../core/base/json.js';
import type {
  GroupSpec,
  LaunchPool,
  Revision,
  StoredSpec,
  ValuesResolvedAtCommit,
} from '../core/spec/group-spec.js';

export interface ParsedSpec {
  readonly spec: GroupSpec;
  /** The group's Properties exactly as written. */
  readonly properties: Json;
  /** Probable mistakes, each with a suggested fix. */
  readonly warnings?: readonly string[];
}

export type ParseResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly issues: readonly InputIssue[] };

/** Parses untrusted documents into core types. It never throws for bad input, and returns every mistake instead. */
export interface SpecParser {
  /** Parses a group's Properties. With `stored`, they were committed earlier, so the rules for new documents are skipped. */
  group(id: string, properties: unknown, stored?: boolean): ParseResult<ParsedSpec>;
  /**
   * Converts a stored spec to the revision that plans and launches use.
   * @throws {InvalidInputError} when this code refuses what was stored.
   */
  revision(stored: StoredSpec, specHash: SpecHash, number: number): Revision;
  /** Checks the IP addresses that serve as logical IDs against the subnets that were resolved for the revision. */
  addresses(revision: Revision): readonly InputIssue[];
  /** Checks the boot scripts and tags that flavor plugins have prepared. `stored`: an earlier commit has accepted them. */
  prepared(revision: Revision, stored?: boolean): readonly InputIssue[];
  allocation(allocation: unknown): ParseResult<GroupSpec['allocation']>;
  /** The capacity pools for an instance plugin's properties, in order of preference. The list is never empty. */
  pools(properties: Json, pins: ValuesResolvedAtCommit): readonly LaunchPool[];
  /** Validates an instance plugin's properties without a group. */
  instanceProperties(properties: unknown): readonly InputIssue[];
}

/**
 * Parses a config file, and returns all its groups, or all its errors with line and column. It is separate from `SpecParser`,
 * because only uploads need it.
 */
export type DocumentReader = (text: string, file: string) => ParseResult<readonly ParsedSpec[]>;
