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

/** Timeout of HashKV and Defragment. They read the whole database, which takes minutes for a large database on a slow disk. */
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
  /** The TTL in seconds, or -1 if the lease does not exist. */
  ttlSeconds: number;
  /** The revision of etcd when it answered. */
  revision: number;
}

/** A client for one etcd member, connected directly. Failed calls throw an EtcdOpsError that names the endpoint, and are not retried. */
export class EtcdMember implements Disposable {
  readonly endpoint: string;
  readonly #connection: EtcdConnection;
  readonly #access: EtcdAccess;
  #clusterId: bigint | undefined;
  /** The endpoint that reported `#clusterId`, for the error message, or '' if it is unknown. */
  #clusterKnownFrom = '';

  /** `files` are the loaded TLS files, which the clients for all members of one cluster can share. */
  constructor(endpoint: string, access: EtcdAccess, files?: TlsFiles) {
    this.endpoint = endpoint;
    this.#access = access;
    this.#connection = new EtcdConnection(endpoint, access, files);
  }

  [Symbol.dispose](): void {
    this.#connection[Symbol.dispose]();
  }

  /** Makes all later calls fail with ETCD_WRONG_CLUSTER if another cluster answers, as happens when an endpoint is reassigned. */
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

  /** Makes a linearizable read. The member answers only after it has applied everything that was committed before the read. */
  async linearizableRead(options: CallOptions = {}): Promise<ResponseHeader> {
    const request = encodeRange({ key: LOWEST_KEY, countOnly: true });
    const answer = await this.#call('KV', 'Range', request, { ...options, ...REQUIRE_LEADER });
    return this.#checkedHeader(answer);
  }

  /**
   * Rejects an endpoint that is a gRPC proxy with `--namespace`. This kind of proxy strips its prefix from watch events, but passes
   * snapshots through unchanged. To detect the proxy, the check sends a transaction that compares an empty key. etcd itself rejects that
   * request (v3rpc/key.go, checkTxnRequest). The proxy adds its prefix to the empty key (client/v3/namespace/kv.go), so the request
   * succeeds only through the proxy. The check writes nothing, and works on an empty cluster.
   * @throws EtcdOpsError ETCD_NAMESPACED, or an error such as ETCD_UNREACHABLE if the check could not be made.
   */
  async requireWholeKeySpace(options: CallOptions = {}): Promise<void> {
    try {
      await this.#call('KV', 'Txn', encodeTxnWithoutKey(), options);
    } catch (error) {
      // etcd itself has rejected the request, so there is no such proxy.
      if (isEtcdOpsError(error, 'ETCD_FAILED')) return;
      throw error;
    }
    throw new EtcdOpsError('ETCD_NAMESPACED', {
      message: `${this.endpoint} is a gRPC proxy with --namespace: it strips the prefix from watched keys but not from snapshots, so a restore would mix two key spaces`,
      facts: { endpoint: this.endpoint },
    });
  }

  /** Returns whether the key exists according to this member's local data, which may be stale. */
  async hasKey(key: Buffer, options: CallOptions = {}): Promise<boolean> {
    const answer = await this.#call('KV', 'Range', encodeRange({ key, countOnly: true, serializable: true }), options);
    this.#checkedHeader(answer);
    return decodeRangeCount(answer) > 0;
  }

  /** Returns the number of existing keys according to this member's local data, which may be stale. */
  async countKeys(options: CallOptions = {}): Promise<number> {
    const request = encodeRange({ key: LOWEST_KEY, rangeEnd: LOWEST_KEY, countOnly: true, serializable: true });
    const answer = await this.#call('KV', 'Range', request, options);
    this.#checkedHeader(answer);
    return decodeRangeCount(answer);
  }

