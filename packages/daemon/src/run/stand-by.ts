import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fleetId, removePrivateStore, type ClusterSpec } from '@etcd-ops/bus';
import { describeError, makeDirectories, systemClock } from '@etcd-ops/core';
import { createMetrics, startHealthServer, type Logger, type ServiceHealth } from '@etcd-ops/service-kit';
import type { FenceFiles } from '../fence/fence-files.ts';
import { noteFastClock } from './fast-clock.ts';
import type { Daemon, DaemonOptions } from './start-daemon.ts';
import { TakeoverCheck } from './takeover-check.ts';
import type { WriterPoll } from './writer-poll.ts';

export interface StandbyOptions {
  cluster: ClusterSpec;
  stateDir: string;
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  http: { host: string; port: number };
  logger: Logger;
  addMetrics?: DaemonOptions['addMetrics'];
  start: () => Promise<Daemon>;
  /** Runs a started daemon until it ends or is stopped. Returns whether a signal arrived. */
  run: (daemon: Daemon) => Promise<boolean>;
  /** Called for each wait, which its signal ends. */
  cancelOnSignal: () => { signal: AbortSignal } & Disposable;
  /** Default: 10 s. */
  pollPeriodMs?: number;
}

const POLL_PERIOD_MS = 10_000;
/**
 * After this many polls as the active daemon, the writers are listed only in every sixth poll, because conflicts mostly arise when daemons
 * start together.
 */
const POLLS_PER_LISTING = 6;
/** The file with the writer id of the daemon that ran here last. Its record is still valid after a crash, but is no reason to wait. */
const OWN_WRITER = 'writer-id';

/**
 * Leader election among the daemons of one cluster. The active daemon renews a writer record in the repository, like a lease. This daemon
 * stands by while another's record is live, and starts otherwise. If several start together, the one that has written longest stays and the
 * others return to standby. So does a fenced daemon, which may be a clone.
 * Settles when a signal arrives, or when the daemon ends by itself.
 */
export async function runWhenElected(options: StandbyOptions): Promise<void> {
  while (await waitForTurn(options)) {
    const daemon = await options.start();
    using activeRole = watchActiveRole(daemon, options);
    const isSignalled = await options.run(daemon);
    if (isSignalled || !activeRole.isOver) return;
  }
}

/** Returns false when a signal arrived. */
async function waitForTurn(options: StandbyOptions): Promise<boolean> {
  using cancel = options.cancelOnSignal();
  await pollUntilFree(options, cancel.signal);
  // The signal may also arrive during the last poll, or while the health server closes.
  return !cancel.signal.aborted;
}

async function pollUntilFree(options: StandbyOptions, signal: AbortSignal): Promise<void> {
  const { cluster, http, logger, pollPeriodMs = POLL_PERIOD_MS } = options;
  let health: ServiceHealth = { live: true, ready: true, detail: 'looking for another daemon' };
  const service = { name: 'standby', run: () => Promise.resolve(), health: () => health };
  const metrics = createMetrics('etcd-ops');
  options.addMetrics?.(metrics);
  await using _server = await startHealthServer({ ...http, services: [service], metrics, logger });
  const takeover = new TakeoverCheck({
    ...options,
    own: await recallWriterId(options),
    clock: systemClock,
    signal,
  });
  let reported = '';
  let freePolls = 0;
  for (;;) {
    try {
      const host = await takeover.findActiveHost();
      await noteFastClock(options.stateDir, options.writers.clockAheadMs);
      freePolls = host === undefined ? freePolls + 1 : 0;
      // The second check comes after a random pause, so that of several daemons started together one is first.
      if (freePolls > 1) {
        logger.info({ cluster: cluster.name }, 'No other daemon backs up this cluster; taking over');
        return;
      }
      health = { live: true, ready: true, detail: host === undefined ? 'taking over' : `${host} backs up the cluster` };
      if (host !== undefined && host !== reported) {
        logger.info({ cluster: cluster.name, host }, 'Standing by: another daemon backs up this cluster');
      }
      reported = host ?? '';
    } catch (error) {
      if (signal.aborted) return;
      freePolls = 0;
      const reason = describeError(error);
      health = { live: true, ready: false, detail: reason };
      if (reason !== reported) {
        logger.warn({ cluster: cluster.name, error }, 'Standing by, but could not take over now');
      }
      reported = reason;
    }
    const pauseMs = freePolls > 0 ? Math.random() * pollPeriodMs : pollPeriodMs;
    await systemClock.sleep(pauseMs, signal).catch(() => undefined);
    if (signal.aborted) return;
  }
}

/** Returns the id under which this host wrote last. A fenced host gives it up with its events, because both may be copies. */
async function recallWriterId({ stateDir, fenceFiles }: StandbyOptions): Promise<string> {
  const path = join(stateDir, OWN_WRITER);
  // A directory that cannot be made is reported by the daemon that needs it.
  await makeDirectories(stateDir, 0o700).catch(() => undefined);
  if ((await fenceFiles.readRefusal()) !== undefined) {
    await removePrivateStore(stateDir);
    await rm(path, { force: true });
  }
  return await readFile(path, 'utf8').catch(() => '');
}

/** Stops the daemon when it is fenced, or when another one has written to the repository for longer. */
function watchActiveRole(daemon: Daemon, options: StandbyOptions): Disposable & { readonly isOver: boolean } {
  const { cluster, stateDir, writers, fenceFiles, logger, pollPeriodMs = POLL_PERIOD_MS } = options;
  let isOver = false;
  let own = '';
  let polls = 0;
  let polledAtMs = Date.now();
  const findSenior = async (): Promise<string | undefined> => {
    // Only wall time shows that the machine was suspended, and another daemon may have taken over meanwhile.
    if (Date.now() - polledAtMs > 2 * pollPeriodMs) polls = 0;
    polledAtMs = Date.now();
    if (++polls > POLLS_PER_LISTING && polls % POLLS_PER_LISTING !== 0) return undefined;
    const first = writers.active(await writers.list());
    if (first?.writer === own) return undefined;
    // A daemon that still waits for its predecessor has no record, so a standby may take over at any time.
    polls = 0;
    return first?.record.host;
  };
  const poll = async (): Promise<void> => {
    const writer = await fleetId(daemon.bus);
    if (writer !== own) await writeFile(join(stateDir, OWN_WRITER), writer);
    own = writer;
    const host = (await fenceFiles.readRefusal())?.facts['host'] ?? (await findSenior());
    if (isOver || host === undefined) return;
    isOver = true;
    logger.warn(
      { cluster: cluster.name, host },
      'Another daemon backs up this cluster, too; this one stops and stands by',
    );
    await daemon.stop();
  };
  // Without the store or NATS nothing can be decided; the services report them.
  const timer = setInterval(() => void poll().catch(() => undefined), pollPeriodMs);
  return {
    get isOver() {
      return isOver;
    },
    [Symbol.dispose]: () => clearInterval(timer),
  };
}
