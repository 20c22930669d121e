import { EtcdOpsError, fetchAll, ResponseTimer, stretched, systemClock } from '@etcd-ops/core';
import { headers, type JetStreamClient, type KV, type KvEntry } from 'nats';
import type { z } from 'zod';
import { API_ERROR, isApiError, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { leaderInfo } from './leader-info.ts';
import { readTolerantly, withUnknown, type Read, type UnknownField } from './messages/read-tolerantly.ts';
import { bucketStream } from './names.ts';
import { BUS_READS } from './retry-read.ts';

const SUSPENDED = 'suspended';

export interface Stored<T> {
  key: string;
  value: T;
  /** Revision of the entry. Pass it to `update` or `delete` for a compare-and-set. */
  revision: number;
  /** Fields that this version does not know. `update` keeps them when the document that was read is passed as `before`. */
  unknown: readonly UnknownField[];
}

export type Change<T> =
  | { kind: 'put'; entry: Stored<T> }
  | { kind: 'deleted'; key: string }
  | { kind: 'invalid'; key: string; error: EtcdOpsError };

/** Pause before a compare-and-set is retried; a write in flight reaches a majority of the replicas within milliseconds. */
const IN_FLIGHT_PAUSE_MS = 10;

/**
 * Ends a listing that stays silent this long. The client waits, without a timeout, for as many keys as the server counted, and a server
 * whose files were removed also counts messages that it can no longer read (seen on 2.10 and 2.15 after two minutes, when its cache
 * expires).
 */
const SILENCE_MS = 2_000;

const CONSUMER_TRIES_MAX = 4;
/** The extra attempts with a short timeout on a NATS cluster. With one of three nodes dead, all nine attempts fail once in 20,000 times. */
const QUICK_CONSUMER_TRIES = 5;

/** KV handles per client and bucket. Opening one costs a request, and a fleet has a thousand clusters. */
const VIEWS = new WeakMap<JetStreamClient, Map<string, Promise<KV>>>();

/**
 * JSON documents of one schema in a KV bucket. Reads go to the stream's leader: the client's default handle asks any replica, and replicas
 * returned old values, and "missing" for keys that had just been created. Only scans and watches rely on a replica, so a key that
 * they lack is not known to be absent until `get` confirms it.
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
    const entry = await this.#try(`Reading ${key}`, (kv) => kv.get(key));
    return entry === null || entry.operation !== 'PUT' ? undefined : this.#decode(entry);
  }

  /** Whether the key was deleted, as opposed to never written. */
  async wasDeleted(key: string): Promise<boolean> {
    const entry = await this.#try(`Reading ${key}`, (kv) => kv.get(key));
    return entry !== null && entry.operation !== 'PUT';
  }

  /** Returns the new revision, or undefined when the key already exists. */
  create(key: string, value: T): Promise<number | undefined> {
    return this.#compareAndSet(`Creating ${key}`, (kv) => kv.create(key, this.#encode(key, value)));
  }

  /**
   * Returns the new revision, or undefined when the key is no longer at `revision`. An expired key counts as changed. With `before`, fields
   * written by a later version stay in the document.
   */
  update(key: string, value: T, revision: number, before?: Read<T>): Promise<number | undefined> {
    return this.#compareAndSet(`Updating ${key}`, (kv) => kv.update(key, this.#encode(key, value, before), revision));
  }

  put(key: string, value: T): Promise<number> {
    return this.#try(`Writing ${key}`, (kv) => kv.put(key, this.#encode(key, value)));
  }

  /** Deletes the key. With `revision`: returns false when the key is gone or changed. */
  async delete(key: string, revision?: number): Promise<boolean> {
    const options = revision === undefined ? {} : { previousSeq: revision };
    const done = await this.#compareAndSet(`Deleting ${key}`, async (kv) => (await kv.delete(key, options), 1));
    return done !== undefined;
  }

  /** Deletes the key for now. All versions read that as a deletion, and only `isSuspended` tells them apart. */
  async suspend(key: string, revision: number): Promise<boolean> {
    // This is the marker that `kv.delete` publishes, which cannot be given a body.
    const marker = { headers: headers(), expect: { lastSubjectSequence: revision } };
    marker.headers.set('KV-Operation', 'DEL');
    const publish = async () => (await this.#bus.js.publish(`$KV.${this.#bucket}.${key}`, SUSPENDED, marker)).seq;
    return (await this.#compareAndSet(`Deleting ${key}`, publish)) !== undefined;
  }

  async isSuspended(key: string): Promise<boolean> {
    const entry = await this.#try(`Reading ${key}`, (kv) => kv.get(key));
    return entry?.operation === 'DEL' && entry.string() === SUSPENDED;
  }

  /** TTL of the entries; 0 for none. */
  async ttlMs(): Promise<number> {
    return (await this.#try('Asking for its settings', (kv) => kv.status())).ttl;
  }

  /** Returns the keys that begin with `prefix` (`position.`), by default all. None is missing, but one that was just deleted may be among them. */
  async keys(prefix = ''): Promise<string[]> {
    const listed = new Set(await this.#keysOfReplica(prefix));
    const subject = `$KV.${this.#bucket}.`;
    const missed = await this.#try('Listing keys', async (kv) => {
      const { config, state } = await leaderInfo(this.#bus, bucketStream(this.#bucket), `${subject}${prefix}>`);
      if (config.num_replicas === 1) return [];
      // Deleted keys have subjects, too.
      const written = Object.keys(state.subjects ?? {}).map((one) => one.slice(subject.length));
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

  /** Returns the readable entries below a prefix that has only a few. It needs no consumer, so it suits a frequent poll. */
  async few(prefix: string): Promise<Stored<T>[]> {
    const subject = `$KV.${this.#bucket}.`;
    const entries = await this.#try(`Reading ${prefix}`, async (kv) => {
      const { streams } = await this.#bus.jsm();
      const { state } = await streams.info(bucketStream(this.#bucket), { subjects_filter: `${subject}${prefix}>` });
      return await fetchAll(Object.keys(state.subjects ?? {}), (one) => kv.get(one.slice(subject.length)), BUS_READS);
    });
    return this.select(entries.filter((entry) => entry !== null));
  }

  /**
   * Returns every readable entry below a prefix, with one consumer: a thousand clusters have ten thousand entries. Entries that this version
   * cannot read are left out.
   */
  async all(prefix = ''): Promise<Stored<T>[]> {
    return this.select(await this.scan(prefix));
  }

  /** Returns the readable documents among the entries of `scan` whose keys match. */
  select(entries: readonly KvEntry[], keys?: RegExp): Stored<T>[] {
    return entries
      .filter(({ key }) => keys?.test(key) ?? true)
      .map((entry) => this.#change(entry))
      .flatMap((change) => (change.kind === 'put' ? [change.entry] : []));
  }

  /**
   * Returns the entries below a prefix, whatever their schema. To read thousands, take the whole bucket and `select`. Where a block of the
   * stream is mostly overwritten, a narrower wildcard makes the server walk all matching keys for each entry that it delivers. Source:
   * `firstMatching` in nats-server's server/filestore.go.
   */
  async scan(prefix = ''): Promise<KvEntry[]> {
    let isComplete = false;
    let stop = (): void => undefined;
    // Called at once when all entries have arrived, before there is an iterator; else after the last one.
    const initializedFn = (): void => {
      isComplete = true;
      stop();
    };
    const watch = (kv: KV) => kv.watch({ key: `${prefix}>`, initializedFn });
    const iterator = await this.#openConsumer('Reading', watch);
    stop = () => iterator.stop();
    if (isComplete) stop();
    const silence = new ResponseTimer(() => iterator.stop(), this.#bus.requestTimeoutMs + SILENCE_MS);
    const found = new Map<string, KvEntry>();
    try {
      for await (const entry of iterator) {
        silence.refresh();
        found.set(entry.key, entry);
      }
    } catch (error) {
      throw toBusError(error, `Reading the bucket ${this.#bucket}`);
    } finally {
      silence.clear();
    }
    if (isComplete) return [...found.values()];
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
      for await (const entry of iterator) {
        if (signal.aborted) return;
        yield this.#change(entry);
      }
    } catch (error) {
      throw toBusError(error, `Watching the bucket ${this.#bucket}`);
    } finally {
      signal.removeEventListener('abort', stop);
      iterator.stop();
    }
  }

  #change(entry: KvEntry): Change<T> {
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
      const message = `A value for ${this.#bucket}/${key} does not follow its schema`;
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
        // The server can decide once the other write is stored or has failed.
        if (performance.now() > deadline) return undefined;
        await systemClock.sleep(IN_FLIGHT_PAUSE_MS);
      }
    }
  }

  async #try<R>(what: string, call: (kv: KV) => Promise<R>): Promise<R> {
    try {
      return await call(await this.#kv());
    } catch (error) {
      throw toBusError(error, `${what} in ${this.#bucket}`);
    }
  }

  /**
   * Retries the creation of a consumer, because a cluster may place it on a dead node (see `reading-consumer.ts`).
   * @param quickTries The number of attempts with a short timeout. It is 0 for a long-lived consumer, which would keep that timeout.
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
    const views = VIEWS.get(js) ?? new Map<string, Promise<KV>>();
    VIEWS.set(js, views);
    const known = views.get(this.#bucket);
    if (known !== undefined) return known;
    // bindOnly makes the client read from the leader.
    const view = js.views.kv(this.#bucket, { bindOnly: true });
    views.set(this.#bucket, view);
    view.catch(() => views.delete(this.#bucket));
    return view;
  }
}
