import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import {
  answerWithin,
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  isLiveWriter,
  probeWriting,
  putWriter,
  renewalDueMs,
  responseTimeout,
  type Clock,
  type WriterEntry,
} from '@etcd-ops/core';
import { ownProcess } from '../lease/writer-facts.ts';
import { WriterWait } from '@etcd-ops/service-kit';
import type { FenceFiles } from '../fence-file/fence-files.ts';
import type { WriterPoll } from './writer-poll.ts';
import type { Situation } from './daemon-roles.ts';

export interface LastWriterOptions {
  cluster: { name: string };
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  /**
   * The id under which this host's daemon writes to the repository, or an empty string if unknown. The id comes from the daemon's embedded
   * NATS server.
   */
  own: string;
  clock: Clock;
  signal: AbortSignal;
}

type LastWriter = Required<Situation>['lastWriter'];

/**
 * Timeouts for listing the writer records in the store. `first` is short, because capturing changes cannot start until the first
 * listing has ended. `later` applies to all further listings. A request may keep hanging after the store has recovered from an outage, so
 * `later` must expire before the standbys fail over.
 */
const TIMEOUT_MS = { first: 3_000, later: 20_000 };
/**
 * Extra time that is added to the overall timeout, so that a failing request can report its own error first. The overall timeout is needed
 * because opening the store cannot be cancelled.
 */
const OPEN_STORE_GRACE_MS = 1_000;

/** Finds out whether this host is the one that most recently wrote to the repository. The check works while etcd is down. */
export class LastWriterCheck {
  /** If the last result was `unconfirmed`, the error that prevented the store from confirming that this host wrote last. */
  doubt: EtcdOpsError | undefined;
  readonly #options: LastWriterOptions;
  #lastResult: LastWriter | undefined;
  #ownEntry: WriterEntry | undefined;

  constructor(options: LastWriterOptions) {
    this.#options = options;
  }

  /** Returns which host wrote last. Once the result is `other`, the store is not queried again. */
  async read(): Promise<LastWriter> {
    if (this.#lastResult !== 'other') {
      this.#lastResult = (await this.#mayBeThisHost()) ? await this.#checkStore() : 'other';
    }
    return this.#lastResult;
  }

  /**
   * Marks the writer record of a crashed daemon as ended, after the changes that it captured have been uploaded. Otherwise restores would
   * keep warning that this host may have a backlog. The renewal count in the record is unchanged. The method does nothing if a running
   * process may still renew the record.
   */
  async endRecord(): Promise<void> {
    const [{ writers, signal }, entry] = [this.#options, this.#ownEntry];
    if (this.#lastResult !== 'this' || entry?.record.state !== 'writes' || entry.record.host !== hostname()) return;
    if (!hasEnded(entry) && isLiveWriter(entry, writers.storeNowMs)) return;
    // Set `due` and omit `silentMs`. For readers of the record, this combination means that etcd has not answered since the daemon
    // restarted.
    const { silentMs: _, ...record } = entry.record;
    const due = record.headRevision === undefined ? {} : { due: { revision: record.headRevision, at: record.seenAt } };
    await putWriter(await writers.openStore(), { ...due, ...record, state: 'ended' }, { signal });
  }

  /**
   * Returns whether, according to the state directory, this host may have been the last to write. The result is also true if the state file
   * is missing, because a full disk or a crash may have removed that file.
   */
  async #mayBeThisHost(): Promise<boolean> {
    const { own, fenceFiles } = this.#options;
    if (own === '' || (await fenceFiles.readFencing()) !== undefined) return false;
    const state = await fenceFiles.readState();
    return state === undefined || state.wrote !== undefined;
  }

  async #checkStore(): Promise<LastWriter> {
    const { cluster, writers, signal } = this.#options;
    const timeoutMs = this.#lastResult === undefined ? TIMEOUT_MS.first : TIMEOUT_MS.later;
    try {
      const listing = writers.list(AbortSignal.any([signal, responseTimeout(timeoutMs)]));
      const entries = await answerWithin(listing, timeoutMs + OPEN_STORE_GRACE_MS);
      // `answerWithin` returns undefined after the timeout.
      if (entries !== undefined) return await this.#compareRecords(entries);
      throw new EtcdOpsError('STORE_UNREACHABLE', { message: `The backup store of ${cluster.name} does not respond` });
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (signal.aborted || !isEtcdOpsError(error)) throw error;
      writers.noteOutage();
      this.doubt = error;
      return 'unconfirmed';
    }
  }

  async #compareRecords(entries: readonly WriterEntry[]): Promise<LastWriter> {
    const { cluster, writers, own, clock, signal } = this.#options;
    const ownEntry = entries.find(({ writer }) => writer === own);
    this.#ownEntry = ownEntry;
    // A daemon that only `claims` the lease has not written anything yet.
    const others = entries.filter(({ writer, record }) => writer !== own && record.state !== 'claims');
    if (ownEntry === undefined || writers.active(others) !== undefined) return 'other';
    if (others.some(({ modifiedAtMs }) => modifiedAtMs > ownEntry.modifiedAtMs)) return 'other';
    // The record has this daemon's id but another host's name. Either the host was renamed, or it is a clone.
    const isRenamed = ownEntry.record.host !== hostname();
    if (!isRenamed && hasEnded(ownEntry)) return 'this';
    // A daemon that has not renewed its lease may have crashed, or the store may be rejecting writes. Test a write to find out which. If
    // the store rejects writes, that daemon may still be running, and this host may be a clone of its host.
    if (!hasEnded(ownEntry) && renewalDueMs(ownEntry) < clock.now()) {
      await probeWriting(
        await writers.openStore(),
        cluster.name,
        AbortSignal.any([signal, responseTimeout(TIMEOUT_MS.later)]),
      );
    }
    // After an outage of the store, the other process may just not have been able to renew the record yet.
    if (!writers.mayBeSilenced(ownEntry.record, { mayHaveRestarted: isRenamed })) return 'this';
    this.doubt = new WriterWait();
    return 'unconfirmed';
  }
}

/** Returns whether no other process can renew this writer record, because it is marked as ended or was written by this process. */
function hasEnded(entry: WriterEntry): boolean {
  const { process } = entry.record;
  // Judged at the time of its own write, a record cannot have expired. It is not live only if it has ended or its process is dead.
  return (
    !isLiveWriter(entry, entry.modifiedAtMs) || (process !== undefined && isDeepStrictEqual(process, ownProcess()))
  );
}
