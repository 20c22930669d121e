import { connectStream, isReached, type Beginning, type LastEvent, type StreamHeaders } from '@etcd-ops/bus';
import { isEtcdOpsError, listWriters, type EtcdOpsError, type ListedWriter } from '@etcd-ops/core';
import { tryListRepository } from './absent-store.ts';
import { meanRevisionBytes, pointOfEvent, readDurablePoint, readRepositoryPoint } from './captured-points.ts';
import {
  findResumePoint,
  isNewer,
  type CapturedPoint,
  type RepositoryPoint,
  type ResumePoint,
} from './resume-point.ts';
import type { SessionTools } from './session-tools.ts';

/** The event stream as read when the watcher connected: its newest event, and the event that began the current history. */
export interface StreamTail {
  last?: LastEvent;
  beginning?: Beginning;
  all?: StreamHeaders;
}

/** The point at which capture resumes, and the information from which it was chosen. */
export interface CaptureEnd {
  /** The point at which capture resumes, or undefined if nothing has been captured yet. */
  resume: ResumePoint | undefined;
  /** The last revision that the uploader service has recorded as uploaded. */
  state: CapturedPoint | undefined;
  /**
   * The last revision in the backups. The value is `as-named` if a listing of object names was enough. The names then showed that the
   * repository has a full snapshot, and has nothing newer than the event stream.
   */
  repository: RepositoryPoint | 'as-named' | undefined;
  /** The mean size of a revision in the store, or undefined if it is unknown. */
  revisionBytes: number | undefined;
  /** The writer records in the repository. */
  writers: readonly ListedWriter[];
  /** The error if the store could not be read. `resume` is then based only on NATS, and the state of the repository is unknown. */
  storeFailure?: EtcdOpsError;
}

type Tools = Pick<SessionTools, 'context' | 'spec' | 'telemetry' | 'memory' | 'writer' | 'signal'>;

/** The attempts to read a consistent state. The uploader trims the stream at the same time, so the state may change between two reads. */
const ATTEMPTS_MAX = 5;

/**
 * Finds the last captured revision, which is normally at the end of the event stream. If the stream has lost messages, the result is the
 * last revision before the loss. The watcher can then capture the later revisions again while etcd still has them.
 */
export async function findCaptureEnd(tail: StreamTail, tools: Tools): Promise<CaptureEnd> {
  return (await findByNames(tail, tools)) ?? (await findByContent(tail.last, tools));
}

/**
 * Finds the last captured revision from the event stream and the object names in the repository. This takes few requests, but has two
 * conditions. The stream must continue from the last uploaded revision that the uploader recorded. The repository must either have nothing
 * newer or be unreadable. If a condition is not met, the function returns undefined.
 */
async function findByNames({ last, beginning, all }: StreamTail, tools: Tools): Promise<CaptureEnd | undefined> {
  const { context, telemetry, memory, signal } = tools;
  if (last === undefined) return undefined;
  const [state, listing] = await Promise.all([
    readDurablePoint(context.bus, telemetry.cluster),
    tryListRepository(tools),
  ]);
  const stream = pointOfEvent(last);
  if (state !== undefined && isNewer(state, stream)) return undefined;
  if (!isEtcdOpsError(listing)) {
    // `deltasTo` and `fullsTo` are the highest revisions of the deltas and the full snapshots in the newest timeline.
    const isRepositoryAhead = listing.newestTimeline !== stream.timeline || listing.deltasTo > stream.revision;
    const hasFullOfHistory = listing.fullsTo > 0 && listing.fullsTo >= (beginning?.last ?? 0);
    if (isRepositoryAhead || !hasFullOfHistory) return undefined;
  }
  // `connectStream` follows the stream's messages from the uploaded revision. If they do not reach its end, some are missing.
  const connection = await connectStream(context.bus, telemetry.cluster, state, {
    signal,
    all,
    earlier: memory.stream,
  });
  if (!isReached(connection, stream)) return undefined;
  memory.stream = connection;
  const resume = findResumePoint({ stream, state, repository: undefined });
  if (isEtcdOpsError(listing)) {
    return { resume, state, repository: undefined, revisionBytes: undefined, writers: [], storeFailure: listing };
  }
  const { deltas, writers = [] } = listing;
  return { resume, state, repository: 'as-named', revisionBytes: meanRevisionBytes(deltas), writers };
}

/** Finds the last captured revision if `findByNames` cannot. It is slower, because it reads manifests and handles lost messages. */
async function findByContent(last: LastEvent | undefined, tools: Tools): Promise<CaptureEnd> {
  const { context, spec, telemetry, memory, writer, signal } = tools;
  const { cluster, logger } = telemetry;
  for (let attempt = 1; ; attempt++) {
    const state = await readDurablePoint(context.bus, cluster);
    const repository = await readRepositoryPoint(context, spec);
    const writers = await listWriters(await context.openStore(spec.store), spec.name, { signal });
    const sources = { state, repository, revisionBytes: repository?.revisionBytes, writers };
    const durable = findResumePoint({ stream: undefined, state, repository });
    if (last === undefined) return { ...sources, resume: durable };
    const stream = pointOfEvent(last);
    const connection = await connectStream(context.bus, cluster, durable, { signal, earlier: memory.stream });
    memory.stream = connection;
    if (isReached(connection, stream)) return { ...sources, resume: findResumePoint({ stream, state, repository }) };
    // Read the last uploaded revision again. The uploader removes messages from the stream after uploading them, and that is not a loss.
    const stateAfter = await readDurablePoint(context.bus, cluster);
    if (stateAfter?.revision !== state?.revision && attempt < ATTEMPTS_MAX) continue;
    // The stream has a hole. Resume at the last revision before it, and make the writer continue from there.
    const reached = connection.last === undefined ? state : pointOfEvent(connection.last);
    logger.error('stream-hole', { captured: stream.revision, durable: durable?.revision, reached: reached?.revision });
    writer.writeFor(connection.expected);
    return { ...sources, resume: findResumePoint({ stream: undefined, state: reached, repository }) };
  }
}
