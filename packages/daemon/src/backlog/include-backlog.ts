/**
 * Adds the backlog in a state directory to the backups from which a restore is planned.
 *
 * The files of the event stream are only read, and the deltas stay in memory. A restore therefore needs no nats-server, no lock, no key and
 * no write access, and it does not disturb a daemon that starts at the same time. That daemon uploads the same changes later.
 */
import type { ListedBackups, LocalBacklog } from '@etcd-ops/actions/moment';
import { privateStorePath, readStreamFiles, type ClusterSpec, type EventRead } from '@etcd-ops/bus';
import {
  digestFits,
  EtcdOpsError,
  isEtcdOpsError,
  isLiveWriter,
  orError,
  overlayView,
  putDelta,
  readInventory,
  readInventoryHead,
  readWriters,
  restorableRanges,
  RevisionDigest,
  STORED_PLAIN,
  Warning,
  type RepositoryHead,
} from '@etcd-ops/core';
import { packingOf } from '@etcd-ops/service-kit';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { cutDeltas, uploaderSettings } from '@etcd-ops/uploader';
import { FenceFiles } from '@etcd-ops/writer';
import { rowsFrom } from './read-backlog.ts';

export interface IncludeOptions {
  stateDir: string;
  spec: ClusterSpec;
  /** The timeline to restore. The default is the newest. */
  timeline?: number | undefined;
  /** Whether the changes must be uploaded, because other hosts will restore the same revision from the store. */
  uploads: boolean;
  signal?: AbortSignal | undefined;
}

/** What the stream's files showed about the revisions after the end of the backups. */
interface Findings {
  /** The newest of these revisions, and when the first of them that is not included was captured. */
  capturedTo?: number;
  missingSinceMs?: number;
  /** Whether the stream has changes of another history than the backups. */
  hasDiverged?: boolean;
  unreadable?: EtcdOpsError;
  isDamaged?: boolean;
}

const MEMORY_BYTES_MAX = 512 * 1024 * 1024;

const OBSTACLES = {
  gap: { en: 'Earlier changes are missing or damaged.', zh: '更早的变更缺失或已损坏。' },
  fenced: { en: 'This host is fenced (blocked from writing backups).', zh: '本主机已被隔离，不得写入备份。' },
  otherWriter: { en: 'Another daemon is writing these backups.', zh: '另一个守护进程正在写入这些备份。' },
  tooLarge: {
    en: 'The changes are too large to be read without the daemon.',
    zh: '这些变更太大，只能由守护进程处理。',
  },
};

/** Returns the backups together with the changes in the state directory that continue them. `local` describes all other changes. */
export async function includeBacklog(backups: ListedBackups, options: IncludeOptions): Promise<ListedBackups> {
  const first = await includeOnce(backups, options);
  if (first.local?.unusable === undefined) return first;
  // A daemon that has just started may have uploaded and deleted the files while they were read.
  const inventory = await readInventory(backups.store, backups.inventory.cluster, { signal: options.signal });
  return await includeOnce({ ...backups, inventory }, options);
}

async function includeOnce(backups: ListedBackups, options: IncludeOptions): Promise<ListedBackups> {
  const { stateDir: path, timeline: wanted = Infinity, signal } = options;
  const timelines = backups.inventory.timelines.filter(({ timeline }) => timeline <= wanted);
  const head = await readInventoryHead(backups.store, { ...backups.inventory, timelines }, { signal });
  if (head === undefined) return backups;
  const findings: Findings = {};
  const { objects, obstacle, includedTo } = await cutBacklog(backups, head, findings, options);
  const store = objects.size === 0 ? backups.store : overlayView(backups.store, objects);
  // The backups are listed again even without new deltas, because a running daemon may have emptied its stream since the first listing.
  const inventory = await readInventory(store, backups.inventory.cluster, { signal });
  const { timeline } = head;
  const end = restorableRanges(inventory).findLast((range) => range.timeline === timeline)?.to ?? 0;
  const { capturedTo = 0, missingSinceMs, hasDiverged, unreadable, isDamaged } = findings;
  const local: LocalBacklog = { warnings: [] };
  if (includedTo > head.revision) {
    local.included = { path, timeline, after: head.revision };
  }
  if (hasDiverged) local.warnings.push(new Warning('backlogDiverged', { path }));
  if (unreadable !== undefined) {
    local.unusable = { path, timeline, why: whatFailed(unreadable) };
  } else if (capturedTo > Math.max(end, head.revision)) {
    local.unusable = { path, timeline, capturedTo, sinceMs: missingSinceMs, why: obstacle ?? OBSTACLES.gap };
  }
  // The warning that an unreachable daemon may have more changes is obsolete once all its files have been read.
  const isAnswered = backups.unstored?.unreachable !== undefined && !isDamaged && unreadable === undefined;
  return { ...backups, store, inventory, local, unstored: isAnswered ? undefined : backups.unstored };
}

