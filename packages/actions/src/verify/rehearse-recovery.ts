import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import {
  describeError,
  firstFailure,
  isEtcdOpsError,
  makeScratch,
  restoreAround,
  SCRATCH_MEMBER,
  startWorkTimer,
  systemClock,
  targetOfPlan,
  targetOfVersion,
  type DatabaseOutcome,
  type ProofOutcome,
  type Rehearsal,
  type RehearsedRestore,
} from '@etcd-ops/core';
import { EtcdKeys, EtcdMember, type EtcdAccess } from '@etcd-ops/etcd-client';
import type { Binary, GuardedProcess } from '@etcd-ops/local-servers';
import { nearestEtcd } from './installed-etcd.ts';
import { memoryObstacle } from './memory-obstacle.ts';
import { runCheck, type Check } from './run-check.ts';
import { reserveAddress, spawnScratchEtcd } from './scratch-etcd.ts';

/** The timeout for etcd's start. etcd reads its whole database first, which takes minutes for the largest databases on slow disks. */
const BOOT_MS_MAX = 30 * 60_000;
/** The interval between attempts to read from the starting etcd. It is also the precision of the measured start time. */
const POLL_MS = 25;
/** The request timeout is long, because a write waits for the disk, which the restore has just kept busy. */
const REQUEST_TIMEOUT_MS = 60_000;
const PROBLEM_LENGTH_MAX = 1_000;

export interface RehearsalOptions {
  /** The installed etcd binaries; there is at least one. The binary whose version is closest to the backup's etcd version is started. */
  etcds: readonly Binary[];
  /** True if the backed-up cluster needs neither TLS nor a password. The test etcd then runs without a certificate, too. */
  isOpen: boolean;
  check?: Check | undefined;
  /** Whether the user has explicitly requested the boot test. Giving a check command counts as such a request. */
  isRequired?: boolean;
}

type Failure = NonNullable<ProofOutcome['failure']>;

/**
 * Returns a function that runs a boot test: a restore with default options, the start of a real etcd with the cluster's quota, a read, a
 * write, and the operator's check command. A failure after the restore is returned as the result, and not thrown.
 */
export function rehearseRecovery(options: RehearsalOptions): Rehearsal {
  return {
    obstacle: ({ full }) => memoryObstacle(full.manifest),
    isRequired: options.isRequired === true || options.check !== undefined,
    run: (restore) => rehearse(restore, options),
  };
}

async function rehearse(
  { plan, scratchDir, ...restore }: RehearsedRestore,
  { etcds, isOpen, check }: RehearsalOptions,
): ReturnType<Rehearsal['run']> {
  const { revision } = plan;
  const { signal, onProgress, inventory } = restore;
  const { path, version: etcdVersion } = nearestEtcd(etcds, plan.full.manifest.etcdVersion);
  await using scratch = await makeScratch(scratchDir);
  const address = await reserveAddress(scratch.path, { isOpen });
  const access = { ...address.access, requestTimeoutMs: REQUEST_TIMEOUT_MS };
  const dataDir = join(scratch.path, 'restored');
  // Hide the full snapshots that are newer than the one to be tested. Otherwise the restore could use one of them instead.
  const timelines = inventory.timelines.map((one) => ({
    ...one,
    fulls: one.fulls.filter((full) => full.revision <= plan.full.revision || full.revision > revision),
  }));
  // Time the restore under the conditions of a real recovery: the full snapshot is downloaded, and I/O is not throttled.
  const workTimerMs = startWorkTimer();
  // If the snapshot was downloaded before this test, the time of that download is added.
  const elapsedMs = (): number =>
    workTimerMs() + (restore.unpacked?.key === plan.full.key ? restore.unpacked.fetchMs : 0);
  const { database } = await restoreAround({
    ...restore,
    inventory: { ...inventory, timelines },
    restoreTo: targetOfPlan(plan),
    dataDirs: [{ member: SCRATCH_MEMBER, dataDir }],
    initialCluster: [{ name: SCRATCH_MEMBER, peerUrls: [address.peerUrl] }],
    token: `etcd-ops-${randomUUID()}`,
    target: targetOfVersion(etcdVersion),
    onProgress: (phase, done, total) => onProgress?.(phase, done, total),
  });
  const restoreMs = elapsedMs();
  onProgress?.('boot', 0, 0);
  const etcd = await spawnScratchEtcd(path, address, { dataDir, quotaBytes: quotaToStartWith(database) });
  try {
    const readFailure = await awaitRead(etcd, access, { revision, signal });
    if (readFailure !== undefined) return { database, failure: failure('boot', `etcd ${etcdVersion} ${readFailure}`) };
    const written = await writeKey(access, elapsedMs, signal);
    // Only a failure has a `step`.
    if ('step' in written) return { database, failure: written };
    const recovery = { etcdVersion, restoreMs, recoveryMs: written.atMs };
    if (check === undefined) return { database, recovery };
    const problem = await runCheck(check, { access, revision, signal });
    if (problem !== undefined) return { database, recovery, failure: failure('check', problem) };
    return { database, recovery: { ...recovery, isChecked: true } };
  } finally {
    await etcd.kill();
  }
}

