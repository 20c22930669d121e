import { keyAfter, keyBytes, prefixRange, type KeySelection, type Remedy } from '@etcd-ops/core';
import { selectionOfObjects, type ObjectSelection } from '@etcd-ops/kubernetes/objects';
import type { KeySources } from './key-sources.ts';
import { labelledKeys, type LabelContext } from './select-labels.ts';
import { SelectionError } from './selection-error.ts';

/** The options that select keys. They have the same names as the flags and the request fields. If none is set, all keys are selected. */
export interface KeysRequest {
  key?: string | undefined;
  /** The exclusive end of the range that begins at `key`. */
  end?: string | undefined;
  fromKey?: boolean | undefined;
  prefix?: string | undefined;
  namespace?: readonly string[] | undefined;
  kind?: readonly string[] | undefined;
  objectName?: readonly string[] | undefined;
  /** Labels, as for `kubectl -l`. */
  selector?: string | undefined;
  registryPrefix?: readonly string[] | undefined;
}

export interface SelectContext {
  sources: KeySources;
  /** Where to read the labels from. By default, an object matches if any of its versions in the opened states matches. */
  labels?: Partial<LabelContext> | undefined;
}

export interface SelectedKeys extends KeySelection {
  /** Set if Kubernetes objects are selected. */
  objects?: ObjectSelection;
}

export function namesObjects({ namespace, kind, objectName, selector }: KeysRequest): boolean {
  return (namespace ?? kind ?? objectName ?? selector) !== undefined;
}

/** Returns the keys that a request selects: by key, range or prefix as etcdctl does, or as objects as kubectl does. */
export async function selectKeys(request: KeysRequest, context: SelectContext): Promise<SelectedKeys> {
  const { key, end, fromKey = false, prefix } = request;
  refuseContradictions(request);
  if (namesObjects(request)) {
    const objects = await selectObjectWords(request, context);
    return { ...(await keysOfObjects(objects)), objects };
  }
  if (prefix !== undefined) return { ranges: [prefixRange(keyBytes(prefix))] };
  if (key === undefined) return { ranges: [{}] };
  const from = keyBytes(key);
  if (fromKey) return { ranges: [{ from }] };
  return { ranges: [{ from, to: end === undefined ? keyAfter(from) : keyBytes(end) }] };
}

/** Returns the objects that a request selects. Kinds and labels are resolved, so that the selection can be tested on the key alone. */
export async function selectObjectWords(
  request: KeysRequest,
  { sources, labels }: SelectContext,
): Promise<ObjectSelection> {
  const { namespace: namespaces, registryPrefix: registryPrefixes, selector } = request;
  const { kind: written, objectName: names } = request;
  // The tables of Kubernetes kinds are imported only here, because a read of plain keys does not need them.
  const { resolveKinds } = await import('./resolve-kinds.ts');
  const kinds = written && (await resolveKinds(written, { sources, registryPrefixes }));
  const objects = { namespaces, kinds, names, registryPrefixes };
  if (selector === undefined) return objects;
  const candidates = await keysOfObjects(objects);
  const keys = await labelledKeys(selector, candidates, { sources: sources.moments, counts: 'any', ...labels });
  return { ...objects, keys };
}

function refuseContradictions(request: KeysRequest): void {
  const { key, end, fromKey = false, prefix } = request;
  const keys = key ?? prefix;
  if (keys !== undefined && namesObjects(request)) {
    throw new SelectionError(
      {
        en: `The key ${keys} and Kubernetes objects cannot be selected together`,
        zh: `同时指定了 key ${keys} 与 Kubernetes 对象`,
      },
      (say) => ({
        en: `Either give keys, or select Kubernetes objects with ${say.option('namespace')}, ${say.option('kind')} and ${say.option('object-name')}.`,
        zh: '请给出 key，或用 --namespace、--kind、--object-name 指定对象。',
      }),
    );
  }
  if (fromKey && (prefix !== undefined || end !== undefined)) {
    throw wrongKeys({
      en: '--from-key selects every key from the given key onwards, so it cannot be combined with --prefix or an end key',
      zh: '--from-key 一直读到最后一个 key，不能同时给出 --prefix 或结束 key',
    });
  }
  const extraKey = prefix === undefined ? undefined : (end ?? key);
  if (extraKey !== undefined) {
    throw wrongKeys((say) => ({
      en: `${say.option('prefix')} already selects the keys, but "${extraKey}" is given as well`,
      zh: `--prefix 已指明要读取的全部 key，又多给了 "${extraKey}"`,
    }));
  }
  const isRange = end !== undefined || fromKey;
  // A range needs a start key, which may be empty. A single key must not be empty.
  if (isRange ? key === undefined : key === '') throw noKey();
}

export function noKey(): SelectionError {
  return wrongKeys({ en: 'No key is given', zh: '没有给出 key' });
}

export function wrongKeys(message: Remedy): SelectionError {
  return new SelectionError(message, (say) => ({
    en: `Specify a KEY, or use ${say.option('prefix')} P for all keys with that prefix; ${say.option('prefix')} "" selects every key.`,
    zh: '请写 KEY；或用 --prefix P 读取以此开头的所有 key，--prefix "" 表示全部。',
  }));
}

async function keysOfObjects(objects: ObjectSelection): Promise<KeySelection> {
  const { selectObjects } = await import('@etcd-ops/kubernetes/objects');
  return selectionOfObjects(selectObjects(objects));
}