  /**
   * Checks whether the cluster can still be read at `revision`. `ok` means that the compact revision is not above `revision`. The read is
   * linearizable, so the result holds for every member. This matters if several members share one address, because a later watch may
   * connect to a different member.
   */
  async readAt(revision: number, options: CallOptions = {}): Promise<'ok' | 'compacted'> {
    const request = encodeRange({ key: LOWEST_KEY, countOnly: true, revision });
    try {
      this.#checkedHeader(await this.#call('KV', 'Range', request, { ...options, ...REQUIRE_LEADER }));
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
   * Returns etcd's hash of all key versions up to `revision`, where 0 means the current revision. The call blocks this member's reads and
   * writes while it runs, unless `revision` is a compact revision whose hash etcd has cached (3.5.5 and newer).
   */
  async hashKV(revision = 0, options: CallOptions = {}): Promise<HashKv> {
    try {
      return await this.#hashKV(revision, options);
    } catch (error) {
      // etcd 3.4 refuses to hash at the compact revision, even if that is the newest revision. It accepts 0, which means the newest.
      const isNewest = isEtcdOpsError(error, 'ETCD_COMPACTED') && (await this.status(options)).revision === revision;
      const newest = isNewest ? await this.#hashKV(0, options) : undefined;
      // The result counts only if no write has advanced the revision in the meantime.
      if (newest?.revision !== revision) throw error;
      return newest;
    }
  }

  async #hashKV(revision: number, options: CallOptions): Promise<HashKv> {
    const answer = decodeHashKv(
      await this.#call('Maintenance', 'HashKV', encodeHashKv(revision), withLongTimeout(options)),
    );
    this.#checkCluster(answer.header);
    // Not every etcd version reports the hashed revision. It is then the requested revision, or for 0 the current one.
    const hashedRevision =
      answer.hashRevision > 0 ? answer.hashRevision : revision > 0 ? revision : answer.header.revision;
    const { hash, compactRevision, header } = answer;
    return { hash, revision: hashedRevision, compactRevision, memberId: header.memberId };
  }

  /**
   * Tests the permission for HashKV, Snapshot and Defragment without running these expensive calls. All three calls need the same
   * permission. The test requests the hash of a future revision, which is cheap because etcd checks the permission and then rejects the
   * revision (mvcc/hash.go).
   * @throws EtcdOpsError ETCD_AUTH.
   */
  async tryMaintenanceRight(options: CallOptions = {}): Promise<void> {
    try {
      await this.#call('Maintenance', 'HashKV', encodeHashKv(Number.MAX_SAFE_INTEGER), options);
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_FAILED') || !/future revision/.test(error.message)) throw error;
    }
  }

  /** Defragments the member, which serves no requests until it has finished. */
  async defragment(options: CallOptions = {}): Promise<void> {
    await this.#call('Maintenance', 'Defragment', EMPTY_REQUEST, withLongTimeout(options));
  }

  /** Transfers leadership to another member. This member must be the leader. */
  async moveLeader(targetId: bigint, options: CallOptions = {}): Promise<void> {
    await this.#call('Maintenance', 'MoveLeader', encodeMoveLeader(targetId), options);
  }

  /** Lists the active alarms. The call causes a raft proposal on all members, so do not poll it. */
  async alarmList(options: CallOptions = {}): Promise<EtcdAlarm[]> {
    const answer = await this.#call('Maintenance', 'Alarm', ALARM_LIST_REQUEST, { ...options, ...REQUIRE_LEADER });
    this.#checkedHeader(answer);
    return decodeAlarms(answer);
  }

  async memberList(options: CallOptions = {}): Promise<MemberInfo[]> {
    const answer = await this.#call('Cluster', 'MemberList', encodeMemberList({ linearizable: false }), options);
    this.#checkedHeader(answer);
    return decodeMemberList(answer);
  }

  /** Makes a gRPC call for which this class has no method, such as those in `member-changes.ts`. Returns the undecoded response. */
  async request(method: RpcMethod, request: Buffer, options: CallOptions = {}): Promise<Buffer> {
    const answer = await this.#connection.unary(method, request, options);
    this.#checkedHeader(answer);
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

  /** Returns the number of keys attached to a lease. The user needs read permission on those keys. */
  async countKeysOfLease(id: bigint, options: CallOptions = {}): Promise<number> {
    const request = encodeLeaseTimeToLive(id, { keys: true });
    const { header, keyCount } = decodeLeaseTimeToLive(await this.#call('Lease', 'LeaseTimeToLive', request, options));
    this.#checkCluster(header);
    return keyCount;
  }

  /** Returns all lease ids that this member knows. etcd holds its lessor lock meanwhile, so call it at most once per uploaded delta. */
  async leases(options: CallOptions = {}): Promise<bigint[]> {
    const answer = await this.#call('Lease', 'LeaseLeases', EMPTY_REQUEST, options);
    this.#checkedHeader(answer);
    return decodeLeases(answer);
  }

  /** Compacts the history of the whole cluster. Use it only in tests, or when the user has asked for a compaction. */
  async compact(
    revision: number,
    { physical = false, ...options }: CallOptions & { physical?: boolean } = {},
  ): Promise<void> {
    await this.#call('KV', 'Compact', encodeCompact(revision, physical), physical ? withLongTimeout(options) : options);
  }

  /**
   * Reads the auth status. The call causes a raft proposal on all members, so poll it rarely. Before etcd 3.7 it needs the role `root`. If
   * any member may run etcd 3.4, which does not have this call, the method returns undefined without calling etcd. During an upgrade, a
   * newer member could propose the call to a 3.4 member. The 3.4 member would panic when applying the proposal (etcdserver/apply.go), and
   * again at every restart.
   */
  async authStatus(options: CallOptions = {}): Promise<AuthStatusAnswer | undefined> {
    const open = (endpoint: string): EtcdMember => new EtcdMember(endpoint, this.#access);
    // Read the members' versions again for each call. The cluster at this address may have been replaced by a restored cluster that runs
    // etcd 3.4.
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

  /** Works like `watch`, but catches up faster from a revision far in the past. See `SegmentedWatch`. */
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

  #checkedHeader(answer: Buffer): ResponseHeader {
    const header = decodeResponseHeader(answer);
    this.#checkCluster(header);
    return header;
  }

  #checkCluster({ clusterId }: ResponseHeader): void {
    // An ID of 0 means that the response names no cluster.
    if (this.#clusterId === undefined || clusterId === 0n || clusterId === this.#clusterId) return;
    const others = this.#clusterKnownFrom === '' ? 'the others' : this.#clusterKnownFrom;
    throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
      message:
        `${this.endpoint} belongs to cluster ${clusterId.toString(16)}, ` +
        `but ${others} to cluster ${this.#clusterId.toString(16)}`,
    });
  }
}

function withLongTimeout(options: CallOptions): CallOptions {
  return { timeoutMs: LONG_REQUEST_TIMEOUT_MS, ...options };
}
