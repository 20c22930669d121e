import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdAccess } from './access.ts';
import { hasNoMemberBefore35 } from './cluster-version.ts';
import { EtcdConnection, REQUIRE_LEADER, type CallOptions, type RpcMethod } from './grpc/connection.ts';
import type { TlsFiles } from './grpc/tls-files.ts';
import { snapshotStream, type SnapshotOptions } from './snapshot-stream.ts';
import { SegmentedWatch, type SegmentedWatchOptions } from './watch-segments.ts';
import { Watch, type WatchOptions } from './watch.ts';
import {
  ALARM_LIST_REQUEST,
  EMPTY_REQUEST,
  encodeCompact,
  encodeHashKv,
  encodeLeaseTimeToLive,
  encodeMemberList,
  encodeMoveLeader,
  encodeRange,
  encodeTxnWithoutKey,
  LOWEST_KEY,
} from './wire/requests.ts';
import {
  decodeAlarms,
  decodeAuthStatus,
  decodeHashKv,
  decodeLeases,
  decodeLeaseTimeToLive,
  decodeMemberList,
  decodeRangeCount,
  decodeResponseHeader,
  decodeStatus,
  type AuthStatusAnswer,
  type EtcdAlarm,
  type MemberInfo,
  type ResponseHeader,
  type StatusAnswer,
} from './wire/responses.ts';

/** HashKV and Defragment read the whole database: minutes for a large one on a slow disk. */
export const LONG_REQUEST_TIMEOUT_MS = 10 * 60_000;

export interface MemberStatus extends Omit<StatusAnswer, 'header'> {
  clusterId: bigint;
  memberId: bigint;
  isLeader: boolean;
  revision: number;
}

export interface HashKv {
  /** CRC-32C. */
  hash: number;
  /** The last revision included in the hash. */
  revision: number;
  compactRevision: number;
  memberId: bigint;
}

export interface LeaseFacts {
  id: bigint;
  grantedTtlSeconds: number;
  /** -1: the lease does not exist (any more). */
  ttlSeconds: number;
  /** The store's revision when etcd answered. */
  revision: number;
}

/** One member, connected to directly. Calls throw EtcdOpsError with the endpoint in the message; nothing is retried here. */
export class EtcdMember implements Disposable {
  readonly endpoint: string;
  readonly #connection: EtcdConnection;
  readonly #access: EtcdAccess;
  #clusterId: bigint | undefined;
  #clusterKnownFrom = '';

  /** The members of one cluster share their TLS `files`. */
  constructor(endpoint: string, access: EtcdAccess, files?: TlsFiles) {
    this.endpoint = endpoint;
    this.#access = access;
    this.#connection = new EtcdConnection(endpoint, access, files);
  }

  [Symbol.dispose](): void {
    this.#connection[Symbol.dispose]();
  }

  /** From now on, an answer of another cluster (a reassigned endpoint) fails with ETCD_WRONG_CLUSTER. */
  expectCluster(clusterId: bigint, knownFrom = ''): void {
    this.#clusterId = clusterId;
    this.#clusterKnownFrom = knownFrom;
  }

