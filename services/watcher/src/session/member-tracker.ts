import {
  assessCluster,
  besideMajority,
  detourFor,
  MemberReader,
  QuotaCache,
  surveyCluster,
  type Assessment,
  type HashMode,
} from '@etcd-ops/actions/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, recordedVoters } from '@etcd-ops/core';
import type { EtcdCluster } from '@etcd-ops/etcd-client';
import type { Logger, ServiceContext } from '@etcd-ops/service-kit';
import type { ClusterClaim } from '../resume/cluster-claim.ts';

export interface MemberTrackerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  claim: ClusterClaim;
  logger: Logger;
  /** Called when a poll finds that the endpoints in use have other data than the majority. */
  onAstray: (reason: EtcdOpsError) => void;
}

const TIMEOUT_MS = 5_000;
/** Before 3.6, the quota is only in the metrics, which are large. A new reader also closes the connections to removed members. */
const READER_MS = 3_600_000;
/** A restart of the own member, or an election among the others, takes less than this and causes no handover. */
const STEP_DOWN_MS = 30_000;

/**
 * Keeps a capture with the majority of its cluster. It records the members, and connects the services to other ones while the configured
 * endpoints do not lead to the majority. If that runs and cannot be reached from here, it leaves the repository to another daemon.
 */
export class MemberTracker implements Disposable {
  readonly #options: MemberTrackerOptions;
  #polled: { cluster: EtcdCluster; reader: MemberReader; sinceMs: number } | undefined;
  /** The last session has ended because it found a detour, so the next one needs no survey. */
  #isRerouted = false;
  #apartSinceMs: number | undefined;

  constructor(options: MemberTrackerOptions) {
    this.#options = options;
  }

  [Symbol.dispose](): void {
    this.#polled?.reader[Symbol.dispose]();
    this.#polled = undefined;
  }

  /**
   * Asks all members, over connections that stay open between polls.
   * @throws EtcdOpsError when nothing can be seen of the cluster.
   */
  async read(cluster: EtcdCluster, signal: AbortSignal): Promise<Assessment> {
    const { context, claim, onAstray } = this.#options;
    const sinceMs = context.clock.now();
    if (this.#polled?.cluster !== cluster || sinceMs - this.#polled.sinceMs >= READER_MS) {
      this[Symbol.dispose]();
      const reader = new MemberReader(cluster, { timeoutMs: TIMEOUT_MS, isPolling: true, quotas: new QuotaCache() });
      this.#polled = { cluster, reader, sinceMs };
    }
    const { reader } = this.#polled;
    // Behind a gRPC proxy no members are ever recorded, and the store must not be asked for them in each poll.
    const recorded = this.#polled.sinceMs === sinceMs ? await claim.recorded() : claim.lastRecorded;
    const facts = await reader.observe({ signal, hash: 'never', split: 'sides', recorded });
    if (facts.failure !== undefined && facts.elsewhere === undefined) throw facts.failure;
    const assessed = assessCluster({ ...facts, atMs: context.clock.now() });
    const { endpoints } = cluster.access;
    const hasServed = facts.endpoints.some(({ readRevision }) => readRevision !== undefined);
    if (assessed.equal.value === 'no' && detourFor(assessed, { endpoints, recorded }) !== undefined) {
      onAstray(astray(endpoints));
    } else if (hasServed && assessed.listed.value === 'yes' && facts.elsewhere === undefined) {
      // A store that is away must not delay the news of the members.
      void claim.noteMembers(facts.clusterId, facts.members, signal);
    }
    return assessed;
  }

  /** Chooses the endpoints for the next session. A lone member has no others, so nothing is asked of it. */
  async reroute(hash: HashMode, signal: AbortSignal): Promise<void> {
    const { claim, context, spec } = this.#options;
    if (this.#isRerouted) {
      this.#isRerouted = false;
      return;
    }
    const recorded = await claim.recorded();
    const hasOthers = recorded !== undefined && recordedVoters(recorded).length > 1;
    if (!hasOthers && context.etcd.detourOf(spec) === undefined) return;
    const { facts } = await this.#survey(hash, signal);
    if (facts.elsewhere !== undefined) await this.#noteApart();
  }

  /**
   * Checks a member that does not continue what was captured, before a new history begins with it.
   * @throws EtcdOpsError ETCD_WRONG_CLUSTER or PROOF_FAILED while a majority may continue the old one.
   */
  async requireMajority(endpoint: string, signal: AbortSignal): Promise<Assessment> {
    const { context, spec } = this.#options;
    const cluster = await this.#survey('auto', signal);
    const { facts, members, majority } = cluster;
    if (context.etcd.detourOf(spec)?.includes(endpoint) === false) {
      this.#isRerouted = true;
      throw astray([endpoint]);
    }
    const id = [...facts.endpoints, ...members].find((one) => one.endpoint === endpoint)?.status?.memberId;
    const isOutvoted = members.some((member) => member.id === id && member.sound.value === 'no');
    const isHidden = isOutvoted && majority.every(({ status }) => status === undefined);
    if (facts.elsewhere === undefined && !isHidden) return cluster;
    await this.#noteApart();
    throw besideMajority([endpoint], facts.elsewhere ?? majority);
  }

  /** A session captures again. */
  noteWatching(): void {
    this.#apartSinceMs = undefined;
  }

  async #survey(hash: HashMode, signal: AbortSignal): Promise<Assessment> {
    const { context, spec, claim, logger } = this.#options;
    const access = { ...(await context.etcd.accessOf(spec)), recorded: await claim.recorded() };
    const cluster = await surveyCluster(access, signal, hash);
    const endpoints = detourFor(cluster, access);
    if (endpoints !== undefined && context.etcd.detourOf(spec) === undefined) {
      logger.info({ endpoints }, 'The configured endpoints do not lead to the majority; using other members');
    }
    // A majority that runs and was too slow this time is no reason to return to the own member.
    if (endpoints !== undefined || cluster.facts.elsewhere === undefined) context.etcd.setDetour(spec, endpoints);
    return cluster;
  }

  async #noteApart(): Promise<void> {
    const { context, claim, logger } = this.#options;
    this.#apartSinceMs ??= context.clock.now();
    if (context.clock.now() - this.#apartSinceMs < STEP_DOWN_MS) return;
    if (claim.isHeld) logger.warn('The majority cannot be reached from here; leaving the backups to another daemon');
    await claim.stepDown();
  }
}

export function astray(endpoints: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('PROOF_FAILED', {
    message: `${endpoints.join(', ')} holds other data than the majority`,
    remedy: {
      en: 'The backups continue with the majority. `etcd-ops status` names the repair.',
      zh: '备份会跟随多数成员继续。`etcd-ops status` 会给出修复命令。',
    },
  });
}
