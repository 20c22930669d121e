import { lastDone, lastDoneKey, type ClusterSpec } from '@etcd-ops/bus';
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
import { z } from 'zod';
import { requestFull } from '../capture/full-request.ts';
import type { CaptureTelemetry } from '../metrics.ts';
import type { ClusterRecorder } from '../resume/cluster-recorder.ts';

export interface AuthFollowerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  telemetry: CaptureTelemetry;
  settings: { authPollMs: number; fullRequestDelayMs: number };
  /** Returns the next answer of the cluster's poll. */
  nextStatus: () => Promise<LogPosition>;
  recorder: Pick<ClusterRecorder, 'noteAuth'>;
  signal: AbortSignal;
}

/** On etcd 3.4 a query reads all metrics, so it takes this many intervals. */
const POLLS_PER_METRICS = 3;
/** A refused query is a raft proposal and a line in etcd's log, too. */
const POLLS_PER_REFUSAL = 20;
/** Users that keep changing get a full at most this often, and a full that failed is requested again after this time. */
const FULL_PAUSE_MS_MAX = 300_000;

const authStateSchema = z.object({ authRevision: z.number(), authEnabled: z.boolean().optional() });

/** Returns whether etcd's auth state differs from that of the last full snapshot. Deltas contain no users or roles, so a new one is due. */
export function authFullIsDue(current: AuthState, recorded: AuthState): boolean {
  // Versions before 0.4 did not record `authEnabled`, so their full may be from before `auth enable`.
  return authDiffers(current, recorded) || (current.authEnabled === true && recorded.authEnabled === undefined);
}

export interface LogPosition {
  memberId: bigint;
  raftIndex: bigint;
}

/**
 * Returns whether the last auth state is still valid, because raft has no entry since, except that of the query itself. The query may be a
 * raft proposal, so repeating it would keep an idle cluster writing.
 */
export function isCurrent(answered: LogPosition & { isProposal: boolean }, now: LogPosition): boolean {
  const entryCount = now.raftIndex - answered.raftIndex;
  return now.memberId === answered.memberId && entryCount >= 0n && entryCount <= (answered.isProposal ? 1n : 0n);
}

/** Rate-limits the fulls for changed users: the first comes at once, and the pauses grow while users keep changing. */
export class AuthFullPauses {
  readonly #firstMs: number;
  #last: { state: AuthState; atMs: number; pauseMs: number } | undefined;

  constructor(firstMs: number) {
    this.#firstMs = firstMs;
  }

  /** Counts a request if it returns true. */
  admits(state: AuthState, nowMs: number): boolean {
    const last = this.#last;
    const waitedMs = nowMs - (last?.atMs ?? -Infinity);
    if (last !== undefined && state.authEnabled === last.state.authEnabled) {
      if (waitedMs < (authDiffers(state, last.state) ? last.pauseMs : FULL_PAUSE_MS_MAX)) return false;
    }
    const isSeries = last !== undefined && waitedMs < Math.min(4 * last.pauseMs, 2 * FULL_PAUSE_MS_MAX);
    const pauseMs = isSeries ? nextBackoffMs(last.pauseMs, FULL_PAUSE_MS_MAX) : this.#firstMs;
    this.#last = { state, atMs: nowMs, pauseMs };
    return true;
  }
}

/**
 * Requests a full snapshot when users, roles or the switch of authentication differ from those of the newest full. Runs beside the capture.
 * An idle cluster costs no call of its own. Without the role `root` it warns once, and changes of users reach the backup only with
 * the scheduled fulls.
 */
export async function followAuth(options: AuthFollowerOptions): Promise<void> {
  const { spec, context, telemetry, settings, nextStatus, recorder, signal } = options;
  const { clock, bus, etcd } = context;
  const pauses = new AuthFullPauses(settings.authPollMs);
  let answer: (AuthState & Parameters<typeof isCurrent>[0]) | undefined;
  /** The state of the newest full, as last read. */
  let recorded: AuthState | undefined;
  let polls = 1;
  let hasWarned = false;
  while (!signal.aborted) {
    try {
      if (polls > 1) await clock.sleep((polls - 1) * settings.authPollMs, signal);
      polls = 1;
      const { memberId, raftIndex } = await nextStatus();
      if (answer === undefined || !isCurrent(answer, { memberId, raftIndex })) {
        await using loan = await etcd.borrow(spec, { signal });
        answer = { memberId, raftIndex, ...(await loan.cluster.authState({ signal })) };
        if (!answer.isProposal) polls = POLLS_PER_METRICS;
      }
      if (recorded === undefined || authFullIsDue(answer, recorded)) recorded = await readRecorded(recorded, options);
      const isDue = recorded !== undefined && authFullIsDue(answer, recorded);
      await recorder.noteAuth(answer, { isUrgent: isDue, signal });
      if (!isDue || !pauses.admits(answer, monotonicMs(clock))) continue;
      const { authRevision, authEnabled } = answer;
      telemetry.logger.info(
        { authRevision, authEnabled, recorded: recorded!.authRevision },
        'Users or roles changed; requesting a full snapshot',
      );
      const [wanted, delayMs] = [answer, settings.fullRequestDelayMs];
      // A full that is running may have begun after the change.
      const isStored = async (): Promise<boolean> => !authFullIsDue(wanted, (await readRecorded(recorded, options))!);
      await requestFull({ bus, cause: 'auth-change', telemetry, clock, delayMs, isStored, signal });
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (signal.aborted) return;
      // Outages are reported by the capture. A missing right does not appear by itself, but an operator may grant it.
      const missesRight = isEtcdOpsError(error, 'ETCD_AUTH');
      const level = missesRight && !hasWarned ? 'warn' : 'debug';
      hasWarned ||= missesRight;
      telemetry.logger[level]({ reason: describeError(error) }, 'Could not check for changes to users and roles');
      if (!missesRight) continue;
      polls = POLLS_PER_REFUSAL;
      // Only a cluster with authentication refuses.
      await recorder.noteAuth({ authEnabled: true }, { isUrgent: true, signal });
    }
  }
}

/** Returns undefined before the first full, which will have the users. The record of a failed task tells nothing of the newest full. */
async function readRecorded(
  known: AuthState | undefined,
  { spec, context, signal }: AuthFollowerOptions,
): Promise<AuthState | undefined> {
  const done = (await lastDone(context.bus).get(lastDoneKey('full', spec.name)))?.value;
  const recorded = authStateSchema.safeParse(done?.summary).data ?? known;
  if (recorded !== undefined || done === undefined) return recorded;
  const store = await withFreshEnd(await context.openStore(spec.store), spec.name, signal);
  return newestFullOf(await readInventory(store, spec.name, { signal }))?.manifest ?? {};
}
