import { isRuleField, withChosenRules, type ClusterSpec } from '@etcd-ops/bus';
import { encodeClusterName, isEtcdOpsError, readValue, STORE_PROVIDERS } from '@etcd-ops/core';
import type { z } from 'zod';
import {
  parseBoolean,
  parseBytes,
  parseClusterName,
  parseCount,
  parseDuration,
  parseEndpoints,
  parsePath,
} from '@etcd-ops/texts/parse';
import { ValueError } from '@etcd-ops/texts';
import { type ReadSpec, readSpecOrFaults, type SpecFault } from '../run/spec-faults.ts';
import { mapTexts, type Path, valueAt, withValueAt } from './value-paths.ts';
import { withLocations } from './written-locations.ts';
import { PATH_FIELDS } from './resolve-spec.ts';

/**
 * Matches the fields that are not normalised. Labels and notifications are free text, and `clusters` and `defaults` are parsed separately
 * for each cluster.
 */
const VERBATIM = /^(?:labels|notifications|clusters|defaults)(?:\.|$)/;
/** Maximum passes of validating and converting. One conversion, such as that of `provider`, can reveal further fields to convert. */
const ROUNDS_MAX = 4;

/**
 * Reads a spec that a user wrote, in a file or with `--set`. Values may be written as they are in flags (`10s`, `10 MB`, `yes`, `a:1;
 * b:1`). All mistakes are reported together. Relative paths are resolved against `directory`.
 */
export function readWrittenSpec(
  schema: z.ZodType<ClusterSpec>,
  written: Record<string, unknown>,
  { directory, isNew }: { directory: string; isNew: boolean },
): ReadSpec {
  const locations = withLocations(written, directory);
  // Validate the name only if the cluster is new. An existing cluster keeps its name, even one that this version would reject.
  const { value, faults: valueFaults } = coerceSettings(schema, locations.value, isNew ? { name: parseName } : {});
  const faults = [...locations.faults, ...valueFaults];
  const read = readSpecOrFaults(schema, value);
  if (faults.length === 0) return read;
  // If a store's location is invalid, no provider can be derived from it. Do not report the missing provider as a second error.
  const providers = locations.faults.map(({ path }) => [...path.slice(0, -1), 'provider']);
  const reported = new Set([...faults.map(({ path }) => path), ...providers].map((path) => path.join('.')));
  const isUnreported = ({ path }: { path: Path }): boolean => !reported.has(path.join('.'));
  const { issues, schedules } = read.spec === undefined ? read : { issues: [], schedules: [] };
  // The field `schedules` carries every mistake that was found outside the schema.
  return { issues: issues.filter(isUnreported), schedules: [...faults, ...schedules.filter(isUnreported)] };
}

/** Marks the retention rules of each store as chosen if the user has written one of them, even with its default value. */
export function withWrittenRules(spec: ClusterSpec, written: unknown): ClusterSpec {
  const hasRules = (...path: Path): boolean =>
    Object.entries(valueAt(written, [...path, 'retention']) ?? {}).some(
      ([field, value]) => isRuleField(field) && value,
    );
  const destinations = spec.destinations?.map((one, index) =>
    hasRules('destinations', index) ? withChosenRules(one) : one,
  );
  return { ...(hasRules() ? withChosenRules(spec) : spec), ...(destinations && { destinations }) };
}

/** Checks that the name is valid in directory names and NATS subjects. Otherwise the first backup would fail. */
function parseName(text: string): string {
  const name = parseClusterName(text);
  try {
    encodeClusterName(name);
    return name;
  } catch (error) {
    if (!isEtcdOpsError(error)) throw error;
    throw new ValueError(error.localizedMessage);
  }
}

export interface CoercedSettings {
  value: unknown;
  faults: SpecFault[];
}

