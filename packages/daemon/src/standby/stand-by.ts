import { addAbortListener } from 'node:events';
import { fleetId } from '@etcd-ops/bus';
import {
  endWriter,
  firstFailure,
  isEtcdOpsError,
  probeWriting,
  repeatEvery,
  responseTimeout,
  systemClock,
} from '@etcd-ops/core';
import { createMetrics, startHealthServer, type ServiceHealth } from '@etcd-ops/service-kit';
import { Handover, nextRole, RivalWatch, type Lack, type Role, type Situation } from '@etcd-ops/writer';
import { Candidate, failingHealth, STARTING, type CandidateOptions } from './candidate.ts';
import { recallWriterId, saveWriterId } from './writer-id.ts';
import type { Daemon, DaemonOptions } from '../run/start-daemon.ts';
import { retryWhileFenceUnreadable } from '../run/unreadable-fence.ts';
import { findLack } from './find-lack.ts';

/** A running daemon's situation. `lack` is the reason for handing over to the successor. */
type Observed = Situation & { lack?: Lack | undefined };

export interface StandbyOptions extends Omit<CandidateOptions, 'own' | 'clock' | 'signal' | 'hasYielded'> {
  http: { host: string; port: number };
  addMetrics?: DaemonOptions['addMetrics'];
  start: (options: Pick<DaemonOptions, 'isElected' | 'uploadPause'>) => Promise<Daemon>;
  /** Runs a started daemon until it ends or is stopped. Returns whether a signal arrived. */
  run: (daemon: Daemon) => Promise<boolean>;
  /** Called each time the daemon begins to wait as a standby. Aborting the returned signal ends the wait. */
  cancelOnSignal: () => { signal: AbortSignal } & Disposable;
  /** How often the daemon checks whether to change its role. The default is 10 s. */
  pollPeriodMs?: number;
}

/** The options for one term, which is a period as a standby plus the run of the daemon that follows. `signal` ends both. */
type Term = StandbyOptions & Pick<CandidateOptions, 'clock' | 'signal' | 'hasYielded'> & { pollPeriodMs: number };

const POLL_PERIOD_MS = 10_000;
/** A daemon whose uploads are paused polls this many times as often, so that it can resume before a standby takes over. */
const PAUSED_POLL_DIVISOR = 5;
/** While no daemon is active, this many polls follow each other after only this share of the period. */
const VACANCY = { polls: 30, share: 0.25 };
const STORE_TIMEOUT_MS = 30_000;

/**
 * Runs the leader election among the backup daemons of one cluster. It polls the state of etcd and of the other daemons, and switches
 * between the roles that daemon-roles.ts defines. Returns when the process receives a stop signal, or when the daemon stops by itself.
 */
export async function runWhenElected(options: StandbyOptions): Promise<void> {
  for (let hasYielded = false; ;) {
    const endOfTerm = new AbortController();
    const term: Term = {
      pollPeriodMs: POLL_PERIOD_MS,
      ...options,
      hasYielded,
      clock: systemClock,
      signal: endOfTerm.signal,
    };
    try {
      await using owned = new AsyncDisposableStack();
      const turn = await waitForTurn(term, endOfTerm, owned);
      const end = turn && (await runDaemon(turn.role, turn.candidate, term));
      if (end === undefined) return;
      hasYielded = end.hasYielded;
    } finally {
      endOfTerm.abort();
    }
  }
}

/** Waits as a standby until this host should start its backup services. Returns undefined if a signal arrived first. */
async function waitForTurn(
  term: Term,
  endOfTerm: AbortController,
  owned: AsyncDisposableStack,
): Promise<{ role: Role; candidate: Candidate } | undefined> {
  using cancel = term.cancelOnSignal();
  using _listener = addAbortListener(cancel.signal, () => endOfTerm.abort());
  const turn = await standByWithHealth(term);
  owned.use(turn.candidate);
  // The signal may also arrive during the last poll, or while the health server closes.
  return cancel.signal.aborted ? undefined : turn;
}

/** Serves the health checks and the metrics while this host recalls its writer ID, and then stands by. */
async function standByWithHealth(term: Term): Promise<{ role: Role; candidate: Candidate }> {
  const { http, logger, signal } = term;
  let health = (): ServiceHealth => STARTING;
  const service = { name: 'standby', run: () => Promise.resolve(), health: () => health() };
  const metrics = createMetrics('etcd-ops');
  term.addMetrics?.(metrics);
  await using _server = await startHealthServer({ ...http, services: [service], metrics, logger });
  // Until the candidate exists, `health` reports the start, or the error of an unreadable fence file.
  const onFailure = (error: unknown): void => void (health = () => failingHealth(error));
  const recalling = retryWhileFenceUnreadable(() => recallWriterId(term), { logger, signal, onFailure });
  const own = await recalling.catch((error: unknown) => {
    if (!signal.aborted) throw error;
    // The process is stopping, so the ID is not needed.
    return '';
  });
  const candidate = new Candidate({ ...term, own });
  health = () => candidate.health;
  return { role: await standBy(candidate, term), candidate };
}

