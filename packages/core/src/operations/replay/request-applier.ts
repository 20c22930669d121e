import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { StoreInfo } from '../../formats/mvcc/store-info.ts';
import { AuthRules } from './auth-rules.ts';
import type { AuthStore } from './auth-store.ts';
import { spanOf } from './key-span.ts';
import type { Keyspace } from './keyspace.ts';
import type { Caller, Compare, DeleteOp, PutOp, RaftRequest, RangeOp, RequestOp, TxnOp } from './raft-request.ts';
import { txnChecksOf, type TxnChecks } from './txn-checks.ts';

/** Receives the rows that etcd would write, in order. A tombstone has only a key. */
export type RowSink = (row: KeyValue, sub: number, isTombstone: boolean) => void;

const NOTHING = new Uint8Array(0);
/** Values of etcdserverpb.AlarmRequest.action. */
const ACTIVATE = 1;
const DEACTIVATE = 2;
const NO_SPACE = 1;
const CORRUPT = 2;

export interface ApplierOptions {
  info: StoreInfo;
  keyspace: Keyspace;
  /** It is changed by the requests. */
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
  /** Granted and revoked leases: watches do not report them. */
  readonly leaseRecords: LeaseRecord[] = [];
  /** Number of changes of users, roles or permissions. */
  authChanges = 0;
  /** Transactions that were applied although a later patch release of this etcd refuses them. */
  doubtfulTxns = 0;
  compactRevision: Revision;
  /** Number of rows in the revision being written. */
  #changes = 0;
  readonly #alarms: Set<string>;
  readonly #leases: Set<bigint>;
  readonly #keyspace: Keyspace;
  readonly #auth: AuthStore;
  readonly #rules: AuthRules;
  readonly #onRow: RowSink;
  readonly #checks: ReturnType<typeof txnChecksOf>;

