import { isDeepStrictEqual } from 'node:util';
import { EtcdOpsError, zodOptions } from '@etcd-ops/core';
import type { z } from 'zod';

/** A field that a newer version of etcd-ops added. */
export interface UnknownField {
  /** Path from the root of the document; numbers are list indexes. */
  path: readonly PropertyKey[];
  value: unknown;
}

export interface Read<T> {
  value: T;
  /** The skipped fields. The list is empty unless a newer version wrote the document. */
  unknown: readonly UnknownField[];
}

/**
 * Maximum number of times that a document is parsed while its unknown fields are removed. A few times are enough for any document, because
 * removing a field also removes all fields nested in it.
 */
const ROUNDS_MAX = 8;
/** The version of all messages and documents, unless the caller passes another. */
const VERSION = 1;

/**
 * Reads a document that another version of etcd-ops may have written. Unknown fields are skipped. They are skipped even with a strict
 * schema, which normally refuses unknown fields to catch typing errors in user input. All known fields must match the schema.
 * @throws EtcdOpsError BUS_VERSION_UNKNOWN for a later `version`, BUS_MESSAGE_INVALID
 */
export function readTolerantly<T>(
  schema: z.ZodType<T>,
  json: unknown,
  where: string,
  { versionMax = VERSION }: { versionMax?: number } = {},
): Read<T> {
  assertKnownVersion(json, where, versionMax);
  const unknownFields: UnknownField[] = [];
  let document: unknown = json;
  for (let round = 1; ; round++) {
    const parsed = schema.safeParse(document, zodOptions());
    if (parsed.success) return { value: parsed.data, unknown: unknownFields };
    const unknownKeyIssues = parsed.error.issues.filter((issue) => issue.code === 'unrecognized_keys');
    if (unknownKeyIssues.length === 0 || round > ROUNDS_MAX) {
      const message = `${where} does not match its schema`;
      throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message, cause: parsed.error });
    }
    // Works on a copy, because the caller may still need the original.
    if (round === 1) document = structuredClone(json);
    for (const { path, keys } of unknownKeyIssues) {
      unknownFields.push(...keys.map((key) => removeField(document, [...path, key])));
    }
  }
}

function assertKnownVersion(json: unknown, where: string, versionMax: number): void {
  const version = typeof json === 'object' && json !== null && 'version' in json ? json.version : undefined;
  if (typeof version !== 'number' || version <= versionMax) return;
  throw newerVersion(`${where} has version ${version}, and this etcd-ops reads version ${versionMax}`);
}

export function newerVersion(message: string): EtcdOpsError {
  return new EtcdOpsError('BUS_VERSION_UNKNOWN', { message });
}

function removeField(root: unknown, path: readonly PropertyKey[]): UnknownField {
  const parent = path.slice(0, -1).reduce<unknown>(childOf, root) as Record<PropertyKey, unknown>;
  const key = path.at(-1)!;
  const { [key]: value } = parent;
  delete parent[key];
  return { path, value };
}

function childOf(parent: unknown, key: PropertyKey): unknown {
  return (parent as Record<PropertyKey, unknown>)[key];
}

/**
 * Puts back the unknown fields that were skipped when a document was read. An update therefore preserves the fields that a newer version of
 * etcd-ops added. A field is dropped if its parent was removed, or if its parent is a list entry that has changed.
 */
export function withUnknown<T>(changed: T, before: Read<T>): unknown {
  const target = structuredClone(changed) as unknown;
  for (const { path, value } of before.unknown) {
    const key = path.at(-1)!;
    const parent = findParent(target, path, { changed, before: before.value });
    if (isObject(parent) && !Array.isArray(parent) && !(key in parent)) Object.assign(parent, { [key]: value });
  }
  return target;
}

/** Returns the object in `target` that holds the field at `path`, or undefined if it is gone or lies in a list entry that has changed. */
function findParent(target: unknown, path: readonly PropertyKey[], versions: Record<string, unknown>): unknown {
  let parent = target;
  let { changed, before } = versions;
  for (const key of path.slice(0, -1)) {
    if (!isObject(parent) || !isObject(changed) || !isObject(before)) return undefined;
    const isList = Array.isArray(parent);
    [parent, changed, before] = [childOf(parent, key), childOf(changed, key), childOf(before, key)];
    // List entries have no identity. If the entry at this index has changed, it may be a different one.
    if (isList && !isDeepStrictEqual(changed, before)) return undefined;
  }
  return parent;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
