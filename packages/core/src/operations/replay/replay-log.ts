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
import { AuthRules } from './auth-rules.ts';
import { Keyspace } from './keyspace.ts';
import { readLogTail } from './log-tail.ts';
import { decodeRaftRequest } from './raft-request.ts';
import { RequestApplier, type RowSink } from './request-applier.ts';
import { WantedKeys } from './wanted-keys.ts';

export interface ReplayedLog {
  /** Revision of the store once etcd has applied its log. */
  revision: Revision;
  /** Number of entries that the database lacks. */
  entries: number;
  /** Changes of users, roles and permissions among them. They create no rows and are not in the delta. */
  authChanges: number;
  /** Transactions that were applied although only some patch releases of this etcd accept them; 0 when `etcdVersion` names one. */
  doubtfulTxns: number;
  /** The rows that the entries create; undefined when they create none. */
  delta: FinishedDelta | undefined;
}

/** Size of the batches in which rows go to the encoder. */
const BLOCK_BYTES = 256 * 1024;

/**
 * Applies the log entries that a database lacks, as etcd does when it starts: etcd acknowledges a write once it is in the log, and writes
 * the database up to 100 ms later.
 *
 * In a cluster of several members the last entries may not be committed yet. They are applied as well, because a client may have received
 * an acknowledgement for one of them.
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
  const info = readStoreInfo(file);
  const { entries } = await readLogTail(segments, Number(info.consistentIndex), signal);
  const requests = entries.map(({ data }) => decodeRaftRequest(data));
  const rules = AuthRules.read(file);
  const wanted = new WantedKeys();
  for (const request of requests) wanted.add(request, rules.isEnabled);
  const keyspace = await Keyspace.load(file, wanted, signal);
  const rows = new DeltaRows();
  const applier = new RequestApplier({
    info,
    keyspace,
    rules,
    leases: readLeases(file).keys(),
    onRow: rows.add,
    // The patch release of a cluster version is always 0.
    etcdVersion: etcdVersion ?? info.clusterVersion?.replace(/\.0$/, ''),
  });
  const yielder = new Yielder({ signal });
  for (const [position, request] of requests.entries()) {
    applier.apply(request);
    await yielder.tick(entries[position]!.data.length);
  }
  const { revision, authChanges, doubtfulTxns, leaseRecords } = applier;
  return { revision, entries: entries.length, authChanges, doubtfulTxns, delta: rows.finish(leaseRecords) };
}

/** Builds one delta from rows. It has no cluster id, because it is only read together with its database. */
class DeltaRows {
  readonly #encoder = new DeltaEncoder({ clusterId: 0n, timeline: 1, epoch: randomBytes(16).toString('hex') });
  readonly #builder = new RowBlockBuilder();

  readonly add: RowSink = (row, sub, isTombstone) => {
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
