import { Warning } from '../base/warnings.ts';
import type { FullManifest } from './full-manifest.ts';
import type { FullEntry, Inventory } from './inventory.ts';
import type { WriterRecord } from './writers/writer-record.ts';

/**
 * Identifies the state of etcd's users, roles and passwords, which only full snapshots contain. Both fields must be compared, because `auth
 * enable` does not increase the auth revision (etcd server/auth/store.go, AuthEnable). An absent field is unknown.
 */
export interface AuthState {
  authRevision?: number | undefined;
  authEnabled?: boolean | undefined;
}

/** The users and roles of a restored cluster. */
export interface RestoredUsers {
  /** When the cluster had these users and roles, if that is known. */
  asOf?: string;
  /** Whether authentication was enabled, if the manifest records it. */
  authEnabled?: boolean;
}

/** Returns whether two auth states are known to differ. */
export function authDiffers(left: AuthState, right: AuthState): boolean {
  return (['authRevision', 'authEnabled'] as const).some(
    (field) => left[field] !== undefined && right[field] !== undefined && left[field] !== right[field],
  );
}

/**
 * Returns the time from which a full snapshot's etcd users and roles date, and whether auth was enabled. Normally that time is when the
 * snapshot was created. There are two exceptions. A snapshot that was built from older backups (`compact`) has the users of those backups.
 * A snapshot file (`file`) may have been copied long after it was taken.
 */
export function usersOf({ cause, createdAt, authSeenAt, authEnabled }: FullManifest): RestoredUsers {
  const asOf = cause === 'compact' || cause === 'file' ? authSeenAt : createdAt;
  return { ...(asOf === undefined ? {} : { asOf }), ...(authEnabled === undefined ? {} : { authEnabled }) };
}

/** Warns if a later snapshot of the timeline, or a writer record, shows that etcd's users changed after this full snapshot. */
export function laterAuthChange(full: FullEntry, inventory: Inventory, writers: readonly WriterRecord[]): Warning[] {
  const { timeline, manifest } = full;
  const fulls = inventory.timelines.find((one) => one.timeline === timeline)?.fulls ?? [];
  const changes = [
    ...fulls.map((other) => ({ ...other.manifest, since: usersOf(other.manifest).asOf ?? '' })),
    ...writers.flatMap((writer) => (writer.timeline === timeline ? (writer.auth ?? []) : [])),
  ]
    // The times are ISO strings, so they can be compared as text. An unknown time is '', which is before every other.
    .filter((seen) => seen.since > (usersOf(manifest).asOf ?? manifest.seenAt ?? '') && authDiffers(manifest, seen))
    .toSorted((left, right) => left.since.localeCompare(right.since));
  // Authentication that was turned on later has its own warning. Otherwise, report the first change.
  const enabled = manifest.authEnabled === false ? changes.find(({ authEnabled }) => authEnabled === true) : undefined;
  if (enabled !== undefined) return [new Warning('authEnabledLater', { time: enabled.since })];
  return changes.slice(0, 1).map(({ since }) => new Warning('usersChangedLater', { time: since }));
}