/** Turns the changes that continue the backups into deltas, and either uploads or returns them. */
async function cutBacklog(backups: ListedBackups, head: RepositoryHead, findings: Findings, options: IncludeOptions) {
  const { spec, uploads, signal } = options;
  const objects = new Map<string, Buffer>();
  let obstacle = await findObstacle(backups, options);
  const packing = uploads ? await orError(() => packingOf(backups.store, spec, { signal })) : STORED_PLAIN;
  if (isEtcdOpsError(packing)) obstacle ??= whatFailed(packing);
  let [includedTo, bytes] = [head.revision, 0];
  const steps = cutDeltas({
    cluster: spec.name,
    from: { ...head, sequence: 0 },
    events: eventsAfter(head, findings, options),
    deltaObjectBytesMax: uploaderSettings.parse({}).deltaObjectBytesMax,
    ...(!isEtcdOpsError(packing) && { packing }),
    ...(signal && { signal }),
    onUnanchored: ({ observedMs }) => (findings.missingSinceMs ??= observedMs),
  });
  // The stream is read to its end even after an obstacle, to learn which revisions are left out.
  for await (const step of steps) {
    if (step.kind !== 'delta') continue;
    const { key, delta } = step;
    if (!uploads && (bytes += delta.bytes.length) > MEMORY_BYTES_MAX) obstacle ??= OBSTACLES.tooLarge;
    if (uploads && obstacle === undefined && !isEtcdOpsError(packing)) {
      const { recipients } = packing;
      const stored = await orError(() => putDelta(backups.store, key, delta, { recipients, signal, settle: true }));
      if (isEtcdOpsError(stored)) obstacle = whatFailed(stored);
    }
    if (obstacle !== undefined) {
      findings.missingSinceMs = Math.min(findings.missingSinceMs ?? Infinity, delta.facts.firstObservedMs);
      continue;
    }
    if (!uploads) objects.set(key, delta.bytes);
    includedTo = delta.facts.lastRevision;
  }
  signal?.throwIfAborted();
  return { objects, obstacle, includedTo };
}

/** Yields the captured changes from the end of the backups on, unless the stream has another history than the backups. */
async function* eventsAfter(
  head: RepositoryHead,
  findings: Findings,
  { stateDir, spec }: IncludeOptions,
): AsyncGenerator<EventRead> {
  let isOtherHistory = false;
  for await (const found of readStreamFiles(privateStorePath(stateDir))) {
    if (found instanceof EtcdOpsError) {
      // A power cut often leaves half a message at the end. Damage anywhere else shows as a gap before the next change.
      if (found.code === 'DISK_FAILED') findings.unreadable ??= found;
      else findings.isDamaged = true;
      continue;
    }
    const { cluster, event } = found;
    if (cluster !== spec.name || event.timeline < head.timeline) continue;
    if (event.timeline > head.timeline) {
      // The changes of a later timeline cannot be restored without its first full snapshot.
      findings.hasDiverged ||= event.timeline > head.newestTimeline && event.kind === 'rows';
      continue;
    }
    isOtherHistory = contradicts(event, head) ?? isOtherHistory;
    if (event.kind !== 'rows' || event.last < head.revision) continue;
    if (event.last > head.revision) {
      if (isOtherHistory) findings.hasDiverged = true;
      else findings.capturedTo = Math.max(findings.capturedTo ?? 0, event.last);
    }
    if (!isOtherHistory) yield event;
  }
}

/** Compares an event with the last revision of the backups. Returns undefined if the event shows nothing about that revision. */
function contradicts(event: EventRead, { clusterId, revision, digest }: RepositoryHead): boolean | undefined {
  if (clusterId !== 0n && event.clusterId !== clusterId) return true;
  if (digest === null || event.rows === undefined) return undefined;
  const own = new RevisionDigest();
  for (const row of rowsFrom(event.rows, revision, revision)) own.update(...row);
  return own.rowCount === 0 ? undefined : !digestFits(digest, own.hex());
}

/** Returns why the daemon of this state directory would not upload its backlog either. It may have captured it from a clone of etcd. */
async function findObstacle(
  { store, inventory }: ListedBackups,
  { stateDir, spec, signal }: IncludeOptions,
): Promise<LocalizedText | undefined> {
  const files = new FenceFiles(stateDir, spec);
  const state = await files.readState();
  if (state?.isOutdated === true || (await orError(() => files.readFencing())) !== undefined) return OBSTACLES.fenced;
  const writers = await readWriters(store, spec.name, inventory.writers ?? [], { signal });
  const hasRival = writers.some(
    (one) => one.writer !== state?.writer && one.record.state === 'writes' && isLiveWriter(one, Date.now()),
  );
  // Without its state file, the daemon's own record cannot be told from another.
  return state !== undefined && hasRival ? OBSTACLES.otherWriter : undefined;
}

function whatFailed(error: EtcdOpsError): LocalizedText {
  return failureTexts(error).message;
}
