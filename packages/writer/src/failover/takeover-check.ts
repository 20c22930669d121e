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
import type { FenceFiles } from '../fence-file/fence-files.ts';
import { wasDisplaced } from '../fence-file/fence-review.ts';
import { isPossibleOriginal, ORIGINAL_BOOT_MS } from '../evidence/possible-original.ts';
import type { WriterPoll } from './writer-poll.ts';

export interface TakeoverOptions {
  cluster: ClusterSpec;
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  /** The writer id of the daemon that ran here last. */
  own: string;
  clock: Clock;
  signal: AbortSignal;
}

/** This is long enough for a busy etcd, and shorter than the interval between two polls. */
const ETCD_TIMEOUT_MS = 5_000;

/**
 * Decides at each poll whether a standby daemon may take over the backups. It may if no other daemon's writer record is live and this host
 * is not fenced. A host is fenced (barred from writing) when its etcd has diverged from the backed-up one, as on a cloned VM. The "original"
 * is the host of which this one may be a clone.
 */
export class TakeoverCheck {
  readonly #options: TakeoverOptions;
  readonly #divergence = new DivergenceCheck();
  #wasFenced = false;
  /** Set when the configured endpoints may not lead to the members recorded in the backups. `#connect` then checks that first. */
  #isInDoubt = false;
  /** Until this time, it does not take over from a host of which it may be a clone. */
  #yieldsUntilMs: number;

  constructor(options: TakeoverOptions) {
    this.#options = options;
    this.#yieldsUntilMs = monotonicMs(options.clock) + ORIGINAL_BOOT_MS;
  }

  /**
   * Returns the host of the daemon that backs up this cluster; undefined when this one may.
   * @throws EtcdOpsError ETCD_...: this one could not back it up; STORE_...; REPOSITORY_IN_USE: the backups are those of another cluster.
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
    // The fence was lifted, so the earlier evidence no longer counts.
    if (this.#wasFenced && !isFenced) this.#divergence.note(undefined);
    this.#wasFenced = isFenced;
    await using etcd = await this.#connect();
    const chosen = await etcd.chooseForWatch({ signal }).catch(() => undefined);
    this.#divergence.note(chosen?.head);
    if (chosen !== undefined) writers.noteHead(chosen.head);
    let entries = await writers.read({ signal });
    if (writers.active(entries)?.writer === own) entries = await writers.list(signal);
    const others = entries.filter(({ writer, record }) => writer !== own && record.state !== 'claims');
    const active = writers.active(others);
    const last = active ?? others.toSorted((left, right) => right.modifiedAtMs - left.modifiedAtMs)[0];
    if (chosen && last && (active === undefined ? !isFenced : this.#divergence.isDue(last.record))) {
      await this.#judge(last.record, chosen.member, { isActive: active !== undefined });
    }
    const refusal = await fenceFiles.readRefusal();
    this.#wasFenced = isFenced || refusal !== undefined;
    if (refusal !== undefined) throw refusal;
    const clusterId = etcd.clusterId.toString(16);
    if (active !== undefined && active.record.clusterId !== clusterId) {
      const facts = { cluster: cluster.name, host: hostname(), clusterId, endpoints: cluster.endpoints };
      throw repositoryInUse(await writers.openStore(), facts, [active]);
    }
    if (active === undefined && last?.record.clusterId === clusterId) await this.#yieldToOriginal(last.record);
    const wroteLast = entries.some((one) => one.writer === own && one.modifiedAtMs >= (last?.modifiedAtMs ?? 0));
    if (active === undefined && last !== undefined && !wroteLast) return await this.#yieldToSilenced(last.record);
    writers.refusal = undefined;
    return active?.record.host;
  }

  /**
   * A record also expires when the store takes no writes. Its daemon then still runs and holds the waiting changes, and
   * a second one would only fill another disk. Returns its host until it has had the time for a renewal.
   */
  async #yieldToSilenced(record: WriterRecord): Promise<string | undefined> {
    const [{ cluster, writers, signal }, { host, state }] = [this.#options, record];
    if (state === 'ended' && host === hostname()) return undefined;
    const probed = await orError(async () => await probeWriting(await writers.openStore(), cluster.name, signal));
    writers.refusal = isEtcdOpsError(probed) ? probed : undefined;
    if (writers.refusal !== undefined) throw writers.refusal;
    return writers.mayBeSilenced(record, { mayHaveRestarted: true }) ? host : undefined;
  }

