import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { EtcdOpsError, type SpecificCode } from './errors.ts';
import { zodOptions } from './zod-options.ts';

/** Maximum size of a repository document (manifest, timeline.json, cluster.json). */
export const DOCUMENT_BYTES_MAX = 1024 * 1024;
/** The maximum nesting depth. Valid documents are much flatter, and a very deep one would exhaust the stack. */
const DEPTH_MAX = 32;

/** Thrown for a document that a later version of etcd-ops wrote. This version cannot use it, and MUST NOT replace or delete it. */
export class LaterFormatError extends EtcdOpsError {}

/** A kind of small JSON document that carries its own checksum. */
export interface DocumentKind<T> {
  /** The name of this kind of document in error messages, such as `manifest`. */
  name: string;
  version: number;
  schema: () => z.ZodType<T>;
  /** The error code for a damaged document. */
  damage: SpecificCode;
}

/** Returns the `DocumentKind` for one type of JSON record in a repository, such as a pin. All record types are at format version 1. */
export function recordKind<T>(name: string, schema: () => z.ZodType<T>): DocumentKind<T> {
  return { name, version: 1, schema, damage: 'MANIFEST_DAMAGED' };
}

/**
 * Encodes a document as JSON, indented by two spaces and ending in a newline. The last field is `checksum`, the hex SHA-256 of all other
 * fields as canonical JSON (sorted keys, no white space). The checksum therefore also covers fields that a reader does not know.
 */
export function encodeDocument<T extends object>(kind: DocumentKind<T>, value: T): Buffer {
  const validated = kind.schema().parse(value, zodOptions()) as Record<string, unknown>;
  assert(!('checksum' in validated), 'the checksum is made here');
  const unknownFields = Object.keys(value).filter((name) => !(name in validated));
  assert(unknownFields.length === 0, `a ${kind.name} has no field ${unknownFields.join(', ')}`);
  const checksum = sha256(canonicalJson(validated, kind, 0));
  return Buffer.from(`${JSON.stringify({ ...validated, checksum }, undefined, 2)}\n`, 'utf8');
}

/** Decodes a document, which must match its schema and checksum. Unknown fields are dropped. Damage throws the code `kind.damage`. */
export function decodeDocument<T>(kind: DocumentKind<T>, bytes: Uint8Array): T {
  if (bytes.length > DOCUMENT_BYTES_MAX) throw damaged(kind, `its size of ${bytes.length} bytes exceeds the limit`);
  const parsed = parseJson(kind, bytes);
  const { checksum, ...fields } = parsed;
  const isLaterVersion = typeof fields['version'] === 'number' && fields['version'] > kind.version;
  if (typeof checksum !== 'string' && !isLaterVersion) throw damaged(kind, 'it has no checksum');
  // The version is checked first, because a later version may calculate its checksum differently.
  if (fields['version'] !== kind.version) throw unknownVersion(kind, fields['version']);
  if (sha256(canonicalJson(fields, kind, 0)) !== checksum) {
    throw damaged(kind, 'its fields do not match its checksum');
  }
  const result = kind.schema().safeParse(fields, zodOptions());
  if (!result.success) throw damaged(kind, z.prettifyError(result.error).replaceAll('\n', ' '));
  return result.data;
}

function parseJson<T>(kind: DocumentKind<T>, bytes: Uint8Array): Record<string, unknown> {
  try {
    const parsed: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
    if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) {
      return parsed as Record<string, unknown>;
    }
  } catch (error) {
    throw damaged(kind, 'it is not JSON', error);
  }
  throw damaged(kind, 'it is not a JSON object');
}

function canonicalJson<T>(value: unknown, kind: DocumentKind<T>, depth: number): string {
  if (depth > DEPTH_MAX) throw damaged(kind, 'it is nested too deeply');
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item, kind, depth + 1)).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([name, field]) => `${JSON.stringify(name)}:${canonicalJson(field, kind, depth + 1)}`);
  return `{${fields.join(',')}}`;
}

function sha256(text: string): string {
  return createHash('sha256').update(text, 'utf8').digest('hex');
}

function unknownVersion<T>(kind: DocumentKind<T>, version: unknown): EtcdOpsError {
  if (typeof version !== 'number') return damaged(kind, 'it has no version');
  const ErrorClass = version > kind.version ? LaterFormatError : EtcdOpsError;
  return new ErrorClass(kind.damage, {
    message: `The ${kind.name} has version ${version}, and this etcd-ops reads version ${kind.version}`,
    remedy: {
      en: 'Unless the file is damaged, a newer etcd-ops wrote it. Upgrade etcd-ops to read the file.',
      zh: '若该文件完好，则它是由更新版本的 etcd-ops 写入的：请使用该版本或更新的版本。',
    },
  });
}

function damaged<T>(kind: DocumentKind<T>, rule: string, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError(kind.damage, { message: `The ${kind.name} is damaged: ${rule}`, cause });
}
