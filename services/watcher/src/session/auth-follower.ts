import { lastDone, lastDoneKey, readSummary, type ClusterSpec } from '@etcd-ops/bus';
import {
  authDiffers,
  describeError,
  firstFailure,
  isEtcdOpsError,
  monotonicMs,
  newestFullOf,
  nextBackoffMs,
  readInventory,
  withFreshEnd,
  type AuthState,
} from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { requestFull } from '../capture/full-request.ts';
import type { CaptureTelemetry } from '../metrics.ts';
import type { ClusterRecorder } from '../resume/cluster-recorder.ts';

/**
 * The last auth state that each etcd returned, by its endpoints and credentials. Clusters that use the same etcd share the entry. Otherwise
 * the query of one cluster would look like a write to the other cluster, and both would query an idle etcd for ever.
 */
export type AuthAnswers = Map<string, AuthState & Parameters<typeof isCurrent>[0]>;

export interface AuthFollowerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  telemetry: CaptureTelemetry;
  settings: { authPollMs: number; fullRequestDelayMs: number };
  /** Returns the result of the next periodic status request to the cluster. */
  nextStatus: () => Promise<LogPosition>;
  recorder: Pick<ClusterRecorder, 'noteAuth'>;
  authAnswers: AuthAnswers;
  signal: AbortSignal;
}

/** On etcd 3.4, a check for changed users has to read all of etcd's metrics, so it runs only once in this many poll intervals. */
const POLLS_PER_METRICS = 3;
/**
 * After etcd has denied a check, this many poll intervals are skipped. Even a denied check causes a raft proposal and a line in etcd's log.
 */
const POLLS_PER_REFUSAL = 20;
/** Maximum delay between full snapshots while users keep changing. A failed snapshot is also requested again after this time. */
const FULL_PAUSE_MS_MAX = 300_000;

/** Returns whether users, roles or authentication have changed since the newest full snapshot. Deltas do not contain such changes. */
export function authFullIsDue(current: AuthState, recorded: AuthState): boolean {
  // etcd-ops before 0.4 did not record `authEnabled`, so its snapshot may have been taken before `auth enable`.
  return authDiffers(current, recorded) || (current.authEnabled === true && recorded.authEnabled === undefined);
}

export interface LogPosition {
  memberId: bigint;
  raftIndex: bigint;
}

/**
 * Returns whether the auth state that etcd returned most recently is still valid. It is valid if the raft log has gained no entry since,
 * apart from the entry of the auth query itself. Because the query may add a raft entry, repeating it needlessly would cause constant
 * writes in an idle cluster.
 */
export function isCurrent(answered: LogPosition & { isProposal: boolean }, now: LogPosition): boolean {
  const entryCount = now.raftIndex - answered.raftIndex;
  return now.memberId === answered.memberId && entryCount >= 0n && entryCount <= (answered.isProposal ? 1n : 0n);
}

/** Rate-limits the full snapshots for changed etcd users. The first is immediate, and the delay grows while users keep changing. */
export class AuthFullPauses {
  readonly #firstMs: number;
  #last: { state: AuthState; atMs: number; pauseMs: number } | undefined;

  constructor(firstMs: number) {
    this.#firstMs = firstMs;
  }

  /** Returns whether a snapshot may be requested now. If so, it counts the request. */
  admits(state: AuthState, nowMs: number): boolean {
    const last = this.#last;
    const waitedMs = nowMs - (last?.atMs ?? -Infinity);
    // Switching authentication on or off is always admitted. A further change waits for the pause, and a repetition of the same request for
    // the maximum pause.
    if (last !== undefined && state.authEnabled === last.state.authEnabled) {
      if (waitedMs < (authDiffers(state, last.state) ? last.pauseMs : FULL_PAUSE_MS_MAX)) return false;
    }
    // The pause grows while requests follow each other closely, and otherwise starts again at its first value.
    const isSeries = last !== undefined && waitedMs < Math.min(4 * last.pauseMs, 2 * FULL_PAUSE_MS_MAX);
    const pauseMs = isSeries ? nextBackoffMs(last.pauseMs, FULL_PAUSE_MS_MAX) : this.#firstMs;
    this.#last = { state, atMs: nowMs, pauseMs };
    return true;
  }
}

