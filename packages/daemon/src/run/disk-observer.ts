import {
  DISK_PROBLEMS,
  judgeDisk,
  judgeMemberDisks,
  readHostDisk,
  type HostDisk,
  type JudgedDisks,
} from '@etcd-ops/health';
import { surveyCluster } from '@etcd-ops/health/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import { withFacts, type Survey } from '@etcd-ops/alerting';
import { etcdAccess } from '@etcd-ops/service-kit';
import { readStateProblems } from './state-problems.ts';
import { readDatabaseBytes } from './storage-estimate.ts';

/** A standby asks etcd for the size of its database at this interval. */
const SIZE_POLL_MS = 300_000;
/** How often the members' disks are checked. `worried` applies while a disk is low on space or its state is unknown. */
const MEMBER_POLL_MS = { usual: 300_000, worried: 60_000 };

/** Monitors the disks of the state directory and of etcd. It needs neither NATS nor the store, because both may hang on a full disk. */
export class DiskObserver {
  /** The ID of the most recently observed disk problem. */
  problem: string | undefined;
  readonly #stateDir: string;
  readonly #cluster: ClusterSpec | undefined;
  readonly #judgeMembers: typeof askAndJudge;
  readonly #databaseBytes = new Map<string, number>();
  #sizeDueMs = -Infinity;
  #membersDueMs = -Infinity;
  #memberDisks: JudgedDisks | undefined;

  constructor(stateDir: string, cluster: ClusterSpec | undefined, judgeMembers = askAndJudge) {
    this.#judgeMembers = judgeMembers;
    this.#stateDir = stateDir;
    this.#cluster = cluster;
  }

  /** Records the size of a cluster's database, and postpones this class's own query for it. */
  noteDatabase(cluster: string, bytes: number | undefined): void {
    if (bytes !== undefined) this.#databaseBytes.set(cluster, bytes);
    this.#sizeDueMs = monotonicMs() + SIZE_POLL_MS;
  }

  /** Adds the problems of the disks and of the state directory to a survey. */
  async addTo(survey: Survey, signal: AbortSignal): Promise<Survey> {
    const [cluster, disk] = [this.#cluster, await readHostDisk(this.#stateDir)];
    // A reserve of 0 turns off the checks for low disk space, which are the only use of the database size.
    if (cluster !== undefined && disk?.reserveBytes !== 0 && monotonicMs() >= this.#sizeDueMs) {
      this.noteDatabase(cluster.name, await readDatabaseBytes(cluster, signal));
    }
    // Poll in the background, so that an unresponsive member does not delay the report of other problems.
    if (cluster !== undefined && disk !== undefined) void this.#pollMembers(cluster, disk, signal);
    const memberDisks = this.#memberDisks;
    const problems = [
      ...judgeDisk(disk, Math.max(0, ...this.#databaseBytes.values())),
      ...(memberDisks?.problems ?? []),
    ];
    problems.push(...(await readStateProblems(this.#stateDir)));
    this.problem = problems[0]?.id;
    // On a full disk, omit the problem `no-daemon`, because its advice to check NATS would be misleading.
    const others = survey.problems.filter(({ id }) => id !== 'no-daemon' || this.problem !== 'disk-full');
    const isHostDiskKnown = disk !== undefined && (this.#databaseBytes.size > 0 || disk.reserveBytes === 0);
    return {
      ...(cluster === undefined ? survey : withFacts(survey, cluster.name, { found: problems })),
      problems: cluster === undefined ? [...problems, ...others] : others,
      // An alert is resolved only if the state of its disk is known.
      wouldShow: (alert) => {
        if (alert.id === 'etcd-disk-low') return memberDisks?.isKnown === true;
        return alert.id in DISK_PROBLEMS ? isHostDiskKnown : survey.wouldShow?.(alert);
      },
    };
  }

  async #pollMembers(cluster: ClusterSpec, disk: HostDisk, signal: AbortSignal): Promise<void> {
    if (monotonicMs() < this.#membersDueMs) return;
    // `Infinity` prevents a second poll while this one runs.
    this.#membersDueMs = Infinity;
    // A failure leaves the state unknown. Other checks report the cause, such as an unreadable certificate.
    const judged = await this.#judgeMembers(cluster, disk, signal).catch(() => undefined);
    this.#memberDisks = judged;
    const isHealthy = judged?.isKnown === true && judged.problems.length === 0;
    this.#membersDueMs = monotonicMs() + MEMBER_POLL_MS[isHealthy ? 'usual' : 'worried'];
  }
}

async function askAndJudge(cluster: ClusterSpec, disk: HostDisk, signal: AbortSignal): Promise<JudgedDisks> {
  const access = etcdAccess(cluster);
  const members = disk.reserveBytes === 0 ? undefined : await surveyCluster(access, signal);
  return await judgeMemberDisks(members, access, disk);
}
