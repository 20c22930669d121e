import { hostname } from 'node:os';
import { readAccessWithRecord, findReachableEndpoints } from '@etcd-ops/health/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  monotonicMs,
  orError,
  probeWriting,
  type Clock,
  type WriterRecord,
} from '@etcd-ops/core';
import { repositoryInUse } from '../lease/repository-in-use.ts';
import { EtcdCluster, type EtcdMember } from '@etcd-ops/etcd-client';
import { compareStoredEnd } from '../evidence/stored-end.ts';
import { DivergenceCheck } from '../evidence/divergence-check.ts';
import { etcdAccess } from '@etcd-ops/service-kit';
import { applyFenceRule } from '../fence-file/apply-fence-rule.ts';
import { fenceStateOf, type FenceFiles } from '../fence-file/fence-files.ts';
import { wasDisplaced } from '../fence-file/fence-review.ts';
import { isPossibleOriginal, ORIGINAL_BOOT_MS } from '../evidence/possible-original.ts';
import { findFenceRule } from '../fence-rules.ts';
import type { WriterPoll } from './writer-poll.ts';

export interface TakeoverOptions {
  cluster: ClusterSpec;
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  /** The id under which the daemon that last ran on this host wrote to the repository. */
  own: string;
  clock: Clock;
  signal: AbortSignal;
}

/** The timeout for requests to etcd. It is long enough for a busy etcd, and shorter than the interval between two polls. */
const ETCD_TIMEOUT_MS = 5_000;

/**
 * Decides at each poll whether a standby may take over the backups. It may if no other daemon holds the repository's lease and this host is
 * not fenced. A host is fenced by a file in its state directory. This check creates that file when the local etcd differs from the
 * backed-up etcd, and removes the file when the two match again.
 */
export class TakeoverCheck {
  readonly #options: TakeoverOptions;
  readonly #divergence = new DivergenceCheck();
  #wasFenced = false;
  /**
   * Set when the configured endpoints may not lead to the members that the backups list. `#connect` then checks the endpoints before it
   * uses them.
   */
  #checksEndpoints = false;
  /** The earliest time at which this standby may take over, if this host may be a clone of the most recently active host. */
  #waitsForOriginalUntilMs: number;

  constructor(options: TakeoverOptions) {
    this.#options = options;
    this.#waitsForOriginalUntilMs = monotonicMs(options.clock) + ORIGINAL_BOOT_MS;
  }

  /**
   * Returns the host of the daemon that backs up this cluster, or undefined if this standby may take over.
   * @throws EtcdOpsError ETCD_... if this host could not back up the cluster; REPOSITORY_IN_USE if the backups belong to another cluster;
   * FENCE_UNREADABLE; STORE_...
   */
  async findActiveHost(): Promise<string | undefined> {
    try {
      return await this.#findActiveHost();
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (isEtcdOpsError(error) && error.code.startsWith('STORE_')) this.#options.writers.noteOutage();
      throw error;
    }
  }