/**
 * Returns the quota for the test etcd, or -1 for no quota. No quota is applied if the cluster's quota is unknown and the database exceeds
 * etcd's default quota. The cluster must then have had a quota above the default.
 */
function quotaToStartWith({ quotaBytes, quotaSource, overQuota }: DatabaseOutcome): number {
  return quotaBytes === undefined || (quotaSource === 'default' && overQuota !== undefined) ? -1 : quotaBytes;
}

/** Waits for the first linearizable read. Returns a description of the failure, or undefined if etcd serves the restored revision. */
export async function awaitRead(
  etcd: GuardedProcess,
  access: EtcdAccess,
  { revision, signal }: { revision: number; signal: AbortSignal | undefined },
): Promise<string | undefined> {
  const deadlineMs = performance.now() + BOOT_MS_MAX;
  for (;;) {
    try {
      // Each attempt uses a new connection, because a refused connection waits a second before it retries.
      using member = new EtcdMember(access.endpoints[0]!, access);
      // The served revision may be higher, because leases may already have expired.
      const { revision: served } = await member.linearizableRead({ signal });
      return served >= revision ? undefined : `serves revision ${served} instead of ${revision}`;
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
      if (!etcd.running) return `did not start: ${await describeExit(etcd)}`;
      if (error.code === 'ETCD_AUTH' || performance.now() > deadlineMs) {
        return `does not serve: ${describeError(error)}`;
      }
    }
    await systemClock.sleep(POLL_MS, signal);
  }
}

/** Writes a key, reads it, and deletes it again, so that the operator's check command sees only the restored keys. */
export async function writeKey(
  access: EtcdAccess,
  elapsedMs: () => number,
  signal: AbortSignal | undefined,
): Promise<{ atMs: number } | Failure> {
  using keys = new EtcdKeys(access, { signal });
  const key = Buffer.from(`/etcd-ops/rehearsal/${randomUUID()}`);
  try {
    await keys.write([], [{ key, value: key, lease: 0n }]);
    const atMs = elapsedMs();
    if ((await keys.read([key])).length === 0) return failure('write', 'A key written to the restored etcd is missing');
    await keys.write([], [{ key, value: undefined, lease: 0n }]);
    return { atMs };
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return failure('write', `The restored etcd refuses writes: ${describeError(error)}`);
  }
}

/**
 * Describes why etcd exited. Only the message of its log entry is quoted, because other fields may hold keys, and test results are stored
 * unencrypted.
 */
async function describeExit(etcd: GuardedProcess): Promise<string> {
  const { code, signal } = await etcd.exited;
  const message = /"level":"(?:fatal|panic)".*?"msg":"([^"]*)"/.exec(etcd.log())?.[1];
  return `${signal ?? `exit code ${code}`}${message === undefined ? '' : `, ${message}`}`;
}

function failure(step: Failure['step'], problem: string): Failure {
  return { step, problem: problem.slice(0, PROBLEM_LENGTH_MAX) };
}
