import { deletionsShape, readMomentShape, undeleteOptionsShape, undoSelectionShape } from '@etcd-ops/bus';
import { asHex, keyBytes } from '@etcd-ops/core';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { UndeleteRequest } from './undelete-request.ts';

/** For each request field whose flag cannot be derived from its name, a function that returns the command-line arguments. */
export type IrregularFlags<Request> = { [Field in keyof Request]?: (value: Required<Request>[Field]) => string[] };

/** Writes a key that begins with a dash as escaped bytes (`\x2d...`), so that it is not parsed as a flag. */
const keyWord = (key: string): string => (key.startsWith('-') ? asHex(keyBytes(key)) : key);

export const IRREGULAR_FLAGS: IrregularFlags<UndeleteRequest> = {
  keys: (keys) => keys.map(keyWord),
  prefix: (prefix) => ['--prefix', keyWord(prefix)],
  registryPrefix: (prefixes) => (prefixes.join() === REGISTRY_PREFIX ? [] : regularFlag('registryPrefix', prefixes)),
  beforeDelete: (key) => ['--before-delete', keyWord(key)],
  beforeDeletePrefix: (prefix) => ['--before-delete-prefix', keyWord(prefix)],
  toPrefix: (prefix) => ['--to-prefix', keyWord(prefix)],
  leaseUnknownTtlSeconds: (seconds) => ['--lease-unknown-ttl', `${seconds}s`],
};

/**
 * Returns the arguments of the `undelete` command that is equivalent to this request.
 * @param flags The flags with which the command connects to the backups and the cluster.
 */
export function undeleteCommand(request: UndeleteRequest, flags: readonly string[]): string[] {
  const words = (...fields: string[]): string[] => wordsOfFields(request, fields, IRREGULAR_FLAGS);
  return [
    'etcd-ops',
    'undelete',
    ...words(...Object.keys(undoSelectionShape)),
    ...flags,
    ...words(...Object.keys(deletionsShape), ...Object.keys(readMomentShape), ...Object.keys(undeleteOptionsShape)),
  ];
}

/** Returns these fields of a request as flags, in the given order. */
export function wordsOfFields<Request>(
  request: Request,
  fields: readonly string[],
  irregular: IrregularFlags<Request>,
): string[] {
  return fields.flatMap((name) => {
    const field = name as keyof Request;
    const value = (request as Required<Request>)[field];
    return value === undefined ? [] : (irregular[field]?.(value) ?? regularFlag(name, value));
  });
}

/**
 * Converts a request field to a flag: `toNamespace: 'a'` becomes `--to-namespace a`. A boolean becomes a flag without a value, and a list
 * is joined with commas.
 */
function regularFlag(field: string, value: unknown): string[] {
  const flag = `--${field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  if (typeof value === 'boolean') return value ? [flag] : [];
  const values = [value].flat();
  return values.length === 0 ? [] : [flag, values.join(',')];
}
