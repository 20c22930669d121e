import { factsOf, fieldAt, readStoredObject, textIn, type JsonObject } from '@etcd-ops/kubernetes/objects';
import type { ClusterReads, KeyAtRevision } from './cluster-reads.ts';

/** The number of keys to read in one transaction. etcd allows 128 operations by default, but each value can be a megabyte in size. */
const BATCH = 32;
/** An object younger than this may be a temporary object of a CI pipeline. */
export const YOUNG_MS = 3_600_000;

/** A Kubernetes object as read from etcd. It is `unknown` if it is encrypted or the read failed, and undefined if it does not exist. */
export type ObservedObject = JsonObject | 'unknown' | undefined;

/** Reads from the running etcd, either all keys at one revision or each at a revision of its own. Revision 0 means the newest. */
export async function readObjects(
  cluster: ClusterReads,
  keys: readonly string[],
  revision: number | readonly number[],
): Promise<ObservedObject[]> {
  const questions = keys.map((key, index) => ({
    key,
    revision: typeof revision === 'number' ? revision : revision[index]!,
  }));
  const seen: ObservedObject[] = [];
  while (seen.length < keys.length) {
    const batch = questions.slice(seen.length, seen.length + BATCH);
    const answers = await cluster.read(batch);
    seen.push(...batch.map((_, index) => (answers === undefined ? 'unknown' : objectOf(answers[index]))));
  }
  return seen;
}

/** Decodes a stored object, and drops the payload of Secrets and ConfigMaps, which no alarm needs. */
export function objectOf(found: KeyAtRevision | undefined): ObservedObject {
  if (found === undefined) return undefined;
  const stored = readStoredObject(found.value);
  if (!('object' in stored)) return 'unknown';
  const { data: _data, binaryData: _binary, ...object } = stored.object;
  return object;
}

/** True for a readable object whose deletion has not begun. */
export function isLiveObject(seen: ObservedObject): boolean {
  return typeof seen === 'object' && !factsOf(seen).isBeingDeleted;
}

export function isYoung(seen: ObservedObject, atMs: number): boolean {
  return (
    typeof seen === 'object' && atMs - Date.parse(textIn(fieldAt(seen, 'metadata', 'creationTimestamp'))) < YOUNG_MS
  );
}
