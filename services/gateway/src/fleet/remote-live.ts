import { isNotServed, liveOutcomeSchema, type Bus, type LiveCall } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { LiveMembers } from '@etcd-ops/actions/live/schemas';
import type { RunningKeys } from '@etcd-ops/actions/browse';
import type { EventStreamStart } from '../http/event-stream.ts';
import { isRefusalCode, HttpProblem } from '../http/refusal.ts';
import type { ChangesEvent, Live, WatchedChanges, UndoAccess } from '@etcd-ops/actions/live';
import { requestPacked, unpack } from './packed-answer.ts';

/** Room for the subjects and headers of a message. */
const OVERHEAD_BYTES = 4 * 1024;
/** The NATS connections over which a restorer has answered. A later lack of responders then means a restart, not missing credentials. */
const answered = new WeakSet<Bus>();

export interface RemoteLiveOptions {
  /** Connection of a user who may order writes to live clusters. */
  writer: Bus;
  /** Flags with which a command reaches the same NATS. */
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
    state: async () => await this.#ask('state'),
    tree: async (query) => await this.#ask('tree', query),
    usage: async (query) => await this.#ask('usage', query),
    search: async (query) => await this.#ask('search', query),
    searchValues: async (query) => await this.#ask('searchValues', query),
    value: async (query, options) => await this.#ask('value', { ...query, ...options }),
    history: async (query) => await this.#ask('history', query),
  };

  readonly writes: Live['writes'] = {
    write: async (changes, options) => await this.#ask('write', { changes, ...options }),
    prefix: async (prefix, options) => await this.#ask('prefix', { prefix, ...options }),
    deletePrefix: async (deletion, options) => await this.#ask('deletePrefix', { ...deletion, ...options }),
  };

  readonly leases: Live['leases'] = {
    list: async () => await this.#ask('leases'),
    act: async (action) => await this.#ask('changeLease', action),
  };

  readonly users: Live['users'] = {
    list: async () => await this.#ask('users'),
    act: async (action) => await this.#ask('changeUsers', action),
  };

  async members(): Promise<LiveMembers> {
    return await this.#ask('members', { flags: ['--cluster-name', this.#cluster, ...this.#options.flags] });
  }

  /** Restorers keep no watch open between requests: each one continues where the last answer ended. */
  async *watch({ prefix, after, signal }: EventStreamStart & { prefix: string }): AsyncGenerator<ChangesEvent> {
    let position = after;
    let quietUntil: string | undefined;
    while (!signal.aborted) {
      let changes: WatchedChanges;
      try {
        changes = await this.#ask('watch', { prefix, ...(position === undefined ? {} : { after: position }) });
      } catch (error) {
        if (position === undefined || !isEtcdOpsError(error) || error.code === 'ETCD_AUTH') throw error;
        // The browser connects again until a restorer answers.
        return;
      }
      if (quietUntil !== undefined && changes.events[0]?.data.isGap === true) {
        // Only revisions without changes below the prefix were compacted.
        position = quietUntil;
        quietUntil = undefined;
        continue;
      }
      quietUntil = changes.quietUntil;
      for (const event of changes.events) {
        yield event;
        position = event.id;
      }
      if (changes.hasEnded) return;
    }
  }

  readonly running: RunningKeys = {
    revision: async () => await this.#revision(),
    // In a fleet, the watcher of the cluster has compared its keys with the backups.
    readAt: () => Promise.reject(new Error('Restorers do not read single keys at old revisions')),
  };

  async undoAccess(_opened: AsyncDisposableStack, writer?: { user: string | undefined }): Promise<UndoAccess> {
    const { writer: bus, flags } = this.#options;
    return {
      // This request also says clearly what is missing when the restorers have no credential.
      revision: await this.#revision(),
      restorers: { bus, cluster: this.#cluster, user: writer?.user },
      flags: ['--cluster-name', this.#cluster, ...flags],
    };
  }

  async #revision(): Promise<number> {
    return (await this.keys.state()).revision;
  }

  /** Sends a call to a restorer. The answer is only cast here, because the HTTP API validates it. */
  async #ask<Answer>(call: LiveCall, query: object = {}): Promise<Answer> {
    const { writer } = this.#options;
    const request = { cluster: this.#cluster, call, query };
    if (Buffer.byteLength(JSON.stringify(request)) > writer.maxPayloadBytes - OVERHEAD_BYTES) throw tooLarge();
    try {
      const outcome = liveOutcomeSchema.parse(await unpack(await requestPacked(writer, { endpoint: 'live', request })));
      answered.add(writer);
      if (!('refused' in outcome)) return outcome.answer as Answer;
      throw new HttpProblem(isRefusalCode(outcome.refused) ? outcome.refused : 'FAULT');
    } catch (error) {
      throw isNotServed(error) && !answered.has(writer) ? new HttpProblem('NO_CREDENTIAL') : error;
    }
  }
}

function tooLarge(): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: 'This change is larger than a message of NATS; nothing was written',
    remedy: {
      en: 'Raise max_payload of the NATS servers, or write the value with etcdctl.',
      zh: '请调大 NATS 服务器的 max_payload，或用 etcdctl 写入该值。',
    },
  });
}