  async #findActiveHost(): Promise<string | undefined> {
    const { cluster, writers, fenceFiles, own, signal } = this.#options;
    const isFenced = (await fenceFiles.readRefusal()) !== undefined;
    // This host is no longer fenced, so discard the samples that suggested that its etcd had diverged.
    if (this.#wasFenced && !isFenced) this.#divergence.note(undefined);
    this.#wasFenced = isFenced;
    // 1. Sample the local etcd. This must come before the writer records are read.
    await using etcd = await this.#connect();
    const chosen = await etcd.chooseForWatch({ signal }).catch(() => undefined);
    this.#divergence.note(chosen?.head);
    if (chosen !== undefined) writers.noteHead(chosen.head);
    // 2. Find the other daemon that is active, or else the one that wrote last. A daemon that only `claims` the lease does not count.
    let entries = await writers.read({ signal });
    // `read` refreshes only the active record. If that is the record of this host, the other records must be listed.
    if (writers.active(entries)?.writer === own) entries = await writers.list(signal);
    const others = entries.filter(({ writer, record }) => writer !== own && record.state !== 'claims');
    const active = writers.active(others);
    const lastWriter = active ?? others.toSorted((left, right) => right.modifiedAtMs - left.modifiedAtMs)[0];
    // 3. Review the fence: while a daemon is active, whenever a comparison is due, and otherwise before this host could take over.
    if (chosen && lastWriter && (active === undefined ? !isFenced : this.#divergence.isDue(lastWriter.record))) {
      await this.#reviewFence(lastWriter.record, chosen.member, { isActive: active !== undefined });
    }
    const refusal = await fenceFiles.readRefusal();
    this.#wasFenced = isFenced || refusal !== undefined;
    if (refusal !== undefined) throw refusal;
    // 4. Refuse if another cluster is being backed up, and wait if the last writer may still come back.
    const clusterId = etcd.clusterId.toString(16);
    if (active !== undefined && active.record.clusterId !== clusterId) {
      const facts = { cluster: cluster.name, host: hostname(), clusterId, endpoints: cluster.endpoints };
      throw repositoryInUse(await writers.openStore(), facts, [active]);
    }
    if (active === undefined && lastWriter?.record.clusterId === clusterId) {
      await this.#waitForOriginal(lastWriter.record);
    }
    const wroteLast = entries.some(
      (entry) => entry.writer === own && entry.modifiedAtMs >= (lastWriter?.modifiedAtMs ?? 0),
    );
    if (active === undefined && lastWriter !== undefined && !wroteLast) {
      return await this.#waitAfterOutage(lastWriter.record);
    }
    writers.refusal = undefined;
    return active?.record.host;
  }

  /**
   * Delays a failover after an outage of the store, until the previously active daemon has had time to renew its lease. During the delay,
   * the method returns that daemon's host.
   *
   * The delay is needed because a lease also expires if the store refuses writes. The active daemon is then still running, and holds the
   * changes that it could not upload. A failover would only make such changes fill the disk of a second host too.
   */
  async #waitAfterOutage(record: WriterRecord): Promise<string | undefined> {
    const [{ cluster, writers, signal }, { host, state }] = [this.#options, record];
    // The last writer was an earlier daemon on this host, which has stopped.
    if (state === 'ended' && host === hostname()) return undefined;
    // If this host cannot write to the store either, it must not take over.
    const probeResult = await orError(async () => await probeWriting(await writers.openStore(), cluster.name, signal));
    writers.refusal = isEtcdOpsError(probeResult) ? probeResult : undefined;
    if (writers.refusal !== undefined) throw writers.refusal;
    return writers.mayBeSilenced(record, { mayHaveRestarted: true }) ? host : undefined;
  }

  /**
   * Delays the takeover if this host may be a clone of the most recently active host. A clone and its original often boot together, and
   * their data does not show which of them is the original.
   */
  async #waitForOriginal(record: WriterRecord): Promise<void> {
    const { fenceFiles, clock } = this.#options;
    if (monotonicMs(clock) >= this.#waitsForOriginalUntilMs || !isPossibleOriginal(record)) return;
    const state = await fenceFiles.readState();
    // Do not wait if the state directory shows that this host has written to the repository before. If that directory was copied from
    // another host, `WriterFence` detects the copy.
    if (state !== undefined && (this.#options.own !== '' || state.wrote?.host === hostname())) return;
    const [{ host, cluster }, seconds] = [record, ORIGINAL_BOOT_MS / 1_000];
    throw new EtcdOpsError('REPOSITORY_IN_USE', {
      message: {
        en: `This host may be a clone of ${host}, which was the last host to write to the repository ${cluster}`,
        zh: `本机可能是 ${host} 的克隆，仓库 ${cluster} 最后由该主机写入`,
      },
      remedy: {
        en: `This daemon becomes active and begins writing backups ${seconds} s after it started, unless the daemon on ${host} writes to the repository again before then. If this host is a clone, stop this daemon.`,
        zh: `若 ${host} 上的守护进程没有恢复运行，本守护进程将在启动 ${seconds} 秒后成为活动守护进程。若本机是克隆，请停止本守护进程。`,
      },
      facts: { cluster, host },
    });
  }

  /** Connects to etcd, if necessary through other members, because the local member may be down or may have left the cluster. */
  async #connect(): Promise<EtcdCluster> {
    const { cluster } = this.#options;
    const timeouts = { connectTimeoutMs: ETCD_TIMEOUT_MS, requestTimeoutMs: ETCD_TIMEOUT_MS };
    const connect = (endpoints: string[]): Promise<EtcdCluster> =>
      EtcdCluster.connect({ ...etcdAccess({ ...cluster, endpoints }), ...timeouts });
    const direct = this.#checksEndpoints ? undefined : await orError(() => connect(cluster.endpoints));
    if (direct instanceof EtcdCluster) return direct;
    try {
      const endpoints = await findReachableEndpoints(await readAccessWithRecord(cluster));
      // No other member was found, so the error of the direct attempt is thrown.
      if (endpoints === cluster.endpoints && direct !== undefined) throw direct;
      this.#checksEndpoints = endpoints !== cluster.endpoints;
      return await connect(endpoints);
    } catch (error) {
      this.#divergence.note(undefined);
      throw error;
    }
  }

  /**
   * Compares the local etcd with the backups that another daemon has written, and fences or unfences this host as `fence-rules.ts`
   * specifies.
   */
  async #reviewFence(record: WriterRecord, member: EtcdMember, { isActive }: { isActive: boolean }): Promise<void> {
    const { cluster, writers, fenceFiles: files, signal } = this.#options;
    const store = await writers.openStore();
    const end = await compareStoredEnd(store, cluster, { member, signal });
    // If the local etcd differs, the configured endpoints may lead to a member that is no longer in the cluster.
    this.#checksEndpoints ||= end?.rows === 'other';
    const history = this.#divergence.judge(record, end);
    const fencing = await files.readFencing();
    const state = fenceStateOf(fencing);
    // The active daemon writes the compared timeline from a single-member etcd on its own host, which cannot be the local etcd.
    const hasOtherEtcd = isActive && record.timeline === end?.timeline && isPossibleOriginal(record);
    const rule = findFenceRule('file', state, {
      rows: end?.rows,
      history,
      isDivergenceNew: fencing?.clusterId === undefined,
      isDisplacedByOtherEtcd: hasOtherEtcd && wasDisplaced(await files.readState(), record),
    });
    if (rule === undefined) return;
    // Once this host is unfenced, it no longer waits for a possible original.
    if (rule.to === 'free') this.#waitsForOriginalUntilMs = -Infinity;
    const divergence = { host: record.host, isProven: true, clusterId: end?.clusterId };
    const content = { at: new Date().toISOString(), ...fencing, ...divergence };
    await applyFenceRule(rule, { store, cluster: cluster.name, files, state, content });
  }
}
