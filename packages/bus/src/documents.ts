import { EtcdOpsError, fetchAll, ResponseTimer, stretched, systemClock } from '@etcd-ops/core';
import { headers, type JetStreamClient, type KV, type KvEntry } from 'nats';
import type { z } from 'zod';
import { API_ERROR, isApiError, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { leaderInfo } from './leader-info.ts';
import { readTolerantly, withUnknown, type Read, type UnknownField } from './messages/read-tolerantly.ts';
import { bucketStream } from './names.ts';
import { BUS_READS } from './retry-read.ts';

/** The body of a delete marker that `suspend` wrote. */
const SUSPENDED = 'suspended';

export interface Stored<T> {
  key: string;
  value: T;
  /** Revision of the entry. Pass it to `update` or `delete` for a compare-and-set. */
  revision: number;
  /** Fields that this version of etcd-ops does not know. To preserve them, pass this object as the `before` argument of `update`. */
  unknown: readonly UnknownField[];
}

export type Change<T> =
  | { kind: 'put'; entry: Stored<T> }
  | { kind: 'deleted'; key: string }
  | { kind: 'invalid'; key: string; error: EtcdOpsError };

/** Pause before retrying a compare-and-set that collided with another write. That write is replicated within milliseconds. */
const IN_FLIGHT_PAUSE_MS = 10;

/**
 * Listing a bucket fails if no entry arrives for this long. The server announces how many keys it will send, and without this timeout the
 * client would wait indefinitely for all of them. If the server's files were deleted, the server announces keys that it cannot read, and
 * never sends them. This was seen on nats-server 2.10 and 2.15 after two minutes, when the server's cache expires.
 */
const SILENCE_MS = 2_000;

const CONSUMER_TRIES_MAX = 4;
/**
 * Number of extra attempts, with a short timeout, to create a consumer on a NATS cluster. An attempt fails if NATS places the consumer on a
 * node that is down. The extra and the normal attempts add up to nine. With one of three nodes down, the chance that all nine fail is 1 in
 * 20,000.
 */
const QUICK_CONSUMER_TRIES = 5;

/** Caches KV handles per client and bucket. Opening a handle costs a request, and a fleet may have a thousand clusters. */
const KV_HANDLES = new WeakMap<JetStreamClient, Map<string, Promise<KV>>>();

/**
 * Reads and writes JSON documents of one schema in a NATS key-value (KV) bucket. Reads go to the leader of the bucket's stream, because
 * replicas can return old values, or report a new key as missing. Only scans and watches read from a replica. If a scan or watch does not
 * return a key, call `get` before concluding that the key does not exist.
 */
export class Documents<T> {
  readonly #bus: Bus;
  readonly #bucket: string;
  readonly #schema: z.ZodType<T>;

  constructor(bus: Bus, bucket: string, schema: z.ZodType<T>) {
    this.#bus = bus;
    this.#bucket = bucket;
    this.#schema = schema;
  }

  /** @throws EtcdOpsError BUS_MESSAGE_INVALID when the stored document has another schema, BUS_VERSION_UNKNOWN. */
  async get(key: string): Promise<Stored<T> | undefined> {
    const entry = await this.#withKv(`Reading ${key}`, (kv) => kv.get(key));
    return entry === null || entry.operation !== 'PUT' ? undefined : this.#decode(entry);
  }

  /** Whether the key was deleted, as opposed to never written. */
  async wasDeleted(key: string): Promise<boolean> {
    const entry = await this.#withKv(`Reading ${key}`, (kv) => kv.get(key));
    return entry !== null && entry.operation !== 'PUT';
  }

  /** Returns when the key was last written or deleted, by the clock of the NATS server. */
  async changedMs(key: string): Promise<number | undefined> {
    return (await this.#withKv(`Reading ${key}`, (kv) => kv.get(key)))?.created.getTime();
  }

  /** Returns the new revision, or undefined when the key already exists. */
  create(key: string, value: T): Promise<number | undefined> {
    return this.#compareAndSet(`Creating ${key}`, (kv) => kv.create(key, this.#encode(key, value)));
  }

  /**
   * Updates a key with a compare-and-set. Returns the new revision, or undefined if the key has changed since `revision` or has expired. If
   * `before` is given, the document keeps the fields that a newer etcd-ops wrote.
   */
  update(key: string, value: T, revision: number, before?: Read<T>): Promise<number | undefined> {
    return this.#compareAndSet(`Updating ${key}`, (kv) => kv.update(key, this.#encode(key, value, before), revision));
  }

  put(key: string, value: T): Promise<number> {
    return this.#withKv(`Writing ${key}`, (kv) => kv.put(key, this.#encode(key, value)));
  }

  /** Deletes the key. If `revision` is given, returns false when the key has already been deleted or changed. */
  async delete(key: string, revision?: number): Promise<boolean> {
    const options = revision === undefined ? {} : { previousSeq: revision };
    // `kv.delete` returns no revision, so the 1 only marks success.
    const done = await this.#compareAndSet(`Deleting ${key}`, async (kv) => (await kv.delete(key, options), 1));
    return done !== undefined;
  }

  /**
   * Deletes the key and marks the deletion as temporary. Readers of all versions see an ordinary deletion. Only `isSuspended` detects the
   * mark.
   */
  async suspend(key: string, revision: number): Promise<boolean> {
    // Publishes the same delete marker as `kv.delete`, because that method cannot add a message body.
    const marker = { headers: headers(), expect: { lastSubjectSequence: revision } };
    marker.headers.set('KV-Operation', 'DEL');
    const publish = async () => (await this.#bus.js.publish(`$KV.${this.#bucket}.${key}`, SUSPENDED, marker)).seq;
    return (await this.#compareAndSet(`Deleting ${key}`, publish)) !== undefined;
  }

  async isSuspended(key: string): Promise<boolean> {
    const entry = await this.#withKv(`Reading ${key}`, (kv) => kv.get(key));
    return entry?.operation === 'DEL' && entry.string() === SUSPENDED;
  }

  /** Returns a text that changes with each write to the bucket, also if NATS has lost messages and reuses their sequences. */
  async version(): Promise<string> {
    const { created, state } = await this.#withKv('Asking for its state', () =>
      leaderInfo(this.#bus, bucketStream(this.#bucket)),
    );
    return [created, state.last_seq, state.last_ts, state.messages].join();
  }

  /** Returns the TTL of the bucket's entries, or 0 if they never expire. */
  async ttlMs(): Promise<number> {
    return (await this.#withKv('Asking for its settings', (kv) => kv.status())).ttl;
  }

  /**
   * Returns the keys that begin with `prefix` (such as `position.`), by default all keys. The list is complete, but may include a key that
   * was just deleted.
   */
  async keys(prefix = ''): Promise<string[]> {
    const listed = new Set(await this.#keysOfReplica(prefix));
    const subjectPrefix = `$KV.${this.#bucket}.`;
    // A replica may lag, so the keys that it did not list are read from the leader.
    const missed = await this.#withKv('Listing keys', async (kv) => {
      const { config, state } = await leaderInfo(this.#bus, bucketStream(this.#bucket), `${subjectPrefix}${prefix}>`);
      if (config.num_replicas === 1) return [];
      // The subjects of the stream still include those of deleted keys.
      const written = Object.keys(state.subjects ?? {}).map((subject) => subject.slice(subjectPrefix.length));
      return await fetchAll(
        written.filter((key) => !listed.has(key)),
        (key) => kv.get(key),
        BUS_READS,
      );
    });
    return [...listed, ...missed.flatMap((entry) => (entry?.operation === 'PUT' ? entry.key : []))].toSorted();
  }

  async #keysOfReplica(prefix: string): Promise<string[]> {
    const keys: string[] = [];
    const list = (kv: KV) => kv.keys(prefix === '' ? '>' : `${prefix}>`);
    const iterator = await this.#openConsumer('Listing keys', list);
    let isSilent = false;
    const silence = new ResponseTimer(() => {
      isSilent = true;
      iterator.stop();
    }, this.#bus.requestTimeoutMs + SILENCE_MS);
    try {
      for await (const key of iterator) {
        keys.push(key);
        silence.refresh();
      }
    } finally {
      silence.clear();
    }
    if (isSilent) {
      const cause = new Error('the server announced more keys than it delivered');
      throw toBusError(cause, `Listing the keys of ${this.#bucket}`);
    }
    return keys;
  }

  async entries(prefix = ''): Promise<Stored<T>[]> {
    const entries: Stored<T>[] = [];
    for (const key of await this.keys(prefix)) {
      const entry = await this.get(key);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  }

  /**
   * Returns the readable entries under a prefix that has only a few keys. This method creates no consumer, so it is cheap enough for
   * frequent polling.
   */
  async few(prefix: string): Promise<Stored<T>[]> {
    const subjectPrefix = `$KV.${this.#bucket}.`;
    const entries = await this.#withKv(`Reading ${prefix}`, async (kv) => {
      const { streams } = await this.#bus.jsm();
      const { state } = await streams.info(bucketStream(this.#bucket), {
        subjects_filter: `${subjectPrefix}${prefix}>`,
      });
      return await fetchAll(
        Object.keys(state.subjects ?? {}),
        (subject) => kv.get(subject.slice(subjectPrefix.length)),
        BUS_READS,
      );
    });
    return this.select(entries.filter((entry) => entry !== null));
  }

  /**
   * Returns every readable entry under a prefix. It uses a single consumer, because a thousand clusters have ten thousand entries. Entries
   * that this version cannot parse are skipped.
   */
  async all(prefix = ''): Promise<Stored<T>[]> {
    return this.select(await this.scan(prefix));
  }

  /** Filters the result of `scan` by key, and returns the documents that can be parsed. */
  select(entries: readonly KvEntry[], keys?: RegExp): Stored<T>[] {
    return entries
      .filter(({ key }) => keys?.test(key) ?? true)
      .map((entry) => this.#toChange(entry))
      .flatMap((change) => (change.kind === 'put' ? [change.entry] : []));
  }

  /**
   * Returns the raw entries under a prefix, regardless of their schema. To read thousands of entries, scan the whole bucket and filter with
   * `select`. A scan with a narrower prefix is slower. If most entries in a storage block of the stream have been overwritten, the server
   * walks all matching keys for each entry that it delivers. Source: `firstMatching` in nats-server's server/filestore.go.
   */
  async scan(prefix = ''): Promise<KvEntry[]> {
    let isComplete = false;
    let stop = (): void => undefined;
    // The NATS client calls this function after the last entry. If all entries have already arrived, the client calls it even before it has
    // returned the iterator.
    const initializedFn = (): void => {
      isComplete = true;
      stop();
    };
    const watch = (kv: KV) => kv.watch({ key: `${prefix}>`, initializedFn });
    const iterator = await this.#openConsumer('Reading', watch);
    stop = () => iterator.stop();
    if (isComplete) stop();
    const silence = new ResponseTimer(() => iterator.stop(), this.#bus.requestTimeoutMs + SILENCE_MS);
    const entriesByKey = new Map<string, KvEntry>();
    try {
      for await (const entry of iterator) {
        silence.refresh();
        entriesByKey.set(entry.key, entry);
      }
    } catch (error) {
      throw toBusError(error, `Reading the bucket ${this.#bucket}`);
    } finally {
      silence.clear();
    }
    if (isComplete) return [...entriesByKey.values()];
    throw toBusError(new Error('the server stopped before the last entry'), `Reading the bucket ${this.#bucket}`);
  }

  /**
   * Yields the current entries and every later change until the signal is aborted, across reconnections. The server sends no event when an
   * entry expires. `onInitialized` is called after the last entry that existed at the start.
   */
  async *watch(options: {
    prefix?: string;
    signal: AbortSignal;
    onInitialized?: () => void;
  }): AsyncGenerator<Change<T>> {
    const { prefix = '', signal, onInitialized } = options;
    if (signal.aborted) return;
    const watch = (kv: KV) =>
      kv.watch({
        key: prefix === '' ? '>' : `${prefix}>`,
        ...(onInitialized === undefined ? {} : { initializedFn: onInitialized }),
      });
    const iterator = await this.#openConsumer('Watching', watch, 0);
    const stop = () => iterator.stop();
    signal.addEventListener('abort', stop, { once: true });
    try {
      // An abort while the consumer was being opened has called no listener.
      if (signal.aborted) return;
      for await (const entry of iterator) {
        if (signal.aborted) return;
        yield this.#toChange(entry);
      }
    } catch (error) {
      throw toBusError(error, `Watching the bucket ${this.#bucket}`);
    } finally {
      signal.removeEventListener('abort', stop);
      iterator.stop();
    }
  }

  #toChange(entry: KvEntry): Change<T> {
    if (entry.operation !== 'PUT') return { kind: 'deleted', key: entry.key };
    try {
      return { kind: 'put', entry: this.#decode(entry) };
    } catch (error) {
      return { kind: 'invalid', key: entry.key, error: toBusError(error, `Decoding ${entry.key}`) };
    }
  }

  #decode(entry: KvEntry): Stored<T> {
    const where = `${this.#bucket}/${entry.key}`;
    let json: unknown;
    try {
      json = JSON.parse(entry.string());
    } catch (error) {
      throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: `${where} is not JSON`, cause: error });
    }
    const { value, unknown } = readTolerantly(this.#schema, json, where);
    return { key: entry.key, value, revision: entry.revision, unknown };
  }

  #encode(key: string, value: T, before?: Read<T>): string {
    const parsed = this.#schema.safeParse(value);
    if (!parsed.success) {
      const message = `A value for ${this.#bucket}/${key} does not match its schema`;
      throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message, cause: parsed.error });
    }
    return JSON.stringify(before === undefined ? parsed.data : withUnknown(parsed.data, before));
  }

  /** Returns undefined when a concurrent write came first. */
  async #compareAndSet(what: string, call: (kv: KV) => Promise<number>): Promise<number | undefined> {
    const deadline = performance.now() + stretched(this.#bus.requestTimeoutMs);
    for (;;) {
      try {
        return await call(await this.#kv());
      } catch (error) {
        if (isApiError(error, API_ERROR.wrongLastSequence)) return undefined;
        if (!isApiError(error, API_ERROR.writeInFlight)) throw toBusError(error, `${what} in ${this.#bucket}`);
        // Retry after a pause. The server can decide the compare-and-set once the concurrent write has been stored or has failed.
        if (performance.now() > deadline) return undefined;
        await systemClock.sleep(IN_FLIGHT_PAUSE_MS);
      }
    }
  }

  async #withKv<R>(what: string, call: (kv: KV) => Promise<R>): Promise<R> {
    try {
      return await call(await this.#kv());
    } catch (error) {
      throw toBusError(error, `${what} in ${this.#bucket}`);
    }
  }

  /**
   * Creates a consumer with retries, because a NATS cluster may place it on a node that is down (see `reading-consumer.ts`).
   * @param quickTries The number of attempts with a short timeout. Pass 0 for a long-lived consumer, because a consumer keeps using the
   * timeout with which it was created.
   */
  async #openConsumer<R>(
    what: string,
    open: (kv: KV) => Promise<R>,
    quickTries = this.#bus.isClustered ? QUICK_CONSUMER_TRIES : 0,
  ): Promise<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await open(await this.#kv(attempt <= quickTries ? this.#bus.quickJs : this.#bus.js));
      } catch (error) {
        const isFinal = isDefiniteRefusal(error) || attempt >= quickTries + CONSUMER_TRIES_MAX;
        if (isFinal) throw toBusError(error, `${what} in ${this.#bucket}`);
      }
    }
  }

  #kv(js = this.#bus.js): Promise<KV> {
    const handles = KV_HANDLES.get(js) ?? new Map<string, Promise<KV>>();
    KV_HANDLES.set(js, handles);
    const cached = handles.get(this.#bucket);
    if (cached !== undefined) return cached;
    // bindOnly makes the client read from the leader.
    const handle = js.views.kv(this.#bucket, { bindOnly: true });
    handles.set(this.#bucket, handle);
    handle.catch(() => handles.delete(this.#bucket));
    return handle;
  }
}
