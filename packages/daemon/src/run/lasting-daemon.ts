import { isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import { isRetriable, retry } from '@etcd-ops/service-kit';
import { startDaemon, type Daemon, type DaemonOptions } from './start-daemon.ts';
import { retryWhileFenceUnreadable } from './unreadable-fence.ts';

/**
 * The retry policy for restarting the daemon. Retries are needed because the full disk that killed NATS may still be full. After the
 * deadline, the process exits with the error.
 */
const RESTARTS = { delayMs: 1_000, delayMsMax: 5_000, deadlineMs: 600_000 };
/** The private NATS data directory counts as unusable if the server fails `failures` times in a row, each within `withinMs` of starting. */
const UNUSABLE = { failures: 4, withinMs: 90_000 };

type Start = (options: DaemonOptions) => Promise<Daemon>;

/**
 * Starts a daemon, and restarts it if its private NATS server is lost, or if its state directory is lost or outdated. Backups that are
 * already uploaded are not affected, and after the restart the daemon captures changes from where those backups end.
 * @throws EtcdOpsError as `startDaemon`; `ended` also rejects when the daemon cannot be started again.
 */
export async function startLastingDaemon(options: DaemonOptions, start: Start = startDaemon): Promise<Daemon> {
  let latestOptions = options;
  let isStopping = false;
  let daemon = await retryWhileFenceUnreadable(() => start(options), options);
  // A restarted daemon keeps its HTTP port, even if the first one was chosen at random.
  const http = { ...options.http, port: daemon.httpPort };
  const run = async (): Promise<void> => {
    let quickFailures = 0;
    for (;;) {
      const startedMs = monotonicMs();
      // If this is set, the next start moves the NATS data directory aside.
      let keepsFailing: unknown;
      try {
        await daemon.ended;
        if (daemon.isOutdated !== true || isStopping) return;
        options.logger.warn('state-outdated', {});
      } catch (error) {
        if (!daemon.hasLostServer) throw error;
        // Do not restart the daemon if it was already shutting down when it lost its NATS server or state directory.
        if (isStopping) return;
        quickFailures =
          isEtcdOpsError(error, 'BUS_FAILED') && monotonicMs() - startedMs < UNUSABLE.withinMs ? quickFailures + 1 : 0;
        // Move the data directory aside only once. If the server still fails with an empty one, its data is not the cause.
        if (quickFailures === UNUSABLE.failures) keepsFailing = error;
        options.logger.warn('daemon-restarted', { error });
      }
      await daemon.stop();
      if (isStopping) return;
      // After a stop signal, return the stopped daemon to end the retries. Only the first attempt may move the data directory aside.
      const restart = async (_: unknown, attempt: number): Promise<Daemon> =>
        isStopping ? daemon : await start({ ...latestOptions, http, ...(attempt === 1 && { keepsFailing }) });
      daemon = await retry(restart, {
        ...RESTARTS,
        shouldRetry: (error) => isRetriable(error) || isEtcdOpsError(error, 'DISK_FAILED'),
        onRetry: ({ error }) => options.logger.warn('daemon-restarted', { error }),
      });
      // The stop signal may have arrived in the meantime.
      if (isStopping) await daemon.stop();
    }
  };
  const ended = run();
  // `stop` or the caller awaits this promise later. Until then, a rejection must not count as unhandled.
  ended.catch(() => {});
  const stop = async (): Promise<void> => {
    isStopping = true;
    await daemon.stop();
    await ended.catch(() => {});
  };
  // The getters and functions always refer to the current daemon.
  return {
    get bus() {
      return daemon.bus;
    },
    get natsUrl() {
      return daemon.natsUrl;
    },
    get isWatching() {
      return daemon.isWatching;
    },
    get hasLostServer() {
      return daemon.hasLostServer;
    },
    httpPort: daemon.httpPort,
    specOf: (name) => daemon.specOf(name),
    specs: () => daemon.specs(),
    apply: async (clusters, unsized = []) => {
      latestOptions = { ...options, clusters, unsized };
      return await daemon.apply(clusters, unsized);
    },
    ended,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
