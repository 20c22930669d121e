import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BoltFile,
  clusterRecordKey,
  DeltaEncoder,
  deltaKey,
  encodeClusterRecord,
  encodeManifest,
  fullKey,
  LocalStore,
  manifestKey,
  readStoreInfo,
  rowsAbove,
} from '@etcd-ops/core';
import { DEMO_CLUSTER, type RunningEtcd, type Stage } from '../stage.ts';

export const TIMELINE = 1;
const KEY_FIELDS = { cluster: DEMO_CLUSTER, timeline: TIMELINE };

/** Gives the demo a day of backups within seconds. It stores real snapshots and changes of an etcd, with made-up timestamps. */
export class BackdatedBackups {
  readonly #store: LocalStore;
  readonly #live: RunningEtcd;
  readonly #path: string;
  /** The made-up time of each revision that is not uploaded yet. */
  #times: { revision: number; timeMs: number }[] = [];

  constructor(stage: Stage, live: RunningEtcd) {
    this.#store = new LocalStore(stage.backups);
    this.#live = live;
    this.#path = join(stage.root, 'day.db');
  }

  saw(revision: number, timeMs: number): void {
    this.#times.push({ revision, timeMs });
  }

  /** Uploads the recorded changes as a delta. If `fullMs` is given, it also uploads a full snapshot with that time. */
  async store(fullMs?: number): Promise<void> {
    const { header } = await this.#live.client.maintenance.status();
    await this.#snapshot();
    using file = BoltFile.open(this.#path);
    if (this.#times.length > 0) await this.#storeDelta(file, BigInt(header.cluster_id));
    if (fullMs === undefined) return;
    const { revision, compactRevision, lastRevisionDigest, lastRevisionRows } = readStoreInfo(file);
    const bytes = await readFile(this.#path);
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    const key = fullKey({ ...KEY_FIELDS, revision, createdAtMs: fullMs, codec: 'none' });
    const at = new Date(fullMs).toISOString();
    const clusterId = BigInt(header.cluster_id).toString(16);
    // Write the record that describes the cluster, as the uploader service does before its first full snapshot. If backups existed without
    // this record, the daemon would assume that the record had been lost.
    const record = encodeClusterRecord({
      version: 1,
      kind: 'cluster',
      cluster: DEMO_CLUSTER,
      clusterId,
      createdAt: at,
    });
    await this.#store.put(clusterRecordKey(DEMO_CLUSTER), record, { ifAbsent: true });
    await this.#store.put(key, bytes);
    const manifest = encodeManifest({
      ...KEY_FIELDS,
      version: 1,
      kind: 'full',
      revision,
      compactRevision,
      lastRevisionDigest,
      lastRevisionRows,
      clusterId,
      memberId: BigInt(header.member_id).toString(16),
      etcdVersion: this.#live.etcd.version,
      createdAt: at,
      finishedAt: at,
      codec: 'none',
      plainBytes: bytes.length,
      plainSha256: sha256,
      storedBytes: bytes.length,
      storedSha256: sha256,
      cause: 'schedule',
    });
    await this.#store.put(manifestKey(key), manifest);
  }

  async #storeDelta(file: BoltFile, clusterId: bigint): Promise<void> {
    const [first, last] = [this.#times[0]!, this.#times.at(-1)!];
    const encoder = new DeltaEncoder({ clusterId, timeline: TIMELINE, epoch: '0'.repeat(32), codec: 'none' });
    for (const block of rowsAbove(file, first.revision - 1, { upTo: last.revision })) encoder.addRows(block);
    for (const { revision, timeMs } of this.#times) encoder.addTime(revision, timeMs);
    const key = deltaKey({ ...KEY_FIELDS, first: first.revision, last: last.revision, lastObservedMs: last.timeMs });
    await this.#store.put(key, encoder.finish().bytes);
    this.#times = [];
  }

  async #snapshot(): Promise<void> {
    const stream = await this.#live.client.maintenance.snapshot();
    const parts: Buffer[] = [];
    await new Promise<void>((resolve, reject) => {
      stream
        .on('data', ({ blob }) => parts.push(blob))
        .on('end', resolve)
        .on('error', reject);
    });
    await writeFile(this.#path, parts);
  }
}