/** Converts settings to the types of their schema, each with the parser of the corresponding flag. */
export function coerceSettings(
  schema: z.ZodType,
  written: unknown,
  parsers: Readonly<Record<string, (text: string) => unknown>> = {},
): CoercedSettings {
  const faults: SpecFault[] = [];
  // A text that cannot be parsed is recorded as a fault, and stays as it is.
  const tryParse = (path: Path, text: string, parse: (text: string) => unknown): unknown => {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      faults.push({ path, message: error.said });
      return text;
    }
  };
  // First clean up the strings, and parse the names, paths and endpoints.
  let value = mapTexts(written, [], (text, path) => {
    const at = path.join('.');
    if (VERBATIM.test(at)) return text;
    const plain = readValue(text, 'word');
    const parse = parsers[at] ?? (PATH_FIELDS.test(at) ? parsePath : undefined);
    return parse === undefined || plain === '' ? plain : tryParse(path, plain, parse);
  });
  value = withEndpoints(value, tryParse);
  // Then let the schema find each string that should have another type, and convert it.
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const { error } = schema.safeParse(value);
    const mistyped = (error?.issues ?? []).filter(({ path }) => typeof valueAt(value, path) === 'string');
    const before = value;
    for (const issue of mistyped) {
      const text = valueAt(value, issue.path) as string;
      const typed = tryParse(issue.path, text, (given) => typedValue(issue, readValue(given, 'ascii')));
      if (typed !== undefined && typed !== text) value = withValueAt(value, issue.path, typed);
    }
    if (value === before) break;
  }
  return {
    value,
    // A text may fail in several rounds, so keep only the first fault of each path.
    faults: faults.filter((one, index) => faults.findIndex((other) => hasSamePath(one, other)) === index),
  };
}

function hasSamePath(one: SpecFault, other: SpecFault): boolean {
  return one.path.join('.') === other.path.join('.');
}

/** Accepts the endpoints either as one string or as a list. */
function withEndpoints(
  value: unknown,
  tryParse: (path: Path, text: string, parse: (text: string) => unknown) => unknown,
): unknown {
  const written = valueAt(value, ['endpoints']);
  const parse = (text: string): unknown => parseEndpoints(readValue(text, 'ascii'));
  if (typeof written === 'string') return withValueAt(value, ['endpoints'], tryParse(['endpoints'], written, parse));
  if (!Array.isArray(written)) return value;
  const endpoints = written.flatMap((one: unknown, index) =>
    typeof one === 'string' ? tryParse(['endpoints', index], one, parse) : one,
  );
  return withValueAt(value, ['endpoints'], endpoints);
}

/**
 * Converts a string to the type that the schema expects, with the parsers of the flags. Returns undefined if the string cannot represent a
 * value of that type.
 * @throws ValueError that describes a valid value.
 */
function typedValue(issue: z.core.$ZodIssue, text: string): unknown {
  const key = issue.path.findLast((part) => typeof part === 'string') ?? '';
  switch (issue.code) {
    case 'invalid_type':
      if (issue.expected === 'boolean') return parseBoolean(text);
      return ['number', 'int'].includes(issue.expected) ? parseByFieldUnit(key, text) : undefined;
    case 'invalid_value':
      return findIgnoringCase(issue.values, text);
    case 'invalid_union':
      if (key === 'provider') return findIgnoringCase(STORE_PROVIDERS, text);
      return key.endsWith('Ms') ? parseByFieldUnit(key, text) : undefined;
    default:
      return undefined;
  }
}

/** Parses a count, a duration or a size, according to the unit in the field's name. */
function parseByFieldUnit(key: string, text: string): number {
  // A plain number is already in the unit of the field.
  if (/^\d+$/.test(text)) return parseCount(text);
  if (/Ms$|^windowsMs$/.test(key)) return parseDuration(text);
  return /bytes/i.test(key) ? parseBytes(text) : parseCount(text);
}

/** Finds the word that equals `text`. Case is ignored, as it is in flags. */
function findIgnoringCase(words: readonly unknown[], text: string): unknown {
  return words.find((word) => typeof word === 'string' && word.toLowerCase() === text.toLowerCase());
}