/**
 * Requests a full snapshot when etcd's users, roles or authentication setting differ from those in the newest full snapshot. It runs
 * alongside capture, and sends no extra requests to an idle cluster. If the backup user does not have the role `root`, it logs one warning,
 * and changes to users are backed up only by the scheduled full snapshots.
 */
export async function followAuth(options: AuthFollowerOptions): Promise<void> {
  const { spec, context, telemetry, settings, nextStatus, recorder, authAnswers, signal } = options;
  const { clock, bus, etcd } = context;
  const pauses = new AuthFullPauses(settings.authPollMs);
  const accessKey = JSON.stringify([spec.endpoints, spec.tls, spec.auth, spec.maintenanceAuth]);
  using _forget = { [Symbol.dispose]: () => void authAnswers.delete(accessKey) };
  /** The state of etcd's users and roles in the newest full snapshot, as last read. */
  let recorded: AuthState | undefined;
  let intervalsToWait = 1;
  let hasWarned = false;
  while (!signal.aborted) {
    try {
      if (intervalsToWait > 1) await clock.sleep((intervalsToWait - 1) * settings.authPollMs, signal);
      intervalsToWait = 1;
      const { memberId, raftIndex } = await nextStatus();
      let answer = authAnswers.get(accessKey);
      if (answer === undefined || !isCurrent(answer, { memberId, raftIndex })) {
        await using loan = await etcd.borrow(spec, { signal });
        answer = { memberId, raftIndex, ...(await loan.cluster.authState({ signal })) };
        authAnswers.set(accessKey, answer);
        // An answer without a raft proposal came from etcd's metrics, which are costly to read.
        if (!answer.isProposal) intervalsToWait = POLLS_PER_METRICS;
      }
      // Read the newest snapshot's state again before acting on a difference, because a snapshot may have been taken since.
      if (recorded === undefined || authFullIsDue(answer, recorded)) {
        recorded = await readSnapshotAuth(recorded, options);
      }
      const isDue = recorded !== undefined && authFullIsDue(answer, recorded);
      await recorder.noteAuth(answer, { isUrgent: isDue, signal });
      if (!isDue || !pauses.admits(answer, monotonicMs(clock))) continue;
      const { authRevision, authEnabled } = answer;
      telemetry.logger.info('auth-changed', { authRevision, authEnabled, recorded: recorded!.authRevision });
      const [wanted, delayMs] = [answer, settings.fullRequestDelayMs];
      // A snapshot that is already running may have started after the users changed, and so may already contain the new users.
      const isStored = async (): Promise<boolean> =>
        !authFullIsDue(wanted, (await readSnapshotAuth(recorded, options))!);
      await requestFull({ bus, cause: 'auth-change', telemetry, clock, delayMs, isStored, signal });
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (signal.aborted) return;
      // Only a missing permission needs a warning, because it persists until an administrator grants it. Outages are already reported by
      // the code that watches the cluster.
      const isDenied = isEtcdOpsError(error, 'ETCD_AUTH');
      const level = isDenied && !hasWarned ? 'warn' : 'debug';
      hasWarned ||= isDenied;
      telemetry.logger[level]('auth-unseen', { reason: describeError(error) });
      if (!isDenied) continue;
      intervalsToWait = POLLS_PER_REFUSAL;
      // Record that authentication is enabled, because etcd denies this request only if authentication is enabled.
      await recorder.noteAuth({ authEnabled: true }, { isUrgent: true, signal });
    }
  }
}

/**
 * Reads the auth state of the newest full snapshot. The result of a failed snapshot task is ignored. Returns undefined if there is no
 * snapshot yet. The first snapshot will contain the current users anyway.
 */
async function readSnapshotAuth(
  known: AuthState | undefined,
  { spec, context, signal }: AuthFollowerOptions,
): Promise<AuthState | undefined> {
  const done = (await lastDone(context.bus).get(lastDoneKey('full', spec.name)))?.value;
  const { authRevision, authEnabled } = readSummary('full', done?.summary);
  const recorded = authRevision === undefined ? known : { authRevision, authEnabled };
  // If a task has finished but reported no auth state, read it from the newest manifest.
  if (recorded !== undefined || done === undefined) return recorded;
  const store = await withFreshEnd(await context.openStore(spec.store), spec.name, signal);
  return newestFullOf(await readInventory(store, spec.name, { signal }))?.manifest ?? {};
}