  constructor({ info, keyspace, auth, leases, onRow, etcdVersion }: ApplierOptions) {
    this.#checks = txnChecksOf(etcdVersion);
    this.revision = info.revision;
    this.compactRevision = info.compactRevision;
    this.#alarms = new Set(
      info.alarms.map(({ memberId, alarm }) => `${memberId} ${alarm === 'CORRUPT' ? CORRUPT : NO_SPACE}`),
    );
    this.#leases = new Set(leases);
    this.#keyspace = keyspace;
    this.#auth = auth;
    this.#rules = new AuthRules(auth);
    this.#onRow = onRow;
  }

  /** The active alarms, with the numbers of etcdserverpb.AlarmType. */
  get alarms(): { memberId: bigint; alarm: number }[] {
    return [...this.#alarms].map((active) => {
      const [memberId, alarm] = active.split(' ');
      return { memberId: BigInt(memberId!), alarm: Number(alarm) };
    });
  }

  apply(request: RaftRequest): void {
    const { caller } = request;
    if (request.kind === 'alarm') return this.#setAlarm(request);
    if (request.kind === 'auth') {
      if (this.#rules.isRoot(caller) && this.#auth.apply(request.field, request.body)) this.authChanges++;
      return;
    }
    if (this.#hasAlarm(CORRUPT)) return;
    switch (request.kind) {
      case 'put':
        if (this.#hasAlarm(NO_SPACE) || !this.#mayPut(caller, request)) return;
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
        if (this.#hasAlarm(NO_SPACE) || request.lease === 0n || this.#leases.has(request.lease)) return;
        this.#leases.add(request.lease);
        this.#record(request.lease, request.ttlSeconds);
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
    // After a restart etcd drops read-only operations: removeNeedlessRangeReqs.
    const isWrite = ({ kind }: RequestOp): boolean => kind !== 'range';
    const request = { ...txn, success: txn.success.filter(isWrite), failure: txn.failure.filter(isWrite) };
    // In doubt it is applied, because its client may have received an acknowledgement.
    if (this.#refuses(caller, request, this.#checks.certain)) return;
    const isInDoubt = this.#refuses(caller, request, this.#checks.possible);
    // All comparisons and checks use the state before the transaction.
    const chosen = this.#choose(request);
    if (!chosen.every((op) => this.#canDo(op))) return;
    for (const op of chosen) {
      if (op.kind === 'put') this.#put(op);
      else if (op.kind === 'delete') this.#delete(op);
    }
    if (isInDoubt && this.#changes > 0) this.doubtfulTxns++;
  }

  #refuses(caller: Caller, txn: TxnOp, checks: TxnChecks): boolean {
    return (this.#hasAlarm(NO_SPACE) && putsAny(txn, checks)) || !this.#mayTxn(caller, txn, checks);
  }

  /** Returns the operations that the comparisons select, with nested transactions replaced by their selected operations. */
  #choose({ compares, success, failure }: TxnOp): Exclude<RequestOp, TxnOp>[] {
    const ops = compares.every((compare) => this.#holds(compare)) ? success : failure;
    return ops.flatMap((op) => (op.kind === 'txn' ? this.#choose(op) : [op]));
  }

  #holds(compare: Compare): boolean {
    const keys = this.#keyspace.inSpan(spanOf(compare.key, compare.rangeEnd));
    if (keys.length === 0) return compare.target !== 3 && fits(compare, Number(-compare.number));
    return keys.every((key) => {
      const state = this.#keyspace.get(key)!;
      if (compare.target === 3) return fits(compare, Buffer.compare(this.#keyspace.valueOf(state), compare.value));
      const { version, createRevision, modRevision, lease } = state;
      const found = [BigInt(version), BigInt(createRevision), BigInt(modRevision), 0n, lease][compare.target] ?? 0n;
      return fits(compare, Number(found - compare.number));
    });
  }

  #canDo(op: Exclude<RequestOp, TxnOp>): boolean {
    if (op.kind === 'put') return this.#canPut(op);
    return op.kind === 'delete' || this.#canRange(op);
  }

  #canRange({ revision }: RangeOp): boolean {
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
      sub: this.#changes,
    };
    this.#keyspace.put(op.key, state);
    this.#onRow({ ...state, key: Buffer.from(op.key, 'latin1') }, this.#changes++, false);
  }

  #delete({ key, rangeEnd }: Pick<DeleteOp, 'key' | 'rangeEnd'>): void {
    for (const found of this.#keyspace.inSpan(spanOf(key, rangeEnd))) this.#deleteKey(found);
  }

  #deleteKey(key: string): void {
    this.#keyspace.delete(key);
    const row = { createRevision: 0, modRevision: this.revision + 1, version: 0, lease: 0n, value: NOTHING };
    this.#onRow({ ...row, key: Buffer.from(key, 'latin1') }, this.#changes++, true);
  }

  #revoke(lease: bigint): void {
    for (const key of this.#keyspace.keysOfLease(lease)) this.#deleteKey(key);
    this.#leases.delete(lease);
    this.#record(lease, 0);
  }

  #endRevision(): void {
    if (this.#changes > 0) this.revision++;
    this.#changes = 0;
  }

  #record(id: bigint, grantedTtlSeconds: number): void {
    // Revoking a lease deleted its keys in the revision being written.
    const askedAtRevision = this.revision + (this.#changes > 0 ? 1 : 0);
    this.leaseRecords.push({
      id,
      grantedTtlSeconds,
      askedAtRevision,
      source: grantedTtlSeconds === 0 ? 'gone' : 'file',
    });
  }

  #setAlarm({ action, memberId, alarm }: Extract<RaftRequest, { kind: 'alarm' }>): void {
    if (action === ACTIVATE) this.#alarms.add(`${memberId} ${alarm}`);
    if (action === DEACTIVATE) this.#alarms.delete(`${memberId} ${alarm}`);
  }

  #hasAlarm(alarm: number): boolean {
    for (const active of this.#alarms) if (active.endsWith(` ${alarm}`)) return true;
    return false;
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

  /** The caller needs permissions for both branches, whichever is taken. */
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

function putsAny({ success, failure }: TxnOp, checks: TxnChecks): boolean {
  return [...success, ...failure].some(
    (op) => op.kind === 'put' || (op.kind === 'txn' && checks.nestedPuts && putsAny(op, checks)),
  );
}

/** Source: etcdserverpb.Compare.CompareResult. */
function fits({ result }: Compare, difference: number): boolean {
  return [difference === 0, difference > 0, difference < 0, difference !== 0][result] ?? true;
}
