import { asHex, keyBytes } from '@etcd-ops/core';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { UndeleteRequest } from './undelete-request.ts';

type Words<Value> = (value: Value) => string[];

export const flag =
  (name: string): Words<string | number> =>
  (value) => [name, String(value)];
export const list =
  (name: string): Words<readonly string[]> =>
  (values) =>
    values.length === 0 ? [] : [name, values.join(',')];
export const toggle =
  (name: string): Words<boolean> =>
  (isOn) =>
    isOn ? [name] : [];

/** Writes a key that begins like a flag as bytes (`\x2d...`). */
const asWord = (key: string): string => (key.startsWith('-') ? asHex(keyBytes(key)) : key);

export type WordsOfFields<Request, Name extends keyof Request> = { [Field in Name]: Words<Required<Request>[Field]> };

export const SELECTION = {
  keys: (keys) => keys.map(asWord),
  prefix: (prefix) => ['--prefix', asWord(prefix)],
  namespace: list('--namespace'),
  kind: list('--kind'),
  objectName: list('--object-name'),
  selector: flag('--selector'),
  registryPrefix: (prefixes) => (prefixes.join() === REGISTRY_PREFIX ? [] : list('--registry-prefix')(prefixes)),
} satisfies Partial<WordsOfFields<UndeleteRequest, keyof UndeleteRequest>>;

/** A field of the request that is in neither table fails to compile. */
export const CHOICES: WordsOfFields<UndeleteRequest, Exclude<keyof UndeleteRequest, keyof typeof SELECTION>> = {
  deletion: flag('--deletion'),
  revision: flag('--revision'),
  time: flag('--time'),
  snapshot: flag('--snapshot'),
  beforeDelete: (key) => ['--before-delete', asWord(key)],
  beforeDeletePrefix: (prefix) => ['--before-delete-prefix', asWord(prefix)],
  beforeDeleteNamespace: flag('--before-delete-namespace'),
  timeline: flag('--timeline'),
  allowOlder: toggle('--allow-older'),
  destination: flag('--destination'),
  toPrefix: (prefix) => ['--to-prefix', asWord(prefix)],
  toNamespace: flag('--to-namespace'),
  kubeTarget: flag('--kube-target'),
  overwrite: toggle('--overwrite'),
  generated: toggle('--generated'),
  orphans: toggle('--orphans'),
  accept: list('--accept'),
  leasedKeys: flag('--leased-keys'),
  leaseUnknownTtlSeconds: (seconds) => ['--lease-unknown-ttl', `${seconds}s`],
  allowOtherCluster: toggle('--allow-other-cluster'),
};

/**
 * Returns the words of the command that makes this request.
 * @param flags With which it reaches the backups.
 */
export function undeleteCommand(request: UndeleteRequest, flags: readonly string[]): string[] {
  return ['etcd-ops', 'undelete', ...renderFields(request, SELECTION), ...flags, ...renderFields(request, CHOICES)];
}

export function renderFields(request: object, table: object): string[] {
  return Object.entries(table).flatMap(([field, words]: [string, Words<unknown>]) => {
    const value = (request as Record<string, unknown>)[field];
    return value === undefined ? [] : words(value);
  });
}
