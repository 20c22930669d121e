/** A revision of the source. If no timeline is given, the newest timeline that has this revision is used. */
export interface NamedRevision {
  revision: number;
  timeline?: number | undefined;
}

/** The requests that an operator can send to a mirror. */
export type MirrorOrder =
  | { kind: 'pause' }
  /** Resumes mirroring. With `replace`, a promoted target is mirrored again, and what its clients wrote since the promotion is lost. */
  | { kind: 'resume'; replace?: boolean | undefined }
  /** Compares all mirrored keys, and rewrites those that differ. */
  | { kind: 'repair' }
  | { kind: 'skip'; revisions: NamedRevision[] }
  /** Skips the deletions below `prefix`, which is a key prefix in the source, in the format of `keyText`. */
  | { kind: 'skip-deletions'; prefix: string }
  /** Stops the mirror at a revision, a time, a pin, or the newest revision, so that clients can use the target. */
  | { kind: 'promote'; at?: NamedRevision | undefined; timeMs?: number | undefined; pin?: string | undefined };
