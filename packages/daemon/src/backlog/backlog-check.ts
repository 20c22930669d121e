/**
 * Compares the backlog with which a daemon starts with the backups, before the daemon's first write to the repository. Another daemon may
 * have uploaded the same revisions in the meantime, and the backlog would then duplicate or contradict the backups.
 *
 * Capture does not wait for an unreachable store, so the stream may grow before the comparison. The new changes are compared too. If the
 * backlog is replaced, they are deleted or set aside with it, and are then captured from etcd again.
 */
import { fleetId, positionKey, positions, streamFacts, type Bus } from '@etcd-ops/bus';
import { isEtcdOpsError, isKeyOfWriter, listWriters, openStore, type ObjectStore } from '@etcd-ops/core';
import { isDamage } from './compare-backlog.ts';
import { discardBacklog, type DiscardOptions } from './discard-backlog.ts';
import { findFirstBreak, hasWaiting, isReplaced, judgeBacklog } from './judge-backlog.ts';

export class BacklogCheck {
  readonly #bus: Bus;
  readonly #options: DiscardOptions;
  /** The last sequence of the stream when the daemon started. It is undefined once no further comparison is needed. */
  #sequenceAtStart: number | undefined;

  private constructor(bus: Bus, options: DiscardOptions, sequence: number | undefined) {
    this.#bus = bus;
    this.#options = options;
    this.#sequenceAtStart = sequence;
  }

  /** Notes whether the cluster has a backlog. It must be called before the services start. */
  static async open(bus: Bus, options: DiscardOptions): Promise<BacklogCheck> {
    const cluster = options.cluster.name;
    const facts = (await hasWaiting(bus, cluster)) ? await streamFacts(bus, cluster) : undefined;
    return new BacklogCheck(bus, options, facts?.lastSequence);
  }

  /**
   * Returns whether the backlog must not be uploaded, because another daemon has uploaded the same revisions.
   * @throws EtcdOpsError BUS_..., STORE_..., CANCELLED. Nothing may be written to the repository after an error.
   */
  async isReplaced(signal: AbortSignal, spec = this.#options.cluster): Promise<boolean> {
    const [bus, cluster, sequence] = [this.#bus, spec.name, this.#sequenceAtStart];
    if (sequence === undefined) return false;
    // The store of the services is not used, because its listing may be cached.
    await using store = await openStore(spec.store);
    const ownId = await fleetId(bus);
    const writers = await listWriters(store, cluster, { signal });
    // A successor is another daemon that has renewed its writer record since this one last did.
    const ownWriteMs = writers.find(({ key }) => isKeyOfWriter(key, ownId))?.modifiedAtMs;
    const hasSuccessor = writers.some(
      ({ key, modifiedAtMs }) => !isKeyOfWriter(key, ownId) && modifiedAtMs >= (ownWriteMs ?? 0),
    );
    const wroteLast = ownWriteMs !== undefined && !hasSuccessor;
    if (!wroteLast && (await this.#compareWithBackups(store, signal))) return true;
    // A network share that is not mounted yet shows no successor either. So the check is repeated until the backlog is uploaded.
    const uploadedSequence = (await positions(bus).get(positionKey(cluster)))?.value.sequence ?? 0;
    if (hasSuccessor || uploadedSequence >= sequence) this.#sequenceAtStart = undefined;
    return false;
  }

  /**
   * Discards the backlog if it is replaced. No service may be running. Returns the error if the comparison failed or the fence file is
   * unreadable, and the backlog is then kept for the next comparison.
   * @throws the other errors of `discardBacklog`.
   */
  async discardIfReplaced(signal: AbortSignal): Promise<{ error: unknown } | undefined> {
    try {
      if (!(await this.isReplaced(signal))) return undefined;
    } catch (error) {
      return { error };
    }
    try {
      await discardBacklog(this.#bus, this.#options);
    } catch (error) {
      if (isEtcdOpsError(error, 'FENCE_UNREADABLE')) return { error };
      throw error;
    }
    this.#sequenceAtStart = undefined;
    return undefined;
  }

  async #compareWithBackups(store: ObjectStore, signal: AbortSignal): Promise<boolean> {
    const backlog = { bus: this.#bus, store, cluster: this.#options.cluster.name, signal };
    try {
      if (isReplaced(await judgeBacklog(backlog))) return true;
      // The watcher may already have resumed from the other daemon's backups. The end of the stream then agrees with them, even if the
      // changes before that point do not.
      const endBeforeResume = await findFirstBreak(backlog);
      return endBeforeResume !== undefined && isReplaced(await judgeBacklog(backlog, endBeforeResume));
    } catch (error) {
      // A damaged delta would fail every further comparison too, and so block all uploads. Setting the backlog aside loses nothing.
      if (isDamage(error)) return true;
      throw error;
    }
  }
}
