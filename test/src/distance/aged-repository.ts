import { hash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { zstdCompressSync } from 'node:zlib';
import * as core from '@etcd-ops/core';
import { writeModelStore, type ModelRow } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { ChangeScanner, putSummary } from '@etcd-ops/undo/deletions';
import { AGE_KEY } from '../fixture/age-keys.ts';
import { range, SteadyCluster } from './steady-cluster.ts';
import { DAY_MS, POSITION, survivingBackups, type BackupSettings } from './surviving-backups.ts';

/** Kubernetes compacts etcd this often. Each compaction leaves a witness, and a `facts` record, in the repository. */
const COMPACTION_MS = 300_000;
/** Retention keeps this many witnesses. */
const WITNESSES_MAX = 10_000;
/** The time of day at which the backups end. It gives the newest chain deltas of an hour, of five minutes and of ten seconds. */
const END_OF_DAY_MS = (14 * 60 + 39) * 60_000;

export interface Age extends BackupSettings {
  /** The number of whole days before the last one. */
  days: number;
  /** The age of the newest full snapshot. The default is over 14 hours. */
  lastDayMs?: number;
  writeEveryMs: number;
}

type Write = (key: string, body: Buffer, modifiedAtMs: number) => void;

/** Writes the repository that is left after some days of backups. It ends yesterday, at a fixed time of day, so that counts repeat. */
export async function writeAgedRepository(age: Age, clusterId: bigint, write: Write): Promise<SteadyCluster> {
  const { days, lastDayMs = END_OF_DAY_MS, writeEveryMs } = age;
  const lastFullMs = (Math.floor(Date.now() / DAY_MS) - 1) * DAY_MS;
  const cluster = new SteadyCluster({
    startMs: lastFullMs - days * DAY_MS,
    endMs: lastFullMs + lastDayMs,
    writeEveryMs,
  });
  const recipients = age.encryption && (await core.checkRecipients([AGE_KEY.recipient]));
  const writer = new ObjectWriter({ cluster, clusterId, recipients, write });
  const { fulls, deltas } = survivingBackups(cluster, age);
  const outermost = new Set(core.chooseDeltas(deltas, deltas[0]!.first - 1, cluster.revisionAt(cluster.endMs)));
  await using scratch = tempDir();
  writer.records();
  for (const full of fulls) await writer.full(full, scratch.file('full.db'));
  for (const delta of deltas) await writer.delta(delta, outermost.has(delta));
  const compactions = range(
    cluster.timeOf(fulls[0]!.revision) / COMPACTION_MS,
    Math.floor(cluster.endMs / COMPACTION_MS),
  );
  for (const number of compactions.slice(-WITNESSES_MAX)) await writer.witness(number * COMPACTION_MS);
  for (const timeMs of compactions.map((number) => number * COMPACTION_MS)) {
    // Outside the retention window, only the `facts` records close to each full snapshot are kept.
    const isNearFull = (timeMs + COMPACTION_MS) % DAY_MS <= 2 * COMPACTION_MS;
    if (isNearFull || cluster.revisionAt(timeMs) >= deltas[0]!.first) writer.facts(timeMs);
  }
  return cluster;
}

interface WriterOptions {
  cluster: SteadyCluster;
  clusterId: bigint;
  recipients: core.Recipients | undefined;
  write: Write;
}

/** Writes the objects. Witnesses and sealed digests have dummy values, because real ones would take minutes. `verify` rejects them. */
class ObjectWriter {
  readonly #options: WriterOptions;
  readonly #member: { clusterId: string; memberId: string; etcdVersion: string };
  readonly #anySeal = core.sealDigest('');

  constructor(options: WriterOptions) {
    this.#options = options;
    this.#member = { clusterId: options.clusterId.toString(16), memberId: '1', etcdVersion: '3.4.23' };
  }

  records(): void {
    const { cluster, write } = this.#options;
    const { startMs } = cluster;
    const [shared, at] = [{ version: 1, clusterId: this.#member.clusterId } as const, iso(startMs)];
    const own = core.encodeClusterRecord({ ...shared, kind: 'cluster', cluster: POSITION.cluster, createdAt: at });
    const start = {
      timeline: 1,
      cause: 'first',
      startedAt: at,
      startedAtRevision: cluster.revisionAt(startMs),
    } as const;
    write(core.clusterRecordKey(POSITION.cluster), own, startMs);
    write(
      core.timelineRecordKey(POSITION.cluster, 1),
      core.encodeTimelineRecord({ ...shared, ...start, kind: 'timeline' }),
      startMs,
    );
  }

  async full({ key, revision, createdAtMs }: core.FullEntry, path: string): Promise<void> {
    const { cluster, recipients, write } = this.#options;
    const block = cluster.state(revision);
    const rows = range(0, block.rowCount - 1).map((row) => ({ key: block.key(row), value: block.value(row) }));
    writeModelStore(path, rows as ModelRow[], { pageSize: 4_096, scheduled: revision, finished: revision });
    const database = readFileSync(path);
    rmSync(path);
    const plain = Buffer.concat([database, hash('sha256', database, 'buffer')]);
    const packed = zstdCompressSync(plain);
    const stored = recipients === undefined ? packed : await core.encryptBuffer(packed, recipients);
    const at = iso(createdAtMs);
    const manifest = core.encodeManifest({
      version: 1,
      kind: 'full',
      ...POSITION,
      ...this.#member,
      cause: 'schedule',
      codec: 'zstd',
      revision,
      compactRevision: revision,
      lastRevisionDigest: null,
      lastRevisionRows: 0,
      createdAt: at,
      finishedAt: at,
      origins: [],
      member: { quotaBytes: 2 ** 31 },
      plainBytes: plain.length,
      plainSha256: hash('sha256', plain),
      storedBytes: stored.length,
      storedSha256: hash('sha256', stored),
      ...(recipients && { encryption: { format: 'age', recipients: [...recipients.fingerprints] } }),
    });
    write(key, stored, createdAtMs);
    write(core.manifestKey(key), manifest, createdAtMs);
    const span = { ...POSITION, full: key, from: revision, to: revision, provenTo: revision, provedAt: at };
    for (const proof of ['edge', 'chain'] as const) {
      const sizes = { durationMs: 1, deltas: 0, rows: 0, rowBytes: 0 };
      const record = { version: 1, kind: 'proof', proof, verdict: 'ok', ...span, ...sizes } as const;
      await core.writeProof(this.#storeAt(createdAtMs), record, { revision, createdAtMs });
    }
  }

  async delta({ key, first, last, modifiedAtMs }: core.DeltaEntry, hasSummary: boolean): Promise<void> {
    const { cluster, clusterId, recipients, write } = this.#options;
    const rows = cluster.changes(first, last);
    const times = range(first - 1, last).map((revision) => ({ revision, observedMs: cluster.timeOf(revision) }));
    const encoder = new core.DeltaEncoder({ clusterId, timeline: 1, epoch: '1'.repeat(32), codec: 'zstd' });
    encoder.addRows(rows);
    for (const { revision, observedMs } of times.slice(1)) encoder.addTime(revision, observedMs);
    const { bytes } = encoder.finish();
    const clear = {
      clusterId: this.#member.clusterId,
      timeline: 1,
      firstRevision: first,
      lastRevision: last,
      plainBytes: bytes.length,
      content: await this.#anySeal,
      lastRevisionDigest: await this.#anySeal,
    };
    write(
      key,
      recipients === undefined ? Buffer.from(bytes) : await core.encryptBuffer(bytes, recipients, clear),
      modifiedAtMs,
    );
    if (!hasSummary) return;
    const scanner = new ChangeScanner({ remembers: false });
    scanner.add(rows, 0, rows.rowCount);
    await putSummary(this.#storeAt(modifiedAtMs), scanner.take(first, last, times), { ...POSITION, recipients });
  }

  async witness(timeMs: number): Promise<void> {
    const revision = this.#options.cluster.revisionAt(timeMs);
    const answer = { revision, compactRevision: -1, hash: 1, askedAt: iso(timeMs), source: 'compaction' } as const;
    await core.writeWitness(this.#storeAt(timeMs), {
      version: 1,
      kind: 'witness',
      ...POSITION,
      ...this.#member,
      ...answer,
    });
  }

  facts(timeMs: number): void {
    const revision = this.#options.cluster.revisionAt(timeMs);
    const samples = [{ at: iso(timeMs), revision, compactRevision: revision, databaseBytes: 200_000 }];
    const { key, body } = core.encodeFacts({ version: 1, kind: 'facts', ...POSITION, memberId: '1', samples });
    this.#options.write(key, body, timeMs);
  }

  /** The product's writers of records need only `put`. */
  #storeAt(timeMs: number): core.ObjectStore {
    const put: core.ObjectStore['put'] = async (key, body) => {
      this.#options.write(key, Buffer.from(body), timeMs);
      return 'created';
    };
    return { put } as core.ObjectStore;
  }
}

function iso(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
