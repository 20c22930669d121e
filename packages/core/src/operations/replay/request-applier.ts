import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { StoreInfo } from '../../formats/mvcc/store-info.ts';
import { Alarms, CORRUPT, NO_SPACE } from './alarms.ts';
import { AuthRules } from './auth-rules.ts';
import type { AuthStore } from './auth-store.ts';
import { addDoubts, type Doubts, type Reasons } from './doubts.ts';
import { spanOf } from '../../formats/mvcc/key-span.ts';
import type { Keyspace } from './keyspace.ts';
import type { Caller, Compare, DeleteOp, PutOp, RaftRequest, RangeOp, RequestOp, TxnOp } from './raft-request.ts';
import { txnChecksOf, type TxnChecks } from './txn-checks.ts';

/** Receives the rows that etcd would write to its database, in order. A tombstone has only a key. */
export type RowSink = (row: KeyValue, sub: number, isTombstone: boolean) => void;

const EMPTY_VALUE = new Uint8Array(0);
/** The limits of a lease's TTL. The minimum is 1.5 default election timeouts of 1 s. Source: Grant in etcd server/lease/lessor.go. */
const TTL_SECONDS = { min: 2, max: 9_000_000_000 };

export interface ApplierOptions {
  info: StoreInfo;
  keyspace: Keyspace;
  /** The users and roles, which the applied requests change. */
  auth: AuthStore;
  leases: Iterable<bigint>;
  onRow: RowSink;
  /** The etcd that wrote the log: `3.5.16`, or `3.5` where the patch release is unknown. */
  etcdVersion: string | undefined;
}

/**
 * Applies requests of the raft log to a keyspace with the same outcome as etcd, including refusals: an unknown lease, a missing permission,
 * an active alarm. Sources: etcd server/etcdserver/apply (alarms, permissions), server/etcdserver/txn/txn.go,
 * server/storage/mvcc/kvstore_txn.go.
 */
export class RequestApplier {
  revision: Revision;
  /** The leases that the requests granted and revoked. They are recorded separately, because neither is a key change. */
  readonly leaseRecords: LeaseRecord[] = [];
  /** Number of changes of users, roles or permissions. */
  authChanges = 0;
  readonly doubts: Doubts = {};
  readonly alarms: Alarms;
  compactRevision: Revision;
  /** The number of rows so far in the revision that is being written. */
  #rowsInRevision = 0;
  /** The reasons why the outcome of the current request is uncertain. The request is reported as uncertain only if it changes something. */
  readonly #reasons: Reasons = new Set();
  readonly #leases: Set<bigint>;
  readonly #keyspace: Keyspace;
  readonly #auth: AuthStore;
  readonly #rules: AuthRules;
  readonly #onRow: RowSink;
  /**
   * The checks on transactions that only some etcd versions perform. `certain` lists the checks that this etcd version definitely performs.
   * `possible` lists the checks that it may perform, if its patch release is unknown.
   */
  #checks: ReturnType<typeof txnChecksOf>;

  constructor({ info, keyspace, auth, leases, onRow, etcdVersion }: ApplierOptions) {
    this.#checks = txnChecksOf(etcdVersion);
    this.revision = info.revision;
    this.compactRevision = info.compactRevision;
    this.alarms = new Alarms(info.alarms);
    this.#leases = new Set(leases);
    this.#keyspace = keyspace;
    this.#auth = auth;
    this.#rules = new AuthRules(auth, this.#reasons);
    this.#onRow = onRow;
  }

  /** Switches to the behaviour of another etcd version for the following requests, because a log may span an upgrade. */
  useVersion(etcdVersion: string): void {
    this.#checks = txnChecksOf(etcdVersion);
  }

