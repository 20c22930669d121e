import { fleetId, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, otherWriters, readWriter, responseTimeout, type Clock, type ObjectStore } from '@etcd-ops/core';

export interface UploadGuardOptions {
  spec: Pick<ClusterSpec, 'name'>;
  bus: Bus;
  store: ObjectStore;
  clock: Clock;
  signal: AbortSignal;
}

/** How often a late upload looks for another writer. */
const CHECK_EVERY_MS = 5_000;
/** The timer is much shorter than that, because it stands still while the machine is suspended. */
const TICK_MS = 250;
const CHECK_TIMEOUT_MS = 10_000;
/** A daemon that stops releases its lease first. Its last delta has this long, even beside another writer. */
const LAST_DELTA_MS = 10_000;

/**
 * Stops late uploads once another writer has taken over, because etcd may have been restored since their content was read. A lapsed lease
 * alone stops nothing, and neither does a failed check. An upload that is on time causes no request.
 */
export class UploadGuard {
  readonly #options: UploadGuardOptions;
  /** When the store last showed no other writer, by the wall clock, which keeps running while the machine is suspended. */
  #checkedAtMs = -Infinity;

  constructor(options: UploadGuardOptions) {
    this.#options = options;
  }

  /**
   * Runs an upload, which is late `lateAfterMs` after the time `sinceMs`. It gets a signal that is aborted at a takeover, and for no other reason.
   * @throws EtcdOpsError REPOSITORY_IN_USE; the errors of `upload`.
   */
  async run<Result>(
    { sinceMs, lateAfterMs }: { sinceMs: number; lateAfterMs: number },
    upload: (takenOver: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const takenOver = new AbortController();
    const checkIfDue = async (): Promise<void> => {
      const nowMs = this.#options.clock.now();
      // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- A suspension must count, and setting the clock only adds a check.
      if (Math.abs(nowMs - sinceMs) < lateAfterMs || Math.abs(nowMs - this.#checkedAtMs) < CHECK_EVERY_MS) return;
      this.#checkedAtMs = nowMs;
      const refusal = await this.#findTakeover().catch(() => undefined);
      if (refusal === undefined) return;
      this.#checkedAtMs = -Infinity;
      takenOver.abort(refusal);
    };
    await checkIfDue();
    takenOver.signal.throwIfAborted();
    const timer = setInterval(() => void (takenOver.signal.aborted || checkIfDue()), TICK_MS);
    try {
      return await upload(takenOver.signal);
    } catch (error) {
      throw takenOver.signal.aborted ? takenOver.signal.reason : error;
    } finally {
      clearInterval(timer);
    }
  }

  async #findTakeover(): Promise<EtcdOpsError | undefined> {
    const { spec, bus, store, clock } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, responseTimeout(CHECK_TIMEOUT_MS)]);
    const own = { cluster: spec.name, writer: await fleetId(bus), signal };
    const [other] = await otherWriters(store, { ...own, nowMs: clock.now() });
    if (other === undefined) return undefined;
    // Only a lease that was held until the stop ends with a grace period.
    const stopped = await readWriter(store, own);
    const isStopping = stopped?.record.graceMs !== undefined && clock.now() - stopped.modifiedAtMs < LAST_DELTA_MS;
    return isStopping ? undefined : takenOverError(spec.name, other.record.host);
  }
}

function takenOverError(cluster: string, host: string): EtcdOpsError {
  return new EtcdOpsError('REPOSITORY_IN_USE', {
    message: {
      en: `The upload was stopped, because the daemon on ${host} has taken over the repository ${cluster}`,
      zh: `上传已停止，因为 ${host} 上的守护进程已接管仓库 ${cluster}`,
    },
    remedy: {
      en: `The changes stay on this host, and are uploaded later if they fit the backups. If the daemon on ${host} should not write to this repository, stop it.`,
      zh: `这些变更保留在本机，若与备份一致，稍后会上传。若 ${host} 上的守护进程不应写入该仓库，请将其停止。`,
    },
    facts: { cluster, host },
  });
}
