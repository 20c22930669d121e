/**
 * A revision of the source. Revision numbers can repeat in different timelines. The default is the newest timeline that has the revision.
 */
export interface NamedRevision {
  revision: number;
  timeline?: number | undefined;
}

/** The requests that an operator can send to a mirror. */
export type MirrorRequest =
  | { kind: 'pause' }
  /**
   * Resumes mirroring. With `replace`, this also works after a promotion, which handed the target cluster over to clients. Everything that
   * those clients have written since the promotion is lost.
   */
  | { kind: 'resume'; replace?: boolean | undefined }
  /** Compares all mirrored keys, and rewrites those that differ. Only with `replace` does it also apply the skipped changes. */
  | { kind: 'repair'; replace?: boolean | undefined }
  | { kind: 'skip'; revisions: NamedRevision[] }
  /** Skips the deletions below `prefix`, which is a key prefix in the source, in the format of `keyText`. */
  | { kind: 'skip-deletions'; prefix: string }
  /** Stops the mirror, so that clients can use the target. It stops at the newest revision, or at a given revision, time or pin. */
  | { kind: 'promote'; at?: NamedRevision | undefined; timeMs?: number | undefined; pin?: string | undefined };
