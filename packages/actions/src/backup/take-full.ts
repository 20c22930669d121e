import { channel } from 'node:diagnostics_channel';
import {
  awaitJob,
  callApi,
  OUTAGE_MS_MAX,
  snapshotAnswerSchema,
  statusAnswerSchema,
  WAIT_RECORD_MS,
  type Bus,
  type ClusterSpec,
  type Failure,
  type LastDone,
  type SnapshotAnswer,
  type SnapshotRequest,
} from '@etcd-ops/bus';
import { ERROR_CODES, EtcdOpsError, isEtcdOpsError, isRecovery, pause, type ErrorCode } from '@etcd-ops/core';
import { failureLine } from '@etcd-ops/texts/failures';
import { repeatWhileBusy } from './repeat-while-busy.ts';

interface Waiting {
  progress?: { update(phase: string, bytesDone: number, bytesTotal: number): void };
  signal: AbortSignal;
}

const POLL_MS = 500;
/** How long to wait for the upload of the changes that precede the full snapshot. Any that remain by then are still in etcd. */
const UPLOAD_WAIT_MS_MAX = 30_000;

/**
 * Requests a full snapshot from the services of a fleet. A snapshot that was already running is not accepted as the result, because it may
 * be missing the latest writes.
 * @returns the raw summary of the task.
 */
export async function takeFull(
  bus: Bus,
  { name: cluster, timeouts }: { name: string; timeouts: { snapshotMs: number } },
  { progress, signal }: Waiting,
): Promise<LastDone['summary']> {
  const startedMs = performance.now();
  // This request is not retried after a timeout. The services may still take the snapshot for the timed-out request, and this command would
  // not pin that snapshot. During a recovery, the command does not wait for busy services either.
  const requestFull = (): Promise<SnapshotAnswer> => askForFull(bus, cluster);
  for (;;) {
    const { id, outcome } = await (isRecovery() ? requestFull() : repeatWhileBusy(requestFull, { signal }));
    if (outcome === 'accepted') {
      return await awaitJob(bus, id, {
        signal,
        onFailure: tellFailedAttempt,
        onProgress: ({ phase, bytesDone, bytesTotal = 0 }) => progress?.update(phase, bytesDone, bytesTotal),
      });
    }
    // An earlier full snapshot is still running. Wait for it to finish, and then send the request again.
    const waitedMs = performance.now() - startedMs;
    if (waitedMs > Math.min(OUTAGE_MS_MAX, timeouts.snapshotMs)) await requireStore(bus, cluster);
    if (waitedMs > timeouts.snapshotMs) {
      throw new EtcdOpsError('ETCD_TIMEOUT', {
        message: {
          en: `An earlier full snapshot of ${cluster} did not finish in time, so no new snapshot was started`,
          zh: `${cluster} 之前的全量备份未能及时结束，因此没有开始新的备份`,
        },
        remedy: (say) => ({
          en: `Run ${say.command('status')} to see whether the uploader service is running, and which error it reported most recently.`,
          zh: `请查看 ${say.command('status')}：它会显示 uploader 是否在运行及其最近的错误。`,
        }),
      });
    }
    await pause(POLL_MS, signal);
  }
}

/**
 * Requests the upload of the changes up to `revision`.
 * @returns the last revision in the store, which is below `revision` if the wait timed out. Undefined if deltas are disabled.
 */
export async function storedByServices(
  bus: Bus,
  { name: cluster, snapshots }: ClusterSpec,
  revision: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  if (snapshots.deltaPeriodMs === 0) return undefined;
  const deadline = performance.now() + UPLOAD_WAIT_MS_MAX;
  for (;;) {
    const { clusters } = await callApi(bus, 'status', { cluster }, { answer: statusAnswerSchema });
    const storedRevision = clusters[0]?.position?.revision ?? 0;
    if (storedRevision >= revision || performance.now() > deadline) return storedRevision;
    await requestSnapshot(bus, { cluster, kind: 'delta' }).catch((error: unknown) => {
      // If no change has been captured, there is nothing to upload yet.
      if (!isEtcdOpsError(error, 'NOTHING_TO_DO')) throw error;
    });
    await pause(POLL_MS, signal);
  }
}

/**
 * Throws the backup store's error if an earlier snapshot task is still waiting because the store is unreachable. The waiting task blocks
 * new snapshot requests until the store is reachable again.
 */
async function requireStore(bus: Bus, cluster: string): Promise<void> {
  const { clusters } = await callApi(bus, 'status', { cluster }, { answer: statusAnswerSchema });
  // A record older than `WAIT_RECORD_MS` is ignored, because its worker has died.
  const outage = clusters[0]?.failures?.find(
    ({ of, code, at }) => of === 'full' && code.startsWith('STORE_') && Date.now() - Date.parse(at) < WAIT_RECORD_MS,
  );
  if (outage !== undefined) throw asFailure(cluster, outage);
}

/** Requests a full snapshot from the services. During a recovery, the request is marked as urgent. */
export async function askForFull(bus: Bus, cluster: string): Promise<SnapshotAnswer> {
  return await requestSnapshot(bus, { cluster, kind: 'full', ...(isRecovery() && { urgent: true }) });
}

async function requestSnapshot(bus: Bus, body: SnapshotRequest): Promise<SnapshotAnswer> {
  return await callApi(bus, 'snapshot', body, { answer: snapshotAnswerSchema });
}

/** Returns the failure that the worker recorded, with the worker's error code and advice. */
export function asFailure(cluster: string, recorded: Partial<Failure>): EtcdOpsError {
  return relayedError(recorded, `No full snapshot of ${cluster} was stored: `);
}

/** Notifies the waiting user that an attempt at the full snapshot has failed. A command prints each distinct notice once. */
export function tellFailedAttempt(failure: Failure): void {
  const { en, zh } = failureLine(relayedError(failure));
  channel('etcd-ops:notice').publish({
    en: `an attempt at the full snapshot has failed (${failure.code}): ${en}`,
    zh: `全量备份的一次尝试失败（${failure.code}）：${zh}`,
  });
}

function relayedError({ code = '', message, remedy, facts = {} }: Partial<Failure>, messagePrefix = ''): EtcdOpsError {
  return EtcdOpsError.relayed(Object.hasOwn(ERROR_CODES, code) ? (code as ErrorCode) : 'ETCD_FAILED', {
    message: `${messagePrefix}${message ?? 'no reason is recorded'}`,
    facts,
    ...(remedy !== undefined && { remedy }),
  });
}