  /** A clone and its original often boot together, and then no rows tell which of them has the real cluster. */
  async #yieldToOriginal(record: WriterRecord): Promise<void> {
    const { fenceFiles, clock } = this.#options;
    if (monotonicMs(clock) >= this.#yieldsUntilMs || !isPossibleOriginal(record)) return;
    const state = await fenceFiles.readState();
    // A host with a state of its own has written here before, and `WriterFence` guards a copied one.
    if (state !== undefined && (this.#options.own !== '' || state.wrote?.host === hostname())) return;
    const [{ host, cluster }, seconds] = [record, ORIGINAL_BOOT_MS / 1_000];
    throw new EtcdOpsError('REPOSITORY_IN_USE', {
      message: {
        en: `This host may be a clone of ${host}, which wrote to the repository ${cluster} last`,
        zh: `本机可能是 ${host} 的克隆，仓库 ${cluster} 最后由该主机写入`,
      },
      remedy: {
        en: `Unless ${host} returns, this daemon takes over ${seconds} s after its start. On a clone, stop it.`,
        zh: `若 ${host} 没有恢复运行，本守护进程将在启动 ${seconds} 秒后接管。若本机是克隆，请停止它。`,
      },
      facts: { cluster, host },
    });
  }

  /** A daemon can back the cluster up while its own member is lost, or has left the cluster. */
  async #connect(): Promise<EtcdCluster> {
    const { cluster } = this.#options;
    const timeouts = { connectTimeoutMs: ETCD_TIMEOUT_MS, requestTimeoutMs: ETCD_TIMEOUT_MS };
    const connect = (endpoints: string[]): Promise<EtcdCluster> =>
      EtcdCluster.connect({ ...etcdAccess({ ...cluster, endpoints }), ...timeouts });
    const direct = this.#isInDoubt ? undefined : await orError(() => connect(cluster.endpoints));
    if (direct instanceof EtcdCluster) return direct;
    try {
      const endpoints = await findReachableEndpoints(await readAccessWithRecord(cluster));
      if (endpoints === cluster.endpoints && direct !== undefined) throw direct;
      this.#isInDoubt = endpoints !== cluster.endpoints;
      return await connect(endpoints);
    } catch (error) {
      this.#divergence.note(undefined);
      throw error;
    }
  }

  async #judge(record: WriterRecord, member: EtcdMember, { isActive }: { isActive: boolean }): Promise<void> {
    const { cluster, writers, fenceFiles: files, signal } = this.#options;
    const end = await compareStoredEnd(await writers.openStore(), cluster, { member, signal });
    this.#isInDoubt ||= end?.rows === 'other';
    const [history, fencing] = [this.#divergence.judge(record, end), await files.readFencing()];
    if (history === 'same' && fencing?.disputes === undefined) {
      this.#yieldsUntilMs = -Infinity;
      // The writer has continued what this host stored, so it has displaced nobody.
      await files.updateState({ wrote: undefined });
      await files.release();
    }
    if (end?.rows !== 'other' || fencing?.clusterId !== undefined) return;
    // A lone etcd on the loopback of another host is not this one. Until its renewals prove that, a restore would take it without asking.
    const isElsewhere = isActive && record.timeline === end.timeline && isPossibleOriginal(record);
    if (history === 'other' || (isElsewhere && wasDisplaced(await files.readState(), record))) {
      const [at, { clusterId }] = [new Date().toISOString(), end];
      await files.fence({ at, ...fencing, reason: 'diverged', host: record.host, isProven: true, clusterId });
    }
  }
}
