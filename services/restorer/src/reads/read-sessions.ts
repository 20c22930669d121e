import { randomUUID } from 'node:crypto';
import { pageSubject, type Bus } from '@etcd-ops/bus';
import { monotonicMs, stretched, withTimeout } from '@etcd-ops/core';
import { REPLY_MARGIN_MS, WAIT_MS_MAX } from '../waiting-reply.ts';
import { OpenMoments } from './open-moments.ts';
import { noSuchPage, PagedRead } from './paged-read.ts';
import type { ReadContext } from './read-context.ts';
import { pagesOf, type ReadPart } from './read-parts.ts';

/** The list fields of each kind of reply. On a page without entries, these lists are present but empty. */
export const LIST_FIELDS = {
  get: ['kvs'],
  history: ['history'],
  diff: ['changes'],
  deleted: ['deletions', 'gaps'],
  usage: ['prefixes', 'busiest'],
  undelete: ['returns', 'leftOut', 'changedMeanwhile'],
  rollback: ['changes', 'leftOut', 'changedMeanwhile'],
  view: ['parts'],
} as const;
export type ReadName = keyof typeof LIST_FIELDS;

export interface ReadSessionsOptions extends Pick<ReadContext, 'service' | 'identitiesAtHand' | 'cache'> {
  ops: Bus;
  /** Maximum number of points in time that may be opened at the same time, or undefined if the user has not set a limit. */
  concurrencyMax: number | undefined;
}

/** Without `wait`, a page that takes longer than this is replaced by a progress message. The limit is below the 5 s timeout of `nats req`. */
const ANSWER_WITHIN_MS = 3_000;
/** How long the state of a paged reply is kept if the client does not request the next page. */
const READ_IDLE_MS = 60_000;
const MOMENT_IDLE_MS = 5 * 60_000;
const SESSIONS_MAX = 64;
const PAGE_BYTES_MAX = 512 * 1024;
/** Space that is reserved in each message for headers, and for the fields that every page has. */
const PAGE_OVERHEAD_BYTES = 8 * 1024;

export interface Waiting {
  wait?: boolean | undefined;
}

/** Returns the reply timeout for a request that waits for its page, or undefined for the service's default. */
export function pageTimeoutMs({ wait }: Waiting): number | undefined {
  return wait === true ? WAIT_MS_MAX + REPLY_MARGIN_MS : undefined;
}

/**
 * Serves answers that are too large or too slow for one NATS reply. An answer is sent in pages, and its state between pages is called a
 * session. Each page has a field `next`, which is the subject on which the client requests the following page.
 */
export class ReadSessions implements AsyncDisposable {
  /** A random id of this instance. It is part of the subjects for further pages, so that those requests come to the same instance. */
  readonly reader = randomUUID().slice(0, 8);
  readonly #options: ReadSessionsOptions;
  readonly #stop = new AbortController();
  readonly #moments: OpenMoments;
  /**
   * The state of each paged reply, least recently used first. An entry with `isKept` remains after its last page was sent, so that the
   * client can request that page again if the message is lost.
   */
  readonly #sessions = new Map<string, { name: ReadName; read: PagedRead; isKept: boolean }>();
  readonly #evictionTimer = setInterval(() => this.#evict(SESSIONS_MAX), READ_IDLE_MS / 4).unref();

  constructor(options: ReadSessionsOptions) {
    this.#options = options;
    this.#moments = new OpenMoments({ concurrencyMax: options.concurrencyMax, idleMs: MOMENT_IDLE_MS });
  }

  /**
   * Begins a paged reply, and returns its first page.
   * @param isChange True if the request modifies a cluster. The final page is then kept, because a client that has lost that page must not
   * repeat the modification to get it.
   */
  async begin(
    name: ReadName,
    partsOf: (context: ReadContext) => AsyncIterable<ReadPart>,
    { isChange = false, wait }: Waiting & { isChange?: boolean } = {},
  ): Promise<object> {
    // Make space for the new session.
    this.#evict(SESSIONS_MAX - 1);
    const { ops, ...shared } = this.#options;
    const context: ReadContext = {
      ...shared,
      moments: this.#moments,
      signal: this.#stop.signal,
      onProgress: (progress) => (read.progress = progress),
    };
    const sizeMax = Math.min(PAGE_BYTES_MAX, ops.maxPayloadBytes - PAGE_OVERHEAD_BYTES);
    const read = new PagedRead(pagesOf(partsOf(context), sizeMax));
    const id = randomUUID();
    // Discard a console request's state once its last page is sent. The console sends many small requests, and simply repeats a request if
    // the reply is lost. Keeping them all would evict the requests of other clients.
    const session = { name, read, isKept: name !== 'view' };
    this.#sessions.set(id, session);
    const first = await this.page(id, 0, { wait });
    // Keep the reply to a modification. After a slow request, the client can then ask on `next` for the result, without repeating the
    // modification.
    session.isKept ||= isChange;
    return first;
  }

  /** Returns a further page of a read. Throws USAGE if the read has expired. */
  async page(id: string, number: number, { wait }: Waiting = {}): Promise<object> {
    const session = this.#sessions.get(id);
    if (session === undefined) throw noSuchPage();
    // Move the session to the end, which keeps the map sorted by last use.
    this.#sessions.delete(id);
    this.#sessions.set(id, session);
    const { name, read, isKept } = session;
    read.usedMs = monotonicMs();
    const waitMs = wait === true ? WAIT_MS_MAX : stretched(ANSWER_WITHIN_MS);
    const page = await withTimeout(read.page(number), waitMs).catch((error: unknown) => {
      if (!isKept) this.#sessions.delete(id);
      throw error;
    });
    const empty = { read: name, ...Object.fromEntries(LIST_FIELDS[name].map((list) => [list, []])) };
    // The page is not ready yet, so `next` asks for the same page again.
    if (page === undefined) return { ...empty, progress: read.progress, next: pageSubject(this.reader, id, number) };
    if (page.isLast && !isKept) this.#sessions.delete(id);
    const next = page.isLast ? {} : { next: pageSubject(this.reader, id, number + 1) };
    return { ...empty, ...page.content, ...next };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#evictionTimer);
    this.#stop.abort();
    await Promise.all([...this.#sessions.values()].map(({ read }) => read[Symbol.asyncDispose]()));
    this.#sessions.clear();
    await this.#moments[Symbol.asyncDispose]();
  }

  /** Closes idle reads, and then the least recently used reads until at most `keep` are left. */
  #evict(keep: number): void {
    const idleBeforeMs = monotonicMs() - READ_IDLE_MS;
    for (const [id, { read }] of this.#sessions) {
      if (this.#sessions.size <= keep && (read.isBusy || read.usedMs >= idleBeforeMs)) continue;
      this.#sessions.delete(id);
      void read[Symbol.asyncDispose]();
    }
  }
}
