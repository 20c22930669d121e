import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as core from '@etcd-ops/core';
import { rowsOfHistory, writeModelStore, type ModelRow, type Operation } from '@etcd-ops/core/testing';

export const CLUSTER = 'model';
const KEYS = 5;

/** One etcd with its whole history, and the uploader that stores its rows. */
export class Writer {
  readonly timeline: number;
  readonly #name: string;
  readonly #history: Operation[][];
  rows: ModelRow[];
  /** Each start of a daemon begins another epoch of the capture. */
  epoch = 1;

  constructor(name: string, timeline: number, history: Operation[][] = []) {
    this.#name = name;
    this.timeline = timeline;
    this.#history = history;
    this.rows = rowsOfHistory(history);
  }

  get head(): number {
    return this.#history.length + 1;
  }

  /** Returns another etcd whose history diverges after `revision`. */
  branch(name: string, timeline: number, revision: number): Writer {
    return new Writer(name, timeline, this.#history.slice(0, revision - 1));
  }

  write(revisions: number): void {
    for (let left = revisions; left > 0; left--) {
      const put = { key: `key${this.head % KEYS}`, value: Buffer.from(`${this.#name} ${this.head}`) };
      this.#history.push(this.head % 3 === 0 ? [put, { key: `key${(this.head + 2) % KEYS}`, deleted: true }] : [put]);
    }
    this.rows = rowsOfHistory(this.#history);
  }

  liveRows(revision: number): ModelRow[] {
    const newest = new Map(this.rows.filter(({ main }) => main <= revision).map((row) => [row.userKey, row]));
    return [...newest.values()].filter(({ tombstone }) => !tombstone).sort((left, right) => left.main - right.main);
  }

  /** Writes further revisions, and stores all that follow `head`. */
  async storeDelta(
    store: core.ObjectStore,
    revisions: number,
    recipients?: core.Recipients,
    head = this.head,
  ): Promise<void> {
    const { timeline } = this;
    this.write(revisions);
    const block = new core.RowBlockBuilder();
    for (const row of this.rows) if (row.main > head) block.append(row.main, row.sub, row.tombstone, row.value);
    const encoder = new core.DeltaEncoder({
      clusterId: 1n,
      timeline,
      epoch: String(this.epoch).padStart(32, '0'),
      codec: 'none',
    });
    encoder.addRows(core.RowBlock.parse(block.take()));
    encoder.addTime(this.head, Date.now());
    const name = { cluster: CLUSTER, timeline, first: head + 1, last: this.head, lastObservedMs: Date.now() };
    const key = core.deltaKey({ ...name, encryption: recipients && 'age' });
    await core.putDelta(store, key, encoder.finish(), { recipients });
  }

  /** Stores a full snapshot that is compacted up to the second-newest revision, so that it cannot make up for lost deltas. */
  async storeFull(store: core.ObjectStore, path: string, recipients?: core.Recipients): Promise<void> {
    const { timeline, head: revision } = this;
    const rows = [...this.liveRows(revision - 1), ...this.rows.filter(({ main }) => main === revision)];
    writeModelStore(path, rows, { scheduled: revision - 1, finished: revision - 1, pageSize: 4_096 });
    using file = core.BoltFile.open(path);
    const { compactRevision, lastRevisionDigest, lastRevisionRows } = core.readStoreInfo(file);
    const database = readFileSync(path);
    const plain = Buffer.concat([database, hash('sha256', database, 'buffer')]);
    const stored = recipients === undefined ? plain : await core.encryptBuffer(plain, recipients);
    const name = { cluster: CLUSTER, timeline, revision, codec: 'none' } as const;
    const key = core.fullKey({ ...name, createdAtMs: Date.now(), encryption: recipients && 'age' });
    const at = new Date().toISOString();
    const manifest = core.encodeManifest({
      version: 1,
      kind: 'full',
      ...name,
      compactRevision,
      lastRevisionDigest: recipients === undefined ? lastRevisionDigest : await core.sealDigest(lastRevisionDigest!),
      lastRevisionRows,
      ...(recipients && { encryption: { format: 'age', recipients: [...recipients.fingerprints] } }),
      cause: 'schedule',
      capturedBy: '1'.repeat(16),
      clusterId: '1',
      memberId: '1',
      etcdVersion: '3.5.16',
      createdAt: at,
      finishedAt: at,
      plainBytes: plain.length,
      plainSha256: hash('sha256', plain),
      storedBytes: stored.length,
      storedSha256: hash('sha256', stored),
    });
    await store.put(key, stored);
    await store.put(core.manifestKey(key), manifest);
  }
}