/** Waits as `standby`, or as `draining` while a leftover backlog is uploaded. Returns the next role, which needs the services. */
async function standBy(candidate: Candidate, term: Term): Promise<Role> {
  const { cluster, logger, pollPeriodMs, clock, signal } = term;
  const { backlog } = candidate;
  let role: Role = 'standby';
  while (!signal.aborted) {
    const situation = await candidate.observe(role);
    if (signal.aborted) break;
    const wroteLast = situation.lastWriter === 'this';
    role = nextRole(role, situation);
    if (role === 'draining') backlog?.startDraining({ wroteLast });
    else await backlog?.stopDraining();
    if (role === 'capturing') {
      logger.warn('uploads-held', { cluster: cluster.name, error: candidate.doubt });
      return role;
    }
    if (role === 'active') {
      logTakeover(term);
      return role;
    }
    const { vacantPolls = 0 } = situation;
    const isVacancyNew = vacantPolls > 0 && vacantPolls <= VACANCY.polls;
    await clock.sleep(isVacancyNew ? VACANCY.share * pollPeriodMs : pollPeriodMs, signal).catch(() => undefined);
  }
  await backlog?.stopDraining();
  return role;
}

/**
 * Runs the backup services, in the role `active` or `capturing` (capturing changes without uploading them). Returns a result only if the
 * daemon stopped in order to become a standby.
 */
async function runDaemon(
  initialRole: Role,
  candidate: Candidate,
  term: Term,
): Promise<{ hasYielded: boolean } | undefined> {
  const { cluster, stateDir, writers, logger, pollPeriodMs, signal } = term;
  const [rivals, handover] = [new RivalWatch(term), new Handover(term, findLack)];
  const storeTimeout = (): AbortSignal => AbortSignal.any([signal, responseTimeout(STORE_TIMEOUT_MS)]);
  // If this daemon never became active, keep its uploads paused during shutdown too. It must not upload the usual final delta.
  // `own` is this daemon's writer ID, or '' until it is known. `saved` is the ID that was last written to the state directory.
  const state = { role: initialRole, isPaused: initialRole !== 'active', hasYielded: false, own: '', saved: '' };
  const daemon = await term.start({
    isElected: true,
    uploadPause: () => (state.isPaused ? candidate.doubt : undefined),
  });
  const noteWriterId = async (): Promise<void> => {
    state.own = await fleetId(daemon.bus);
    if (state.own !== state.saved) await saveWriterId(stateDir, state.own);
    state.saved = state.own;
  };
  const observeAsActive = async (): Promise<Observed> => {
    const rival = state.own === '' ? undefined : await rivals.find(state.own, storeTimeout());
    const successor = rival === undefined ? await handover.findSuccessor(daemon) : undefined;
    // Before handing over, check that the store accepts writes. If it does not, no standby could become active.
    if (successor !== undefined) await probeWriting(await writers.openStore(), cluster.name, storeTimeout());
    return { rival, successor: successor?.host, lack: successor?.lack };
  };
  const poll = async (): Promise<void> => {
    // The role `standby` means that the daemon is already stopping.
    if (state.role === 'standby') return;
    // Ignore write errors, because a full disk must not prevent this daemon from handing over.
    await noteWriterId().catch(() => undefined);
    const situation: Observed = state.isPaused ? await candidate.observe(state.role) : await observeAsActive();
    const role = nextRole(state.role, situation);
    if (role === state.role || signal.aborted) return;
    state.role = role;
    if (role === 'active') {
      state.isPaused = false;
      return logTakeover(term);
    }
    // The new role is `standby`: this daemon hands over to a successor, or steps down for a rival.
    const { rival, successor, lack } = situation;
    state.hasYielded = !state.isPaused && successor !== undefined;
    if (state.hasYielded) {
      logger.warn('yielding', { cluster: cluster.name, host: successor, lacks: lack });
    } else if (rival !== undefined) {
      logger.warn('stepping-down', { cluster: cluster.name, host: rival });
    }
    await daemon.stop();
  };
  void noteWriterId().catch(() => undefined);
  // Errors of a poll are ignored: no decision is possible while the store is unreachable, and the services report the outage.
  const everyMs = (): number => (state.isPaused ? pollPeriodMs / PAUSED_POLL_DIVISOR : pollPeriodMs);
  void repeatEvery(() => poll().catch(() => undefined), { everyMs, signal });
  const gotStopSignal = await term.run(daemon).catch((thrown: unknown) => {
    const error = firstFailure(thrown);
    // Ignore shutdown errors while handing over to a standby. On a full disk, NATS may hang. The services then do not stop in time, and the
    // watcher cannot release its lease on the repository.
    if (!state.hasYielded || !isEtcdOpsError(error)) throw error;
    return false;
  });
  if (gotStopSignal) return undefined;
  if (state.hasYielded) {
    // End the lease now, so that the successor need not wait for it to expire.
    const record = { cluster: cluster.name, writer: state.own, signal: storeTimeout() };
    await endWriter(await writers.openStore(), record).catch(() => undefined);
  }
  return state.role === 'standby' ? state : undefined;
}

function logTakeover({ cluster, logger }: Term): void {
  logger.info('taking-over', { cluster: cluster.name });
}
