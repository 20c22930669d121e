import type { Right, Role } from '@etcd-ops/http-api';

/** Who sends a request, and what they may do. */
export interface Session {
  /** Name for the audit; the loopback link has none. */
  user: string | undefined;
  /** Without a cluster: whether any cluster grants the right. */
  can(right: Right, cluster?: string): boolean;
  /** The highest role for the cluster, or for any. */
  roleFor(cluster?: string): Role | undefined;
  /** Aborts when the session ends: it expired, its user signed out, or the user's rights changed. */
  ended: AbortSignal;
  endsAtMs?: number;
}

/** A request without a session. */
export const ANONYMOUS: Session = {
  user: undefined,
  can: () => false,
  roleFor: () => undefined,
  ended: new AbortController().signal,
};
