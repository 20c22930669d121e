import { createHash, randomBytes } from 'node:crypto';
import { isEtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { fetchAll } from '../../base/prefetch.ts';
import { listFolders } from '../common/list-folders.ts';
import type { ObjectStore } from '../common/object-store.ts';

/** The number of objects in the pagination test. It is above the page size of all providers, which is 1,000. */
const PAGING_OBJECTS = 1_100;
const REQUESTS_PARALLEL = 16;
const RACING_WRITERS = 8;
/** The duration of the lock that the probe sets on a test object. */
export const TRIAL_LOCK_MS = 10_000;

/** Context of one test case. Each case works in its own folder of the store. */
export interface Trial {
  store: ObjectStore;
  /** The folder of this test. It starts empty, and ends in `/`. */
  folder: string;
  /** Returns the key for a name in the folder, and records it for the cleanup at the end. */
  keyOf: (name: string) => string;
  /** Objects above this size are uploaded in several requests. */
  partBytes: number;
  signal: AbortSignal;
}

/** Result of a case that failed (`no`) or was inconclusive (`unknown`). `seen` describes what the store did. */
export interface Doubt {
  answer: 'no' | 'unknown';
  seen: LocalizedText;
}

export type BehaviourName =
  | 'read'
  | 'replace'
  | 'conditional'
  | 'listing'
  | 'deletion'
  | 'order'
  | 'paging'
  | 'large'
  | 'versions'
  | 'locks';

export interface Behaviour {
  /** Prerequisites, which come earlier in the list. The case is skipped unless they all passed. */
  needs?: readonly BehaviourName[];
  /** Set if backups work without this behaviour. If a permission for the test is missing, the store is then not reported as faulty. */
  isOptional?: boolean;
  /** Returns undefined if the store has the behaviour. A thrown store error also counts as a result (see `tryBehaviour`). */
  run(trial: Trial): Promise<Doubt | undefined>;
}

/**
 * The store behaviours that etcd-ops relies on, each with a test. `check --full-probe` runs the tests on a user's bucket, and the test
 * suite runs them on every adapter.
 */
export const STORE_BEHAVIOURS: Readonly<Record<BehaviourName, Behaviour>> = {
  read: { run: readsRanges },
  replace: { needs: ['read'], run: replacesObjects },
  conditional: { needs: ['read'], run: honoursConditions },
  listing: { run: listsAtOnce },
  deletion: { run: deletesObjects },
  order: { needs: ['listing'], run: listsInOrder },
  // This test creates many objects, so it runs only if the store can delete them again.
  paging: { needs: ['listing', 'order', 'deletion'], run: listsAllPages },
  large: { needs: ['read'], run: storesLargeObjects },
  versions: { needs: ['read', 'replace'], isOptional: true, run: keepsVersions },
  locks: { isOptional: true, run: extendsLocks },
};

const no = (seen: LocalizedText): Doubt => ({ answer: 'no', seen });

async function readsRanges({ store, keyOf }: Trial): Promise<Doubt | undefined> {
  const [key, body] = [keyOf('object'), randomBytes(4096)];
  await store.put(key, body);
  if (!(await store.get(key)).equals(body)) {
    return no({ en: 'the data read back differs from the data written', zh: '读出的字节与写入的不同' });
  }
  const [middle, end] = [await store.get(key, { offset: 100, length: 20 }), await store.get(key, { offset: -224 })];
  if (!middle.equals(body.subarray(100, 120)) || !end.equals(body.subarray(-224))) {
    return no({ en: 'a range request returned the wrong bytes', zh: '按范围读出的字节与对象的该部分不同' });
  }
  // This is undefined, and so a pass, if the object is not found.
  return (
    (await store.stat(`${key}-missing`)) &&
    no({ en: 'an object that was never written was found', zh: '找到了从未写入的对象' })
  );
}

async function replacesObjects({ store, keyOf }: Trial): Promise<Doubt | undefined> {
  const [key, second] = [keyOf('object'), randomBytes(65)];
  await store.put(key, randomBytes(64));
  // This read fills any cache, so that a store that serves stale copies fails below.
  await store.get(key);
  await store.put(key, second);
  return (await store.get(key)).equals(second)
    ? undefined
    : no({ en: 'the old content was read after the new one was written', zh: '写入新内容后读到的仍是旧内容' });
}

async function honoursConditions({ store, keyOf }: Trial): Promise<Doubt | undefined> {
  // The first conditional put lets the adapter find out whether the server supports the condition.
  await store.put(keyOf('first'), randomBytes(64), { ifAbsent: true });
  if (!store.capabilities.conditionalPut) {
    return no({
      en: 'the store ignores or refuses conditional writes, or conditional writes are disabled in the settings',
      zh: '存储忽略或拒绝该条件，或配置中已禁用条件写入',
    });
  }
  const key = keyOf('race');
  const bodies = Array.from({ length: RACING_WRITERS }, () => randomBytes(64));
  const outcomes = await Promise.all(bodies.map(async (body) => await store.put(key, body, { ifAbsent: true })));
  const winners = bodies.filter((_, writer) => outcomes[writer] === 'created');
  if (winners.length !== 1) {
    return no({
      en: `${winners.length} of ${RACING_WRITERS} concurrent writes were reported as creating the object`,
      zh: `${RACING_WRITERS} 个并发写入者中有 ${winners.length} 个创建了该对象`,
    });
  }
  return (await store.get(key)).equals(winners[0]!)
    ? undefined
    : no({ en: 'a write that the store refused still replaced the object', zh: '被拒绝的写入覆盖了对象' });
}

async function listsAtOnce({ store, folder, keyOf, signal }: Trial): Promise<Doubt | undefined> {
  // List the folder while it is empty. A store that caches listings will then wrongly return the empty listing again after the write.
  await Array.fromAsync(store.list(folder, { signal }));
  const key = keyOf('object');
  await store.put(key, randomBytes(77));
  const [listed, ...others] = await Array.fromAsync(store.list(folder, { signal }));
  if (listed?.key !== key || others.length > 0) {
    return no({ en: 'the listing did not show the object that was just written', zh: '列表中没有显示刚写入的对象' });
  }
  return listed.bytes === 77 ? undefined : no({ en: 'the listing showed the wrong size', zh: '列表中显示的大小不对' });
}

async function deletesObjects({ store, folder, keyOf, signal }: Trial): Promise<Doubt | undefined> {
  const [kept, ...toDelete] = [keyOf('a'), keyOf('a-b'), keyOf('c/d')];
  for (const key of [kept, ...toDelete]) await store.put(key, randomBytes(64));
  try {
    await store.delete([...toDelete, `${folder}missing`]);
  } catch (error) {
    // If the bucket locks new objects, a refused deletion says nothing about whether the store can delete.
    const lock = isEtcdOpsError(error, 'STORE_DENIED') ? await store.objectLock?.(kept) : undefined;
    if (lock?.retainUntilMs === undefined) throw error;
    const until = new Date(lock.retainUntilMs).toISOString();
    return { answer: 'unknown', seen: { en: `new objects are locked until ${until}`, zh: `新对象被锁定到 ${until}` } };
  }
  const listed = (await Array.fromAsync(store.list(folder, { signal }))).map(({ key }) => key);
  for (const key of toDelete) {
    if (listed.includes(key) || (await store.stat(key)) !== undefined) {
      return no({ en: 'a deleted object was still there', zh: '已删除的对象仍然存在' });
    }
  }
  return (await store.stat(kept)) === undefined
    ? no({ en: 'deleting one object also deleted another object', zh: '其他对象也被删除了' })
    : undefined;
}

async function listsInOrder({ store, folder, keyOf, signal }: Trial): Promise<Doubt | undefined> {
  // These names are sorted differently by byte order, by number, without regard to case, and by a file system walk.
  const keys = ['a/9', 'a/b/1', 'a/10', 'a/_', 'a/Z', 'a/b0', 'a/0-1'].map(keyOf);
  for (const key of [...keys, keyOf('a-b/1')]) await store.put(key, randomBytes(1));
  const expected = keys.toSorted();
  const keysAfter = async (after: string | undefined): Promise<string> =>
    (await Array.fromAsync(store.list(`${folder}a/`, { signal, ...(after !== undefined && { after }) })))
      .map(({ key }) => key)
      .join();
  if ((await keysAfter(undefined)) !== expected.join()) {
    return no({ en: 'the keys were not listed in byte order', zh: '键没有按字节顺序列出' });
  }
  if ((await keysAfter(expected[2])) !== expected.slice(3).join()) {
    return no({ en: 'a listing did not continue after a given key', zh: '列表没有从指定的键之后继续' });
  }
  return (await listFolders(store, folder)).toSorted().join() === 'a,a-b'
    ? undefined
    : no({ en: 'the listing did not show every folder', zh: '没有找到全部目录' });
}

async function listsAllPages({ store, folder, keyOf, signal }: Trial): Promise<Doubt | undefined> {
  const keys = Array.from({ length: PAGING_OBJECTS }, (_, index) => keyOf(String(index).padStart(6, '0')));
  await fetchAll(keys, (key) => store.put(key, Buffer.from('x'), { signal }), {
    readsAhead: REQUESTS_PARALLEL,
    signal,
  });
  const listed = (await Array.fromAsync(store.list(folder, { signal }))).map(({ key }) => key);
  if (listed.join() === keys.join()) return undefined;
  return no({
    en: `${listed.length} keys were listed for ${keys.length} objects`,
    zh: `${keys.length} 个对象只列出了 ${listed.length} 个键`,
  });
}

async function storesLargeObjects({ store, keyOf, partBytes, signal }: Trial): Promise<Doubt | undefined> {
  // Large enough for three parts.
  const [key, bytes] = [keyOf('object'), 2 * partBytes + 12_345];
  const [written, read] = [createHash('sha256'), createHash('sha256')];
  let wasVisibleEarly = false;
  async function* content(): AsyncGenerator<Buffer> {
    for (let left = bytes; left > 0; left -= 2 ** 20) {
      // Before the last chunk, check that the object is not visible yet.
      if (left <= 2 ** 20) wasVisibleEarly = (await store.stat(key)) !== undefined;
      const chunk = randomBytes(Math.min(left, 2 ** 20));
      written.update(chunk);
      yield chunk;
    }
  }
  await store.putStream(key, content(), { bytesMax: bytes, signal });
  if (wasVisibleEarly) {
    return no({ en: 'the object was visible before its upload had finished', zh: '上传尚未结束，对象就已可见' });
  }
  for await (const chunk of store.stream(key, { signal })) read.update(chunk);
  return read.digest().equals(written.digest())
    ? undefined
    : no({ en: 'the data read back differs from the data written', zh: '读出的字节与写入的不同' });
}

async function keepsVersions({ store, keyOf, signal }: Trial): Promise<Doubt | undefined> {
  const { versions } = store;
  if (versions === undefined) return no({ en: 'this kind of store has no versioning', zh: '这类存储不支持版本控制' });
  const [key, first] = [keyOf('object'), randomBytes(64)];
  await store.put(key, first);
  await store.put(key, randomBytes(65));
  // Ignore a failed deletion, because Azure refuses to delete a locked object. The test can continue, because overwriting the object has
  // already created an old version.
  await store.delete([key]).catch(() => undefined);
  const kept = (await versions.ofKey(key, { signal })).filter(({ isDeleteMarker }) => !isDeleteMarker);
  if (kept.length < 2) {
    return no({
      en: 'the store kept no old version of a replaced or deleted object',
      zh: '被覆盖或删除的对象没有留下版本',
    });
  }
  const read = Buffer.concat(await Array.fromAsync(versions.stream(key, kept[0]!.versionId, { signal })));
  return read.equals(first)
    ? undefined
    : no({ en: 'the oldest version differs from the data written', zh: '最早的版本与写入的字节不同' });
}

async function extendsLocks({ store, keyOf }: Trial): Promise<Doubt | undefined> {
  if (store.extendLock === undefined || store.objectLock === undefined) {
    return no({ en: 'this kind of store has no object locks', zh: '这类存储不支持对象锁定' });
  }
  const key = keyOf('object');
  await store.put(key, randomBytes(64));
  const before = await store.objectLock(key);
  // The object's modification time is used as the store's current time.
  const fromMs = Math.max(before?.retainUntilMs ?? 0, (await store.stat(key))?.modifiedAtMs ?? 0);
  const retainUntilMs = Math.ceil((fromMs + TRIAL_LOCK_MS) / 1000) * 1000;
  await store.extendLock(key, { retainUntilMs, mode: before?.mode ?? 'compliance' });
  if (((await store.objectLock(key))?.retainUntilMs ?? 0) < retainUntilMs) {
    return no({ en: 'a lock was accepted, but the store does not report it', zh: '锁定被接受，却没有显示出来' });
  }
  await store.delete([key]).catch(() => undefined);
  // In a versioned bucket, the deletion may succeed and only hide the object. It is kept if a version with content remains.
  const isKept =
    (await store.stat(key)) !== undefined || (await store.versions?.ofKey(key))?.some(({ bytes }) => bytes > 0);
  return isKept === true
    ? undefined
    : no({ en: 'a locked object was deleted permanently', zh: '已锁定的对象被彻底删除了' });
}
