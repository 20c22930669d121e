import type { StoredAlarm } from '../../formats/mvcc/store-info.ts';
import type { RaftRequest } from './raft-request.ts';

/** Values of etcdserverpb.AlarmType. */
export const NO_SPACE = 1;
export const CORRUPT = 2;
const NONE = 0;
/** Values of etcdserverpb.AlarmRequest.action. */
const ACTIVATE = 1;
const DEACTIVATE = 2;

/**
 * Tracks etcd's alarms while a raft log is replayed, and which of them etcd enforces.
 *
 * Before 3.6, etcd replaces the component that applies requests when an alarm type is first raised. From then on, etcd enforces only that
 * alarm type. Releases before 3.5.36 also stop checking permissions. When the last alarm of one type is cleared, etcd stops enforcing
 * alarms of all types. Restarting etcd turns all checks back on, but the raft log does not show restarts. Source: applierV3backend.Alarm in
 * etcdserver/apply.go of release-3.5.
 */
export class Alarms {
  active: { memberId: bigint; alarm: number }[];
  /** The single alarm type that etcd enforces. It is NONE if etcd enforces no type, and undefined if it enforces all types. */
  #onlyEnforced: number | undefined;

  constructor(stored: readonly StoredAlarm[]) {
    this.active = stored.map(({ memberId, alarm }) => ({ memberId, alarm: alarm === 'CORRUPT' ? CORRUPT : NO_SPACE }));
  }

  /** Whether an old etcd may have stopped checking permissions, because it enforces only one alarm type. */
  get skipsPermissions(): boolean {
    return (this.#onlyEnforced ?? NONE) !== NONE;
  }

  get skipsAnAlarm(): boolean {
    return this.active.some(({ alarm }) => !this.enforces(alarm));
  }

  enforces(type: number): boolean {
    return this.#has(type) && (this.#onlyEnforced ?? type) === type;
  }

  /** Applies an alarm request. `keepsChecks` is true for etcd 3.6 and later, where an alarm does not disable the other checks. */
  apply({ action, memberId, alarm }: Extract<RaftRequest, { kind: 'alarm' }>, keepsChecks: boolean): void {
    if (alarm === NONE || (action !== ACTIVATE && action !== DEACTIVATE)) return;
    const wasActive = this.#has(alarm);
    this.active = this.active.filter((one) => one.memberId !== memberId || one.alarm !== alarm);
    if (action === ACTIVATE) this.active.push({ memberId, alarm });
    if (keepsChecks) this.#onlyEnforced = undefined;
    // The first alarm of a type makes it the only enforced one. Clearing the last one leaves none enforced.
    else if (wasActive !== this.#has(alarm)) this.#onlyEnforced = wasActive ? NONE : alarm;
  }

  #has(type: number): boolean {
    return this.active.some(({ alarm }) => alarm === type);
  }
}
