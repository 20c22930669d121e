import { EtcdOpsError, type Inventory, type RestoreTarget } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  MIRRORS_PREFIX,
  MirrorTarget,
  type Checkpoint,
  type ReadableState,
  type StoredRequests,
} from '@etcd-ops/etcd-client/mirror-records';
import type { LocalizedText } from '@etcd-ops/texts';
import type { ResolvedMoment } from '../moment/resolve-moment.ts';

/**
 * The maximum number of attempts to write a request to a mirror. Write conflicts are rare: the mirror only reads requests, so a conflict
 * needs a second user who writes at the same time.
 */
const REQUEST_TRIES_MAX = 5;
const TARGET_DEADLINE_MS = 10_000;

/** The newest revision of the source, and its timeline. */
export interface SourceHead {
  timeline: number;
  revision: number;
}

export interface MirrorBackups {
  inventory(): Promise<Inventory>;
  /** Resolves a restore target with `resolveMoment`, after it has flushed the backlog and listed the repository again. */
  resolve(target: RestoreTarget): Promise<ResolvedMoment>;
}

/** The ways in which the caller can access the source of a mirror. */
export interface MirrorSource {
  /** The source's backups. It is undefined for a mirror that reads directly from the running cluster. */
  backups: MirrorBackups | undefined;
  /** Reads the newest revision from the running cluster or its event stream. Returns undefined if there is no response. */
  liveHead(known: Checkpoint): Promise<SourceHead | undefined>;
  /**
   * Opens the source's keys at the mirror's checkpoint. The caller must close the result.
   * @returns undefined if the running cluster has compacted that revision.
   * @throws EtcdOpsError REVISION_NOT_RESTORABLE if that revision is missing from the backups.
   */
  open(checkpoint: Checkpoint): Promise<(Pick<ReadableState, 'range'> & AsyncDisposable) | undefined>;
  /** Carries out the pending requests in this process. It is used when no mirror process is running. */
  catchUp?: ((checkpoint: Checkpoint) => Promise<void>) | undefined;
}

/**
 * The context of the `etcd-ops mirror` subcommands. A mirror continuously copies a source etcd into a target etcd. It keeps two records in
 * the target: its checkpoint, and the operator's requests, such as pause or promote. The subcommands control a mirror by writing
 * such requests, so they never contact its process.
 */
export interface MirrorContext {
  name: string;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  /** The endpoints of the target cluster. */
  endpoints: readonly string[];
  source: MirrorSource;
  /** How long to wait for a revision to appear in the backups, and for the mirror to reach it. */
  waitMs: number;
  signal: AbortSignal;
  onProgress?: ((note: LocalizedText) => void) | undefined;
}

export interface LoadedMirror extends MirrorContext {
  target: MirrorTarget;
  /** The mirror's state was read at this revision of the target. */
  targetRevision: number;
}

/** Returns the names of the mirrors that have written to a target cluster. */
export async function listMirrors(keys: EtcdKeys): Promise<string[]> {
  const names: string[] = [];
  for await (const page of keys.scan(Buffer.from(MIRRORS_PREFIX), { keysOnly: true })) {
    for (const { key } of page) {
      const [, name] = /^(.+)\/checkpoint$/s.exec(key.toString('utf8', MIRRORS_PREFIX.length)) ?? [];
      if (name !== undefined) names.push(name);
    }
  }
  return names;
}

export async function loadMirror(context: MirrorContext): Promise<LoadedMirror> {
  const { keys, name, signal } = context;
  const target = new MirrorTarget(keys, { name, signal, deadlineMs: TARGET_DEADLINE_MS });
  return { ...context, target, targetRevision: await target.load() };
}

/** Loads a mirror that must already have a checkpoint. Throws USAGE if the target has no such mirror. */
export async function loadBegunMirror(context: MirrorContext): Promise<LoadedMirror> {
  const mirror = await loadMirror(context);
  if (mirror.target.checkpoint !== undefined) return mirror;
  throw new EtcdOpsError('USAGE', {
    message: `The target cluster has no mirror named ${context.name}`,
    facts: { ofMirror: 'unknown', name: context.name },
    remedy:
      'Check --to-endpoints, and --cluster-name or --mirror-name. To start a mirror, run `etcd-ops mirror` without a subcommand.',
  });
}

/** Updates the requests that a mirror reads from its target, and retries after a conflict. */
export async function changeRequests(
  target: MirrorTarget,
  change: (requests: StoredRequests) => StoredRequests,
): Promise<void> {
  for (let attempt = 1; attempt <= REQUEST_TRIES_MAX; attempt++) {
    if ((await target.writeRequests(change(target.requests))) === 'done') return;
    await target.load();
  }
  throw new EtcdOpsError('ETCD_FAILED', {
    message:
      'The request was not saved, because another client keeps changing the pending requests for this mirror at the same time',
  });
}

/** Returns the newest revision of the source, from the running cluster if possible, and otherwise from the backups. */
export async function sourceHead(mirror: LoadedMirror): Promise<SourceHead | undefined> {
  const { checkpoint } = mirror.target;
  const live = checkpoint && (await mirror.source.liveHead(checkpoint));
  if (live !== undefined) return live;
  const newest = (await storedTimelines(mirror))?.at(-1);
  return newest && { timeline: newest.timeline, revision: storedEnd(newest) };
}

export type StoredTimeline = Inventory['timelines'][number];

/** Returns the timelines in the source's backups, or undefined if they cannot be read. They may have been lost with the source. */
export async function storedTimelines({
  source,
  signal,
}: MirrorContext): Promise<readonly StoredTimeline[] | undefined> {
  try {
    return (await source.backups?.inventory())?.timelines;
  } catch (error) {
    if (signal.aborted || !(error instanceof EtcdOpsError)) throw error;
    return undefined;
  }
}

/** Returns the newest revision in the backups of a timeline. */
export function storedEnd({ fulls, deltas }: Pick<StoredTimeline, 'fulls' | 'deltas'>): number {
  const ofDeltas = deltas.reduce((end, { last }) => Math.max(end, last), 0);
  return fulls.reduce((end, { revision }) => Math.max(end, revision), ofDeltas);
}

/** Returns whether a timeline of the source cluster has a backup at or below this revision. A new timeline may reuse revision numbers. */
export function hasBegun({ fulls, deltas }: StoredTimeline, revision: number): boolean {
  return fulls.some((full) => full.revision <= revision) || deltas.some(({ first }) => first <= revision);
}
