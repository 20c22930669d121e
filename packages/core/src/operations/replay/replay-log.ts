/**
 * Replays etcd's raft log to compute the changes that etcd made. The log contains only requests and no results, and it includes the
 * requests that etcd refused.
 *
 * 1. `raft-request.ts` decodes the entries, and `wanted-keys.ts` collects the keys that they refer to.
 * 2. `keyspace.ts` reads only those keys from the database, in one pass.
 * 3. `request-applier.ts` evaluates each request as etcd does, checking alarms, permissions, leases and comparisons, and produces its rows.
 * 4. The rows become a delta (`replayLog`), or are appended to a copy of the database (`replay-into.ts`).
 *
 * One wrong decision would shift every later revision, and later comparisons of revisions would then fail. So the replay follows two rules:
 * - The rows equal etcd's rows byte for byte. Tests check this against real servers with `testing/random-requests.ts`.
 * - If an outcome depends on something that no file records, the replay assumes the outcome that etcd most likely reported to the client,
 *   and counts the request as uncertain (`doubts.ts`). Every caller that uses the rows reports these counts.
 *
 * `match-log.ts` does the reverse: it checks the newest rows of a database against the entries that should have written them.
 */
import { randomBytes } from 'node:crypto';
import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { DeltaEncoder, type FinishedDelta } from '../../formats/delta/delta-encoder.ts';
import type { WalSegment } from '../../formats/datadir/wal-segments.ts';
import { encodeKeyValue } from '../../formats/mvcc/encode-key-value.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { RowBlock, RowBlockBuilder } from '../../formats/rows/row-block.ts';
import { readStoreInfo } from '../../formats/mvcc/store-info.ts';
import { AuthStore } from './auth-store.ts';
import type { Doubts } from './doubts.ts';
import { Keyspace } from './keyspace.ts';
import { readLogTail } from './log-tail.ts';
import { decodeRaftRequest, type RaftRequest } from './raft-request.ts';
import { RequestApplier, type RowSink } from './request-applier.ts';
import { WantedKeys } from './wanted-keys.ts';

export interface ReplayedLog {
  /** Revision of the store once etcd has applied its log. */
  revision: Revision;
  /** The number of log entries that the database has not applied yet. */
  entries: number;
  /** How many of the unapplied entries change users, roles or permissions. Such entries change no keys, so they are not in the delta. */
  authChanges: number;
  doubts: Doubts;
  /** A delta with the rows that the unapplied entries produce, or undefined if they produce none. */
  delta: FinishedDelta | undefined;
}

/** The size of the batches in which rows are passed to the delta encoder. */
const BLOCK_BYTES = 256 * 1024;
/** The cost of applying one request, expressed in bytes read. It is used to decide when to yield to the event loop. */
const REQUEST_COST_BYTES = 4096;

/**
 * Applies the log entries that are missing from a database, as etcd does at startup. Such entries are normal, because etcd acknowledges a
 * write once it is in the log, and writes the database up to 100 ms later.
 *
 * In a cluster of several members, the last entries may not be marked as committed yet. They are applied as well, because a client may have
 * received an acknowledgement for one of them.
 *
 * @throws EtcdOpsError WAL_DAMAGED, MVCC_DAMAGED, LIMIT_EXCEEDED, CANCELLED.
 */
export async function replayLog(
  file: BoltFile,
  segments: readonly WalSegment[],
  signal?: AbortSignal,
  /** The etcd that wrote the log, such as `3.5.16`; default: the release line that the database records. */
  etcdVersion?: string,
): Promise<ReplayedLog> {
  const { entries } = await readLogTail(segments, Number(readStoreInfo(file).consistentIndex), signal);
  const requests = entries.map(({ data }) => decodeRaftRequest(data));
  const rows = new DeltaRows();
  const { applier } = await applyRequests(file, requests, { onRow: rows.add, etcdVersion, signal });
  const { revision, authChanges, doubts, leaseRecords } = applier;
  return { revision, entries: entries.length, authChanges, doubts, delta: rows.finish(leaseRecords) };
}

export interface AppliedRequests {
  applier: RequestApplier;
  auth: AuthStore;
  /** The cluster version that the requests set most recently. If they set none, it is the cluster version in the database. */
  clusterVersion: string | undefined;
}

/** Evaluates requests against the state of a database, without modifying the database. Each resulting row is passed to `onRow`. */
export async function applyRequests(
  file: BoltFile,
  requests: readonly RaftRequest[],
  { onRow, etcdVersion, signal }: { onRow: RowSink; etcdVersion?: string | undefined; signal: AbortSignal | undefined },
): Promise<AppliedRequests> {
  const info = readStoreInfo(file);
  const auth = AuthStore.read(file);
  const mayHaveUsers = auth.isEnabled || requests.some(({ kind }) => kind === 'auth');
  const wanted = new WantedKeys();
  for (const request of requests) wanted.add(request, mayHaveUsers);
  // If the database has no cluster version yet, use the first version that any request sets. A new cluster may serve requests before it has
  // set its version.
  let clusterVersion = info.clusterVersion ?? requests.map(versionSetBy).find((version) => version !== undefined);
  const applier = new RequestApplier({
    info,
    keyspace: await Keyspace.load(file, wanted, signal),
    auth,
    leases: readLeases(file).keys(),
    onRow,
    etcdVersion: etcdVersion ?? (clusterVersion && releaseLine(clusterVersion)),
  });
  const yielder = new Yielder({ signal });
  for (const request of requests) {
    const version = versionSetBy(request);
    if (version !== undefined) {
      clusterVersion = version;
      applier.useVersion(etcdVersion ?? releaseLine(version));
    }
    applier.apply(request);
    if (yielder.due(REQUEST_COST_BYTES)) await yielder.turn();
  }
  return { applier, auth, clusterVersion };
}

function versionSetBy(request: RaftRequest): string | undefined {
  return request.kind === 'none' ? request.clusterVersion : undefined;
}

/** Returns the major and minor version. The patch number of a cluster version is always 0, so it carries no information. */
function releaseLine(clusterVersion: string): string {
  return clusterVersion.replace(/\.0$/, '');
}

/** Builds one delta from the replayed rows. It has no cluster id, because it is read only with the database that it continues. */
class DeltaRows {
  readonly #encoder = new DeltaEncoder({ clusterId: 0n, timeline: 1, epoch: randomBytes(16).toString('hex') });
  readonly #builder = new RowBlockBuilder();

  readonly add: RowSink = (row, sub, isTombstone) => {
    // etcd stores a tombstone with only its key.
    const value = encodeKeyValue(isTombstone ? { ...row, modRevision: 0 } : row);
    this.#builder.append(row.modRevision, sub, isTombstone, value);
    if (this.#builder.byteLength >= BLOCK_BYTES) this.#flush();
  };

  finish(leases: RequestApplier['leaseRecords']): FinishedDelta | undefined {
    this.#flush();
    if (this.#encoder.lastRevision === 0) return undefined;
    this.#encoder.addLeases(leases);
    return this.#encoder.finish();
  }

  #flush(): void {
    if (this.#builder.rowCount > 0) this.#encoder.addRows(RowBlock.parse(this.#builder.take()));
  }
}
