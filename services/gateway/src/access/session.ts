import type { Right, Role } from '@etcd-ops/http-api';

/** The sender of a request, and the sender's permissions. */
export interface Session {
  /** The user name for the audit log. It is undefined if the sender signed in with a one-time link. */
  user: string | undefined;
  /** Returns whether the sender has a permission on the cluster. Without `cluster`, a permission on at least one cluster is enough. */
  can(right: Right, cluster?: string): boolean;
  /**
   * Returns the sender's highest role on the cluster. Without `cluster`, it returns the highest role that the sender has on at least one
   * cluster.
   */
  roleFor(cluster?: string): Role | undefined;
  /** Aborts when the session ends, because it expired, its user signed out, or the user's permissions changed. */
  ended: AbortSignal;
  endsAtMs?: number;
  idleMs?: number;
  rolesDigest?: string;
}

/** No cluster has an empty name, so this one has no labels. Only a role for all clusters applies to it. */
export const ANY_CLUSTER = '';

/** The `Session` value of a request whose sender is not signed in. */
export const ANONYMOUS: Session = {
  user: undefined,
  can: () => false,
  roleFor: () => undefined,
  ended: new AbortController().signal,
};