  apply(request: RaftRequest): void {
    const { caller } = request;
    // The caller has seen a change of users that this replay has not.
    if (caller.authRevision > this.#auth.revision) addDoubts(this.doubts, { unknownUsers: 1 });
    // Alarms are applied without any checks.
    if (request.kind === 'alarm') return this.alarms.apply(request, this.#checks.certain.despiteAlarms);
    const effectsBefore = this.#effects;
    this.#rules.isWaived = this.alarms.skipsPermissions && !this.#checks.certain.rightsInAlarm;
    this.#reasons.clear();
    if (this.alarms.skipsAnAlarm) this.#reasons.add('duringAlarm');
    this.#carryOut(request);
    if (this.#effects === effectsBefore) return;
    for (const reason of this.#reasons) addDoubts(this.doubts, { [reason]: 1 });
  }

  /** A counter that increases with every request that changes keys, leases or users. */
  get #effects(): number {
    return this.revision + this.leaseRecords.length + this.authChanges;
  }

  /** Applies a request unless etcd would refuse it. The `#may` methods check permissions, and the `#can` methods check the state. */
  #carryOut(request: Exclude<RaftRequest, { kind: 'alarm' }>): void {
    const { caller } = request;
    if (request.kind === 'auth') {
      if (this.#rules.mayAdminister(caller) && this.#auth.apply(request, this.#reasons)) this.authChanges++;
      return;
    }
    if (this.alarms.enforces(CORRUPT)) return;
    switch (request.kind) {
      case 'put':
        if (this.alarms.enforces(NO_SPACE) || !this.#mayPut(caller, request)) return;
        if (this.#canPut(request)) this.#put(request);
        break;
      case 'delete':
        if (!this.#mayDelete(caller, request)) return;
        this.#delete(request);
        break;
      case 'txn':
        this.#txn(caller, request);
        break;
      case 'compact':
        if (request.revision <= this.revision) {
          this.compactRevision = Math.max(this.compactRevision, request.revision);
        }
        return;
      case 'grant':
        if (this.alarms.enforces(NO_SPACE) || request.lease === 0n || this.#leases.has(request.lease)) return;
        if (request.ttlSeconds > TTL_SECONDS.max) return;
        this.#leases.add(request.lease);
        this.#recordLease(request.lease, Math.max(request.ttlSeconds, TTL_SECONDS.min));
        return;
      case 'revoke':
        if (this.#leases.has(request.lease) && this.#mayUseLease(caller, request.lease)) this.#revoke(request.lease);
        break;
      case 'none':
        return;
    }
    this.#endRevision();
  }

  #txn(caller: Caller, txn: TxnOp): void {
    const { certain, possible } = this.#checks;
    const chosen = this.#acceptedOps(caller, txn);
    if (chosen === undefined) {
      // Older releases check reads only on the member that the client called. If the writes would pass without them, this is uncertain.
      const chosenWithoutReads = certain.reads ? undefined : this.#acceptedOps(caller, withoutReads(txn));
      if (chosenWithoutReads?.some(isWrite) === true) addDoubts(this.doubts, { failedRead: 1 });
      return;
    }
    // A later patch release would have refused the transaction.
    if (this.#refuses(caller, txn, possible)) this.#reasons.add('patchRelease');
    for (const op of chosen) {
      if (op.kind === 'put') this.#put(op);
      else if (op.kind === 'delete') this.#delete(op);
    }
  }

  /** Returns the operations to carry out, or undefined if etcd refuses. All comparisons and checks use the state before the transaction. */
  #acceptedOps(caller: Caller, txn: TxnOp): Exclude<RequestOp, TxnOp>[] | undefined {
    if (this.#refuses(caller, txn, this.#checks.certain)) return undefined;
    const chosen = this.#choose(txn);
    return chosen.every((op) => this.#canDo(op)) ? chosen : undefined;
  }

  #refuses(caller: Caller, txn: TxnOp, checks: TxnChecks): boolean {
    return (this.alarms.enforces(NO_SPACE) && putsAny(txn, checks)) || !this.#mayTxn(caller, txn, checks);
  }

  /** Returns the operations that the comparisons select, with nested transactions replaced by their selected operations. */
  #choose({ compares, success, failure }: TxnOp): Exclude<RequestOp, TxnOp>[] {
    const ops = compares.every((compare) => this.#isCompareTrue(compare)) ? success : failure;
    return ops.flatMap((op) => (op.kind === 'txn' ? this.#choose(op) : [op]));
  }

  #isCompareTrue(compare: Compare): boolean {
    const keys = this.#keyspace.inSpan(spanOf(compare.key, compare.rangeEnd));
    // Compare targets: 0 version, 1 create revision, 2 mod revision, 3 value, 4 lease. A missing key fails every value comparison.
    // For the other targets, it counts as 0.
    if (keys.length === 0) return compare.target !== 3 && holds(compare, Number(-compare.number));
    return keys.every((key) => {
      const state = this.#keyspace.get(key)!;
      if (compare.target === 3) return holds(compare, Buffer.compare(this.#keyspace.valueOf(state), compare.value));
      const { version, createRevision, modRevision, lease } = state;
      const actual = [BigInt(version), BigInt(createRevision), BigInt(modRevision), 0n, lease][compare.target] ?? 0n;
      return holds(compare, Number(actual - compare.number));
    });
  }

  #canDo(op: Exclude<RequestOp, TxnOp>): boolean {
    if (op.kind === 'put') return this.#canPut(op);
    return op.kind === 'delete' || this.#canRange(op);
  }

  #canRange({ revision }: RangeOp): boolean {
    // The revision 0 means the current one.
    return revision === 0 || (revision <= this.revision && revision >= this.compactRevision);
  }

  #canPut({ key, lease, ignoreValue, ignoreLease }: PutOp): boolean {
    if ((ignoreValue || ignoreLease) && this.#keyspace.get(key) === undefined) return false;
    return lease === 0n || this.#leases.has(lease);
  }

  #put(op: PutOp): void {
    const before = this.#keyspace.get(op.key);
    const main = this.revision + 1;
    const state = {
      createRevision: before?.createRevision ?? main,
      modRevision: main,
      version: (before?.version ?? 0) + 1,
      lease: op.ignoreLease ? (before?.lease ?? 0n) : op.lease,
      value: op.ignoreValue && before !== undefined ? this.#keyspace.valueOf(before) : op.value,
      sub: this.#rowsInRevision,
    };
    this.#keyspace.put(op.key, state);
    this.#onRow({ ...state, key: Buffer.from(op.key, 'latin1') }, this.#rowsInRevision++, false);
  }

  #delete({ key, rangeEnd }: Pick<DeleteOp, 'key' | 'rangeEnd'>): void {
    for (const found of this.#keyspace.inSpan(spanOf(key, rangeEnd))) this.#deleteKey(found);
  }

  #deleteKey(key: string): void {
    this.#keyspace.delete(key);
    const row = { createRevision: 0, modRevision: this.revision + 1, version: 0, lease: 0n, value: EMPTY_VALUE };
    this.#onRow({ ...row, key: Buffer.from(key, 'latin1') }, this.#rowsInRevision++, true);
  }

  #revoke(lease: bigint): void {
    for (const key of this.#keyspace.keysOfLease(lease)) this.#deleteKey(key);
    this.#leases.delete(lease);
    this.#recordLease(lease, 0);
  }

  #endRevision(): void {
    if (this.#rowsInRevision > 0) this.revision++;
    this.#rowsInRevision = 0;
  }

  /** Records the grant of a lease, or its revocation if the TTL is 0. */
  #recordLease(id: bigint, grantedTtlSeconds: number): void {
    // If revoking the lease deleted keys, the lease record gets the revision of those deletions. That revision is still being written, so
    // `this.revision` does not include it yet.
    const askedAtRevision = this.revision + (this.#rowsInRevision > 0 ? 1 : 0);
    this.leaseRecords.push({
      id,
      grantedTtlSeconds,
      askedAtRevision,
      source: grantedTtlSeconds === 0 ? 'gone' : 'file',
    });
  }

  #mayPut(caller: Caller, { key, lease, prevKv }: PutOp): boolean {
    const rules = this.#rules;
    if (!rules.allows(caller, 'write', key) || !this.#mayUseLease(caller, lease)) return false;
    return !prevKv || rules.allows(caller, 'read', key);
  }

  #mayDelete(caller: Caller, { key, rangeEnd, prevKv }: DeleteOp): boolean {
    const rules = this.#rules;
    return rules.allows(caller, 'write', key, rangeEnd) && (!prevKv || rules.allows(caller, 'read', key, rangeEnd));
  }

  /** Checks the permissions for a transaction. The caller needs permissions for both branches, whichever branch is taken. */
  #mayTxn(caller: Caller, { compares, success, failure }: TxnOp, checks: TxnChecks): boolean {
    return (
      compares.every(({ key, rangeEnd }) => this.#rules.allows(caller, 'read', key, rangeEnd)) &&
      [...success, ...failure].every((op) => {
        if (op.kind === 'put') {
          return checks.putRights ? this.#mayPut(caller, op) : this.#rules.allows(caller, 'write', op.key);
        }
        if (op.kind === 'delete') return this.#mayDelete(caller, op);
        if (op.kind === 'txn') return !checks.nestedRights || this.#mayTxn(caller, op, checks);
        return this.#rules.allows(caller, 'read', op.key, op.rangeEnd);
      })
    );
  }

  /** A caller may use a lease only with write permission for all of its keys. */
  #mayUseLease(caller: Caller, lease: bigint): boolean {
    if (lease === 0n || this.#rules.isRoot(caller)) return true;
    return this.#keyspace.keysOfLease(lease).every((key) => this.#rules.allows(caller, 'write', key));
  }
}

function isWrite({ kind }: RequestOp): boolean {
  return kind !== 'range';
}

function withoutReads(txn: TxnOp): TxnOp {
  return { ...txn, success: txn.success.filter(isWrite), failure: txn.failure.filter(isWrite) };
}

function putsAny({ success, failure }: TxnOp, checks: TxnChecks): boolean {
  return [...success, ...failure].some(
    (op) => op.kind === 'put' || (op.kind === 'txn' && checks.nestedPuts && putsAny(op, checks)),
  );
}

/** Returns whether `difference` satisfies the operator of a comparison. Source: etcdserverpb.Compare.CompareResult. */
function holds({ result }: Compare, difference: number): boolean {
  return [difference === 0, difference > 0, difference < 0, difference !== 0][result] ?? true;
}
