import { prefixRange, type RowBlock } from '@etcd-ops/core';
import { hasDeletionTimestamp, isStoredNamespace, NAMESPACE_KEY } from '@etcd-ops/kubernetes/objects';
import { encryptionOf, PLAIN } from '../undelete/cluster-evidence.ts';
import { visitRows } from './stored-segments.ts';

/** The facts about a cluster's Kubernetes objects at one revision that are needed for the warnings of a restore. */
export interface KubernetesState {
  /** The names of the namespaces that have a deletionTimestamp, by their keys. */
  terminating: Map<string, string>;
  /** How each Secret and each encrypted object is encrypted, as `encryptionOf` names it. */
  forms: Map<string, string>;
  /** The last write of a Secret or an encrypted object, even if that object was deleted afterwards. */
  lastWrite?: { form: string; revision: number };
  hasObjects: boolean;
  /** False if only the newest changes were read, so that the state may be incomplete. */
  isWhole: boolean;
}

/** Matches a key such as `/registry/secrets/shop/tls`. */
const SECRET_KEY = /^\/[^/]+\/secrets\/[^/]+\/[^/]+$/;

/** Updates a `KubernetesState` with the puts and deletes up to the revision `to`. */
export async function replayObjects(
  state: KubernetesState,
  rows: AsyncIterable<RowBlock> | Iterable<RowBlock>,
  to: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { terminating, forms } = state;
  const span = { range: prefixRange(Buffer.from('/')), after: 0, to, signal };
  await visitRows(rows, span, ({ key, revision, isTombstone, put }) => {
    // Each row replaces what is known about its key.
    terminating.delete(key);
    forms.delete(key);
    if (isTombstone) return;
    const { value } = put();
    state.hasObjects ||= isStoredNamespace(value.subarray(0, 256));
    // The second group of `NAMESPACE_KEY` is the namespace's name. The cheaper `includes` skips most keys.
    const name = key.includes('/namespaces/') ? NAMESPACE_KEY.exec(key)?.[2] : undefined;
    if (name !== undefined && isStoredNamespace(value) && hasDeletionTimestamp(value)) terminating.set(key, name);
    const form = encryptionOf(value);
    if (form === PLAIN && !SECRET_KEY.test(key)) return;
    forms.set(key, form);
    state.lastWrite = { form, revision };
  });
}
