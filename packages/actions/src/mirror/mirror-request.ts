/** A revision of the source. Without a timeline, it is the newest one that has this revision. */
export interface NamedRevision {
  revision: number;
  timeline?: number | undefined;
}

/** What an operator can order a mirror to do. */
export type MirrorOrder =
  | { kind: 'pause' }
  /** `replace` also takes back a promoted target: what its clients wrote since is lost. */
  | { kind: 'resume'; replace?: boolean | undefined }
  /** Compare the whole range, and write what differs. */
  | { kind: 'repair' }
  | { kind: 'skip'; revisions: NamedRevision[] }
  /** `prefix` is one of the source, as `keyText` prints keys. */
  | { kind: 'skip-deletions'; prefix: string }
  /** Ends at a revision, at a time, at a pin, or at the newest revision. */
  | { kind: 'promote'; at?: NamedRevision | undefined; timeMs?: number | undefined; pin?: string | undefined };
