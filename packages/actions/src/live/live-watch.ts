import { once } from 'node:events';
import { isEtcdOpsError, keyBytes, keyText, prefixRange } from '@etcd-ops/core';
import type { LiveChanges } from './schemas/live-admin.ts';
import type { IEvent, IWatchResponse, Watcher } from 'etcd3';
import { isSecretKey, isSecretValue } from '../browse/keys/secret-keys.ts';
import { shownText } from '../browse/keys/show-value.ts';
import type { ChangesEvent, WatchStart } from './live.ts';
import type { LiveEtcd } from './live-etcd.ts';

/** Maximum number of changes to queue for a slow reader. Further changes are counted, but dropped. */
const QUEUED_MAX = 10_000;
const TEXT_BYTES_MAX = 300;

type Change = LiveChanges['changes'][number];

/**
 * Yields the changes below a prefix as they happen. The watch starts at the current revision, or after the last revision that the browser
 * has received. It ends when etcd closes the connection. The browser then reconnects, and continues from its last revision.
 */
export async function* watchKeys(etcd: LiveEtcd, { prefix, after, signal }: WatchStart): AsyncGenerator<ChangesEvent> {
  const range = rangeOf(prefix);
  let newest: number;
  try {
    newest = await readableRevision(etcd, range, { serializable: after === undefined });
  } catch (error) {
    // A reconnect (`after` is set) ends without an error, so that the browser keeps reconnecting until etcd responds.
    if (after === undefined || isEtcdOpsError(error, 'ETCD_AUTH')) throw error;
    return;
  }
  // A cluster that is behind the browser was restored. A watch of its future revision would silently skip the writes up to that one.
  const isGap = Number(after) > newest;
  let from = (after === undefined || isGap ? newest : Number(after)) + 1;
  // An empty event tells the browser the revision from which to reconnect.
  yield eventOf({ revision: from - 1, changes: [], lost: 0, isGap });
  while (!signal.aborted) {
    const queue = new ChangeQueue();
    const watcher = await openWatcher(etcd, { range, from }, queue);
    try {
      while (!signal.aborted && queue.end === undefined) {
        const changes = await queue.take(signal);
        if (changes !== undefined) yield eventOf({ ...changes, isGap: false });
      }
    } finally {
      void watcher.cancel().catch(() => undefined);
    }
    if (queue.end !== 'compacted') return;
    // The revision to continue from is compacted. Skip to the present, and report the gap.
    from = (await etcd.revision()) + 1;
    yield eventOf({ revision: from - 1, changes: [], lost: 0, isGap: true });
  }
}

function eventOf(data: LiveChanges): ChangesEvent {
  return { id: String(data.revision), data };
}

interface WatchedRange {
  start: Buffer;
  end: Buffer;
}

function rangeOf(prefix: string): WatchedRange {
  const key = keyBytes(prefix);
  // etcd writes the open start and the open end of a range as a zero byte.
  return { start: key.length === 0 ? Buffer.alloc(1) : key, end: Buffer.from(prefixRange(key).to ?? [0]) };
}

/**
 * Checks that the user may read the whole range, and returns the newest revision. The range is put in the failure branch of a transaction
 * that always succeeds, so etcd checks the permission without reading any key. With `serializable`, a lagging member may return an
 * older revision.
 * @throws EtcdOpsError ETCD_...
 */
async function readableRevision(
  etcd: LiveEtcd,
  { start: key, end }: WatchedRange,
  { serializable }: { serializable: boolean },
): Promise<number> {
  const failure = [{ request_range: { key, range_end: end, serializable } }];
  const { header } = await etcd.call('Watch', async ({ kv }, options) => await kv.txn({ failure }, options), {
    needs: 'read access to all these keys',
  });
  return Number(header.revision);
}

async function openWatcher(
  etcd: LiveEtcd,
  { range, from }: { range: WatchedRange; from: number },
  queue: ChangeQueue,
): Promise<Watcher> {
  // Use an empty namespace, because the etcd3 client gives each namespace its own watch stream. On the shared stream, a rejected watch
  // would block all later watches.
  const keys = (await etcd.client()).namespace('');
  const watcher = keys.watch().inRange(range).startRevision(String(from)).watcher();
  watcher.on('data', (response) => queue.add(response));
  watcher.on('disconnected', () => queue.finish('closed'));
  // etcd cancels a watch without a reason only if its revision is compacted. Any other reason follows the colon.
  watcher.on('error', ({ message }) => queue.finish(/compacted|canceled: $/.test(message) ? 'compacted' : 'closed'));
  return watcher;
}

/** The queue of changes that were received from etcd and not yet sent to the browser. */
class ChangeQueue {
  end: 'closed' | 'compacted' | undefined;
  #changes: Change[] = [];
  #revision = 0;
  #lost = 0;
  /** Aborting this controller wakes up `take`. */
  #wake = new AbortController();

  add({ events }: IWatchResponse): void {
    const last = events.at(-1);
    if (last === undefined) return;
    // The revision of the last event is used, because the response header has etcd's newest revision even while older changes are still
    // pending.
    this.#revision = Number(last.kv.mod_revision);
    for (const event of events) {
      if (this.#changes.length < QUEUED_MAX) this.#changes.push(changeOf(event));
      else this.#lost++;
    }
    this.#wake.abort();
  }

  finish(end: 'closed' | 'compacted'): void {
    this.end ??= end;
    this.#wake.abort();
  }

  /** Waits for changes. Returns undefined if the watch has ended without any. */
  async take(signal: AbortSignal): Promise<Omit<LiveChanges, 'isGap'> | undefined> {
    const either = AbortSignal.any([signal, this.#wake.signal]);
    if (!either.aborted) await once(either, 'abort');
    this.#wake = new AbortController();
    if (this.#changes.length === 0) return undefined;
    const taken = { revision: this.#revision, changes: this.#changes, lost: this.#lost };
    this.#changes = [];
    this.#lost = 0;
    return taken;
  }
}

function changeOf({ type, kv }: IEvent): Change {
  const { key, value, mod_revision: modRevision, create_revision: createRevision } = kv;
  return {
    revision: Number(modRevision),
    key: keyText(key),
    bytes: value.length,
    action: type === 'Delete' ? 'deleted' : modRevision === createRevision ? 'created' : 'changed',
    ...(value.length === 0 ? {} : isSecretKey(key) || isSecretValue(value) ? { isHidden: true } : beginningOf(value)),
  };
}

function beginningOf(value: Buffer): Pick<Change, 'text' | 'isCut'> {
  let end = Math.min(value.length, TEXT_BYTES_MAX);
  // Do not cut before a continuation byte (10xxxxxx), which is inside a UTF-8 character. A character has at most three of them.
  while (end > TEXT_BYTES_MAX - 3 && ((value[end] ?? 0) & 0xc0) === 0x80) end--;
  const text = shownText(value.subarray(0, end));
  return text === undefined ? {} : { text, ...(end < value.length && { isCut: true }) };
}
