import type { Permission } from '../../formats/datadir/auth-buckets.ts';
import type { AuthStore } from './auth-store.ts';
import type { Reasons } from './doubts.ts';
import { covers, mergeSpans, spanOf, type KeySpan } from '../../formats/mvcc/key-span.ts';
import type { Caller } from './raft-request.ts';

type Right = 'read' | 'write';

/** The values of authpb.Permission.Type that grant read or write permission. */
const PERMISSION_TYPES: Readonly<Record<Right, readonly number[]>> = { read: [0, 2], write: [1, 2] };

/** Checks permissions as etcd does. Source: etcd server/auth/store.go (isOpPermitted, IsAdminPermitted) and range_perm_cache.go. */
export class AuthRules {
  /** True while etcd may have skipped its permission checks, as old releases do while an alarm is active. Every request is then allowed. */
  isWaived = false;
  readonly #store: AuthStore;
  /** Collects the reasons why etcd may have treated the current request differently. Any reason makes the request uncertain. */
  readonly #reasons: Reasons;
  /** Caches the key ranges that each user may read or write, as of `#cachedRevision`. */
  readonly #spans = new Map<string, KeySpan[]>();
  #cachedRevision = 0;

  constructor(store: AuthStore, reasons: Reasons = new Set()) {
    this.#store = store;
    this.#reasons = reasons;
  }

  isRoot({ user }: Caller): boolean {
    return !this.#store.isEnabled || this.#store.hasRootRole(user);
  }

  mayAdminister(caller: Caller): boolean {
    return this.isRoot(caller) || this.#allowIfWaived();
  }

  allows(caller: Caller, right: Right, key: string, rangeEnd = ''): boolean {
    // If a requested key range ends before it begins, etcd's permission check can match only permissions that cover the range's start key.
    const isSingleOrReversed = rangeEnd !== '\0' && rangeEnd <= key;
    if (!this.#permits(caller, right, spanOf(key, isSingleOrReversed ? '' : rangeEnd))) return this.#allowIfWaived();
    // Mark the outcome as uncertain. Whether etcd accepts a range that ends before it begins depends on the shape of the interval tree in
    // which etcd keeps permissions. The replay does not model that tree.
    if (isSingleOrReversed && rangeEnd !== '' && !this.isRoot(caller)) this.#reasons.add('reversedRange');
    return true;
  }

  /** Decides on a request that the permissions deny. It is allowed only while the checks are waived, and then counts as uncertain. */
  #allowIfWaived(): boolean {
    if (this.isWaived) this.#reasons.add('duringAlarm');
    return this.isWaived;
  }

  #permits(caller: Caller, right: Right, span: KeySpan): boolean {
    if (!this.#store.isEnabled) return true;
    // etcd refuses a request whose auth token was issued before the last change to users or roles.
    if (caller.authRevision === 0 || caller.authRevision < this.#store.revision) return false;
    return this.isRoot(caller) || covers(this.#permittedSpans(caller.user, right), span);
  }

  #permittedSpans(user: string, right: Right): KeySpan[] {
    if (this.#cachedRevision !== this.#store.revision) this.#spans.clear();
    this.#cachedRevision = this.#store.revision;
    const grantsRight = ({ type }: Permission): boolean => PERMISSION_TYPES[right].includes(type);
    const spans =
      this.#spans.get(`${right} ${user}`) ??
      mergeSpans(
        this.#store
          .permissions(user)
          .flatMap((permission) => (grantsRight(permission) ? [spanOf(permission.key, permission.rangeEnd)] : [])),
      );
    this.#spans.set(`${right} ${user}`, spans);
    return spans;
  }
}
