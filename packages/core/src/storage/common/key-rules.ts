import { EtcdOpsError } from '../../base/errors.ts';

/** Sorts after every character of an object key, so a folder's name followed by it sorts after all keys in the folder. */
export const END_OF_FOLDER = '~';
/** The maximum lengths of an object key and of each path segment. Every store and file system accepts these lengths. */
export const KEY_BYTES_MAX = 900;
const KEY_PART_BYTES_MAX = 240;

/**
 * A valid path segment. It never begins with a dot, because `.` and `..` would change the path, and the stores' temporary files begin with
 * one.
 */
const PART = /^[A-Za-z0-9_=-][A-Za-z0-9._=-]*$/;

/** One or more of `PART`, separated by slashes, each with at most `KEY_PART_BYTES_MAX` characters. */
const KEY = /^[A-Za-z0-9_=-][A-Za-z0-9._=-]{0,239}(?:\/[A-Za-z0-9_=-][A-Za-z0-9._=-]{0,239})*$/;

export function isKeyPart(part: string): boolean {
  return part.length <= KEY_PART_BYTES_MAX && PART.test(part);
}

/** Returns whether the text is a `/`-separated path of valid parts. */
export function isKey(key: string): boolean {
  return key.length <= KEY_BYTES_MAX && KEY.test(key);
}

/** @throws EtcdOpsError STORE_KEY_INVALID unless `key` is a `/`-separated path of valid parts. */
export function assertKey(key: string): void {
  if (isKey(key)) return;
  throw new EtcdOpsError('STORE_KEY_INVALID', { message: `The object key ${quote(key)} is not allowed` });
}

/**
 * Validates a listing prefix. A trailing slash is required, because `prod` would also list `prod-2`, and garbage collection for one cluster
 * would then delete the backups of the other.
 * @throws EtcdOpsError STORE_KEY_INVALID unless `prefix` is empty or a valid path that ends in `/`.
 */
export function assertPrefix(prefix: string): void {
  if (prefix === '') return;
  if (prefix.endsWith('/') && prefix.length <= KEY_BYTES_MAX && prefix.slice(0, -1).split('/').every(isKeyPart)) return;
  throw new EtcdOpsError('STORE_KEY_INVALID', {
    message: `The prefix ${quote(prefix)} must be empty or a path that ends in /`,
  });
}

function quote(text: string): string {
  return JSON.stringify(text.length > 200 ? `${text.slice(0, 200)}...` : text);
}