  async status(options: CallOptions = {}): Promise<MemberStatus> {
    const { header, ...answer } = decodeStatus(await this.#call('Maintenance', 'Status', EMPTY_REQUEST, options));
    this.#checkCluster(header);
    return {
      clusterId: header.clusterId,
      memberId: header.memberId,
      revision: header.revision,
      isLeader: answer.leaderId !== 0n && answer.leaderId === header.memberId,
      ...answer,
    };
  }

  /** Makes a linearizable read through this member: it answers only when it has applied everything committed before. */
  async linearizableRead(options: CallOptions = {}): Promise<ResponseHeader> {
    const request = encodeRange({ key: LOWEST_KEY, countOnly: true });
    const answer = await this.#call('KV', 'Range', request, { ...options, ...REQUIRE_LEADER });
    return this.#header(answer);
  }

  /**
   * Refuses a gRPC proxy with `--namespace`, which strips its prefix from watches and passes snapshots unchanged. etcd rejects a comparison
   * without a key (v3rpc/key.go, checkTxnRequest); such a proxy makes its prefix the key (client/v3/namespace/kv.go), and gets an answer.
   * Writes nothing, and works on an empty cluster.
   * @throws EtcdOpsError ETCD_NAMESPACED; ETCD_UNREACHABLE and the like when there is no verdict.
   */
  async requireWholeKeySpace(options: CallOptions = {}): Promise<void> {
    try {
      await this.#call('KV', 'Txn', encodeTxnWithoutKey(), options);
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_FAILED')) return;
      throw error;
    }
    throw new EtcdOpsError('ETCD_NAMESPACED', {
      message: `${this.endpoint} is a gRPC proxy with --namespace: its watches lose the prefix that the keys have in its snapshots, so a restore would mix two key spaces`,
      facts: { endpoint: this.endpoint },
    });
  }

  /** Whether the key exists, as far as this member knows. */
  async hasKey(key: Buffer, options: CallOptions = {}): Promise<boolean> {
    const answer = await this.#call('KV', 'Range', encodeRange({ key, countOnly: true, serializable: true }), options);
    this.#header(answer);
    return decodeRangeCount(answer) > 0;
  }

  /** Number of live keys, as far as this member knows. */
  async countKeys(options: CallOptions = {}): Promise<number> {
    const request = encodeRange({ key: LOWEST_KEY, rangeEnd: LOWEST_KEY, countOnly: true, serializable: true });
    const answer = await this.#call('KV', 'Range', request, options);
    this.#header(answer);
    return decodeRangeCount(answer);
  }

  /**
   * Checks whether the cluster still has the state at `revision`: `ok` proves that the compact revision is not above it. The read is
   * linearizable, so the result holds for every member, even when one address leads to several members and a watch ends at another one.
   */
  async readAt(revision: number, options: CallOptions = {}): Promise<'ok' | 'compacted'> {
    const request = encodeRange({ key: LOWEST_KEY, countOnly: true, revision });
    try {
      this.#header(await this.#call('KV', 'Range', request, { ...options, ...REQUIRE_LEADER }));
      return 'ok';
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_COMPACTED')) return 'compacted';
      throw error;
    }
  }

  /** Returns the database file and its trailing SHA-256, in blocks of any size: see `snapshotStream`. */
  snapshot(options: SnapshotOptions = {}): AsyncIterable<Buffer> {
    return snapshotStream(this.#connection, options);
  }

  /**
   * Returns etcd's hash of the rows up to `revision` (0 = now). It blocks this member's reads and writes while it runs, unless `revision`
   * is a compact revision whose hash etcd has kept (3.5.5 and newer).
   */
  async hashKV(revision = 0, options: CallOptions = {}): Promise<HashKv> {
    try {
      return await this.#hashKV(revision, options);
    } catch (error) {
      // etcd 3.4 refuses the compact revision, even when it is the newest one; with revision 0 it does hash it.
      const isNewest = isEtcdOpsError(error, 'ETCD_COMPACTED') && (await this.status(options)).revision === revision;
      const newest = isNewest ? await this.#hashKV(0, options) : undefined;
      if (newest?.revision !== revision) throw error;
      return newest;
    }
  }

  async #hashKV(revision: number, options: CallOptions): Promise<HashKv> {
    const answer = decodeHashKv(await this.#call('Maintenance', 'HashKV', encodeHashKv(revision), long(options)));
    this.#checkCluster(answer.header);
    const hashedRevision =
      answer.hashRevision > 0 ? answer.hashRevision : revision > 0 ? revision : answer.header.revision;
    const { hash, compactRevision, header } = answer;
    return { hash, revision: hashedRevision, compactRevision, memberId: header.memberId };
  }

  /**
   * Tests the rights for HashKV, Snapshot and Defragment without their cost: etcd checks the rights first, alike for all three, and then
   * refuses a revision that does not exist yet (mvcc/hash.go).
   * @throws EtcdOpsError ETCD_AUTH.
   */
  async tryMaintenanceRight(options: CallOptions = {}): Promise<void> {
    try {
      await this.#call('Maintenance', 'HashKV', encodeHashKv(Number.MAX_SAFE_INTEGER), options);
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_FAILED') || !/future revision/.test(error.message)) throw error;
    }
  }

  /** Blocks the member until it has finished. */
  async defragment(options: CallOptions = {}): Promise<void> {
    await this.#call('Maintenance', 'Defragment', EMPTY_REQUEST, long(options));
  }

  /** This member must be the leader. */
  async moveLeader(targetId: bigint, options: CallOptions = {}): Promise<void> {
    await this.#call('Maintenance', 'MoveLeader', encodeMoveLeader(targetId), options);
  }

  /** Causes a raft proposal on all members: do not poll it. */
  async alarmList(options: CallOptions = {}): Promise<EtcdAlarm[]> {
    const answer = await this.#call('Maintenance', 'Alarm', ALARM_LIST_REQUEST, { ...options, ...REQUIRE_LEADER });
    this.#header(answer);
    return decodeAlarms(answer);
  }

  async memberList(options: CallOptions = {}): Promise<MemberInfo[]> {
    const answer = await this.#call('Cluster', 'MemberList', encodeMemberList({ linearizable: false }), options);
    this.#header(answer);
    return decodeMemberList(answer);
  }

  /** Makes a call that has no method here (see `member-changes.ts`), and returns the raw answer. */
  async request(method: RpcMethod, request: Buffer, options: CallOptions = {}): Promise<Buffer> {
    const answer = await this.#connection.unary(method, request, options);
    this.#header(answer);
    return answer;
  }

  async leaseTimeToLive(id: bigint, options: CallOptions = {}): Promise<LeaseFacts> {
    const answer = decodeLeaseTimeToLive(
      await this.#call('Lease', 'LeaseTimeToLive', encodeLeaseTimeToLive(id), options),
    );
    this.#checkCluster(answer.header);
    const { grantedTtlSeconds, ttlSeconds, header } = answer;
    return { id, grantedTtlSeconds, ttlSeconds, revision: header.revision };
  }

  /** Number of keys attached to a lease: needs the right to read them. */
  async countKeysOfLease(id: bigint, options: CallOptions = {}): Promise<number> {
    const request = encodeLeaseTimeToLive(id, { keys: true });
    const { header, keyCount } = decodeLeaseTimeToLive(await this.#call('Lease', 'LeaseTimeToLive', request, options));
    this.#checkCluster(header);
    return keyCount;
  }

  /** Returns all lease ids that this member knows. etcd holds its lessor lock meanwhile: call it at most once per delta. */
  async leases(options: CallOptions = {}): Promise<bigint[]> {
    const answer = await this.#call('Lease', 'LeaseLeases', EMPTY_REQUEST, options);
    this.#header(answer);
    return decodeLeases(answer);
  }

  /** Compacts the history of the whole cluster: only for tests, and for tools whose user asked for it. */
  async compact(
    revision: number,
    { physical = false, ...options }: CallOptions & { physical?: boolean } = {},
  ): Promise<void> {
    await this.#call('KV', 'Compact', encodeCompact(revision, physical), physical ? long(options) : options);
  }

  /**
   * Causes a raft proposal on all members: poll it rarely. Needs the role `root` before 3.7.
   * Returns undefined while a member may run etcd 3.4, which lacks the call. During an upgrade, such a member panics when it applies the
   * proposal of a newer one (etcdserver/apply.go), and again at each start.
   */
  async authStatus(options: CallOptions = {}): Promise<AuthStatusAnswer | undefined> {
    const open = (endpoint: string): EtcdMember => new EtcdMember(endpoint, this.#access);
    // The versions are read for each call, because the same address may lead to a cluster that was restored for 3.4 since the last one.
    if (!(await hasNoMemberBefore35(this, this.#access, open, options))) return undefined;
    try {
      return decodeAuthStatus(await this.#call('Auth', 'AuthStatus', EMPTY_REQUEST, options));
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_FAILED') && /unknown method|unimplemented/i.test(error.message)) return undefined;
      throw error;
    }
  }

  watch(options: WatchOptions): Watch {
    return new Watch(this.#connection, options, (header) => this.#checkCluster(header));
  }

  /** Like `watch`, for a watch that starts far behind: see `SegmentedWatch`. */
  watchSegments(options: SegmentedWatchOptions): SegmentedWatch {
    return new SegmentedWatch(this.#connection, options, (header) => this.#checkCluster(header));
  }

  #call(
    service: string,
    name: string,
    request: Buffer,
    options: CallOptions & { requireLeader?: boolean },
  ): Promise<Buffer> {
    const method: RpcMethod = { service, name };
    return this.#connection.unary(method, request, options);
  }

  #header(answer: Buffer): ResponseHeader {
    const header = decodeResponseHeader(answer);
    this.#checkCluster(header);
    return header;
  }

  #checkCluster({ clusterId }: ResponseHeader): void {
    if (this.#clusterId === undefined || clusterId === 0n || clusterId === this.#clusterId) return;
    const others = this.#clusterKnownFrom === '' ? 'the others' : this.#clusterKnownFrom;
    throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
      message:
        `${this.endpoint} belongs to cluster ${clusterId.toString(16)}, ` +
        `but ${others} to cluster ${this.#clusterId.toString(16)}`,
    });
  }
}

function long(options: CallOptions): CallOptions {
  return { timeoutMs: LONG_REQUEST_TIMEOUT_MS, ...options };
}
