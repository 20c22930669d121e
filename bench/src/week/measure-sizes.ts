import { randomBytes } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { LocalStore, readInventory, type FullEntry, type TimelineInventory } from '@etcd-ops/core';
import { EtcdKeys, EtcdMember } from '@etcd-ops/etcd-client';
import { eventually, spawnGuarded, startEtcd } from '@etcd-ops/local-servers';
import { timedRun } from '../timed-run.ts';
import type { Size } from './simulate-week.ts';

const CLUSTER = 'week';
export const USUAL_OBJECTS = 20_000;
const VALUE_BYTES = 3_000;
const OBJECTS_A_REVISION = 50;
/** A round writes each object once, and a compaction keeps this many rounds. With 20,000 objects, the file has about 370 MB. */
const KEPT_ROUNDS = 3.5;
/** The scheduler's default for the shortest chain. With fewer objects than usual it is scaled down, so that a chain ends in the same way. */
const CHAIN_BYTES_MIN = 256 * 2 ** 20;
const ROUNDS_MAX = 20;
const WAIT = { timeoutMs: 600_000 };

export interface MeasuredSizes {
  full: Size;
  /** The size of an interim snapshot. It is undefined if the deltas compress so poorly that chains end with ordinary full snapshots. */
  interim: Size | undefined;
  changes: Size;
  /** `etcdctl snapshot save`, then gzip. */
  gzipBytes: number;
  /** The path of the repository, for inspection. */
  bucket: string;
}

export interface MeasureOptions {
  root: string;
  scratch: string;
  /** The environment variables of the daemon. */
  settings: Record<string, string>;
  objects: number;
  /** Bytes of noise that differ from one value to the next. */
  changingBytes: number;
}

/** Runs the load on a real etcd beside a real daemon until its first chain has ended, and returns the sizes of what was stored. */
export async function measureSizes({
  root,
  scratch,
  settings,
  objects,
  changingBytes,
}: MeasureOptions): Promise<MeasuredSizes> {
  await using etcd = await startEtcd({ version: '3.5', dataDir: join(scratch, 'etcd') });
  using load = new Load(etcd.endpoint, objects, changingBytes);
  while (load.writes < (KEPT_ROUNDS + 1) * objects) await load.round();
  const bucket = join(scratch, 'backups');
  const store = new LocalStore(bucket);
  const read = async (): Promise<TimelineInventory | undefined> => (await readInventory(store, CLUSTER)).timelines[0];
  const storeFlags = [
    '--endpoints',
    etcd.endpoint,
    '--bucket',
    bucket,
    '--cluster-name',
    CLUSTER,
    '--http',
    '127.0.0.1:0',
  ];
  const chainBytesMin = Math.round(CHAIN_BYTES_MIN * (objects / USUAL_OBJECTS));
  const env = {
    ...process.env,
    ...settings,
    ...(objects < USUAL_OBJECTS && { ETCD_OPS_SCHEDULER_CHAIN_BYTES_MIN: String(chainBytesMin) }),
  };
  const daemon = await spawnGuarded(join(root, 'bin', 'etcd-ops'), ['snapshot', ...storeFlags], { env });
  try {
    const first = await eventually(async () => (await read())?.fulls[0] ?? false, WAIT);
    const writesBefore = load.writes;
    let timeline: TimelineInventory;
    do {
      if (load.writes - writesBefore > ROUNDS_MAX * objects) throw new Error(`No chain ended:\n${daemon.log()}`);
      await load.round();
      timeline = await eventually(async () => {
        const found = (await read())!;
        return found.deltas.at(-1)?.last === load.revision && found;
      }, WAIT);
    } while (timeline.fulls.length < 2);
    const saved = join(scratch, 'saved.db');
    await etcd.etcdctl('--command-timeout=10m', 'snapshot', 'save', saved);
    await timedRun(['gzip', saved]);
    const second = timeline.fulls[1]!;
    return {
      full: sizeOf(first),
      interim: second.manifest.cause === 'compact' ? sizeOf(second) : undefined,
      changes: {
        plainBytes: (load.writes - writesBefore) * VALUE_BYTES,
        storedBytes: timeline.deltas.reduce((sum, { bytes }) => sum + bytes, 0),
      },
      gzipBytes: (await stat(`${saved}.gz`)).size,
      bucket,
    };
  } finally {
    await daemon.stop(60_000);
  }
}

function sizeOf({ manifest: { plainBytes, storedBytes } }: FullEntry): Size {
  return { plainBytes, storedBytes };
}

/** Rewrites all objects in turn, and compacts behind itself as Kubernetes does. */
class Load implements Disposable {
  writes = 0;
  revision = 1;
  readonly #keys: EtcdKeys;
  readonly #member: EtcdMember;
  readonly #objects: number;
  readonly #changingBytes: number;
  readonly #common: Buffer;

  constructor(endpoint: string, objects: number, changingBytes: number) {
    const access = { endpoints: [endpoint], requestTimeoutMs: WAIT.timeoutMs };
    this.#keys = new EtcdKeys(access);
    this.#member = new EtcdMember(endpoint, access);
    this.#objects = objects;
    this.#changingBytes = changingBytes;
    this.#common = randomBytes(VALUE_BYTES - changingBytes);
  }

  async round(): Promise<void> {
    for (const end = this.writes + this.#objects; this.writes < end;) {
      const writes = Array.from({ length: OBJECTS_A_REVISION }, () => ({
        key: Buffer.from(`/registry/bench/${String(this.writes++ % this.#objects).padStart(9, '0')}`),
        value: Buffer.concat([this.#common, randomBytes(this.#changingBytes)]),
        lease: 0n,
      }));
      this.revision = (await this.#keys.write([], writes)).revision;
    }
    const oldest = this.revision - Math.round((KEPT_ROUNDS * this.#objects) / OBJECTS_A_REVISION);
    if (oldest > 1) await this.#member.compact(oldest, { physical: true });
  }

  [Symbol.dispose](): void {
    this.#keys[Symbol.dispose]();
    this.#member[Symbol.dispose]();
  }
}
