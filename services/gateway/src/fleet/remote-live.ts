import { isNotServed, liveOutcomeSchema, type Bus, type LiveCall } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { LiveMembers } from '@etcd-ops/actions/live/schemas';
import type { RunningKeys } from '@etcd-ops/actions/browse';
import type { EventStreamStart } from '../http/event-stream.ts';
import { isRefusalCode, HttpProblem } from '../http/refusal.ts';
import type { ChangesEvent, Live, WatchedChanges, UndoAccess } from '@etcd-ops/actions/live';
import { requestPacked, unpack } from './packed-answer.ts';

/** The bytes reserved for the subjects and headers of a message. */
const OVERHEAD_BYTES = 4 * 1024;
/**
 * The NATS connections on which the restorer service has responded at least once. They are used to explain a "no responders" error. If the
 * service has never responded, it probably has no etcd credentials. If it has responded before, it is restarting.
 */
const answeredConnections = new WeakSet<Bus>();

export interface RemoteLiveOptions {
  /** The NATS connection of a user who may request writes to running clusters. */
  writer: Bus;
  /** The flags that a printed command needs to connect to the same NATS. */
  flags: readonly string[];
}

/** Reads and changes a running etcd without connecting to it: each call goes over NATS to a restorer, which holds the etcd credentials. */
export class RemoteLive implements Live {
  readonly #cluster: string;
  readonly #options: RemoteLiveOptions;

  constructor(cluster: string, options: RemoteLiveOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  readonly keys: Live['keys'] = {
    state: async () => await this.#callRestorer('state'),
    tree: async (query) => await this.#callRestorer('tree', query),
    usage: async (query) => await this.#callRestorer('usage', query),
    search: async (query) => await this.#callRestorer('search', query),
    searchValues: async (query) => await this.#callRestorer('searchValues', query),
    value: async (query, options) => await this.#callRestorer('value', { ...query, ...options }),
    history: async (query) => await this.#callRestorer('history', query),
  };

  readonly writes: Live['writes'] = {
    write: async (changes, options) => await this.#callRestorer('write', { changes, ...options }),
    prefix: async (prefix, options) => await this.#callRestorer('prefix', { prefix, ...options }),
    deletePrefix: async (deletion, options) => await this.#callRestorer('deletePrefix', { ...deletion, ...options }),
  };

  readonly leases: Live['leases'] = {
    list: async (query) => await this.#callRestorer('leases', query),
    act: async (action) => await this.#callRestorer('changeLease', action),
  };

  readonly users: Live['users'] = {
    list: async () => await this.#callRestorer('users'),
    act: async (action) => await this.#callRestorer('changeUsers', action),
  };

  async members(): Promise<LiveMembers> {
    return await this.#callRestorer('members', { flags: ['--cluster-name', this.#cluster, ...this.#options.flags] });
  }

  /**
   * Watches a key prefix by polling. The restorer service keeps no watch open between requests, so each request continues where the
   * previous response ended.
   */
  async *watch({ prefix, after, signal }: EventStreamStart & { prefix: string }): AsyncGenerator<ChangesEvent> {
    let position = after;
    /** The position up to which the previous response found no changes under the prefix. */
    let unchangedUpTo: string | undefined;
    let isResuming = after !== undefined;
    while (!signal.aborted) {
      let changes: WatchedChanges;
      try {
        changes = await this.#callRestorer('watch', { prefix, ...(position === undefined ? {} : { after: position }) });
      } catch (error) {
        // A failure before the first event, a rejected login and a bug are reported.
        if (position === undefined || !isEtcdOpsError(error) || error.code === 'ETCD_AUTH') throw error;
        // End the stream. The browser keeps reconnecting until a restorer responds.
        return;
      }
      if (unchangedUpTo !== undefined && changes.events[0]?.data.isGap === true) {
        // etcd compacted revisions that this watch had not reached yet. Skip them: they contained no changes under the prefix.
        position = unchangedUpTo;
        unchangedUpTo = undefined;
        continue;
      }
      unchangedUpTo = changes.quietUntil;
      // An empty event shows the browser that etcd responds again.
      if (isResuming && changes.events.length === 0 && !changes.hasEnded) {
        yield { id: after!, data: { revision: Number(after), changes: [], lost: 0, isGap: false } };
      }
      isResuming = false;
      for (const event of changes.events) {
        yield event;
        position = event.id;
      }
      if (changes.hasEnded) return;
    }
  }

  readonly running: RunningKeys = {
    revision: async () => await this.#revision(),
    // A fleet does not need this method, because the watcher service has already compared the cluster's keys with the backups.
    readAt: () => Promise.reject(new Error('The restorer service cannot read a single key at an old revision')),
  };

  async undoAccess(_opened: AsyncDisposableStack, requester?: { user: string | undefined }): Promise<UndoAccess> {
    const { writer: bus, flags } = this.#options;
    return {
      // This request also checks the restorer service: it fails with a clear error if the service has no etcd credentials.
      revision: await this.#revision(),
      restorers: { bus, cluster: this.#cluster, user: requester?.user },
      flags: ['--cluster-name', this.#cluster, ...flags],
    };
  }

  async #revision(): Promise<number> {
    return (await this.keys.state()).revision;
  }

  /** Sends a call to a restorer. The response is cast without a check, because the HTTP API validates it. */
  async #callRestorer<Answer>(call: LiveCall, query: object = {}): Promise<Answer> {
    const { writer: bus } = this.#options;
    const request = { cluster: this.#cluster, call, query };
    if (Buffer.byteLength(JSON.stringify(request)) > bus.maxPayloadBytes - OVERHEAD_BYTES) throw tooLarge();
    try {
      const outcome = liveOutcomeSchema.parse(await unpack(await requestPacked(bus, { endpoint: 'live', request })));
      answeredConnections.add(bus);
      if (!('refused' in outcome)) return outcome.answer as Answer;
      throw new HttpProblem(isRefusalCode(outcome.refused) ? outcome.refused : 'FAULT');
    } catch (error) {
      throw isNotServed(error) && !answeredConnections.has(bus) ? new HttpProblem('NO_CREDENTIAL') : error;
    }
  }
}

function tooLarge(): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: 'This change exceeds the maximum size of a NATS message; nothing was written',
    remedy: {
      en: 'Increase max_payload on the NATS servers, or write the value with etcdctl.',
      zh: '请调大 NATS 服务器的 max_payload，或用 etcdctl 写入该值。',
    },
  });
}
