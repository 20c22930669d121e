import assert from 'node:assert/strict';
import type { Clock } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import {
  checkpointKey,
  KeyMapping,
  MirrorTarget,
  type Checkpoint,
  type StoredRequests,
} from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import fc from 'fast-check';
import { LiveSource } from '../live-source.ts';
import type { MirrorOptions } from '../mirror-options.ts';
import { Mirror } from '../mirror.ts';

const RESERVED = '/etcd-ops/mirror/';
/** Names that begin alike, and one from a source that is itself the target of a mirror. */
const KEYS = [
  'ap',
  'app',
  'app/',
  'app/a',
  'app/a/b',
  'app/b',
  'app/c',
  'app0',
  'apps/a',
  'b',
  'b/app/a',
  `${RESERVED}other/x`,
];
const KEYS_OF_TARGET = ['app.', 'app/stale', 'app0', 'copy', 'copy/a', 'copy/stale', 'copy0', `${RESERVED}other/y`];
export const TTLS = new Map([
  [1n, 300],
  [2n, 900],
]);
const SILENT = new Proxy({}, { get: () => () => undefined }) as never;

/** Without a value, a deletion. */
const change = fc.record({
  key: fc.constantFrom(...KEYS),
  value: fc.constantFrom('x', 'y', '', undefined),
  lease: fc.constantFrom(0n, 0n, 1n, 2n),
});
export type Change = { key: string; value: string | undefined; lease: bigint };
export const transactions = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: fc.tuple(change) },
    { weight: 1, arbitrary: fc.array(change, { minLength: 2, maxLength: 9 }) },
  ),
  { minLength: 12, maxLength: 30 },
);
export const setUp = fc.record({
  prefix: fc.constantFrom('app/', 'app/', 'app', 'app/a', ''),
  toPrefix: fc.constantFrom('copy/', 'app/', ''),
  leases: fc.constantFrom('keep' as const, 'none' as const),
  operationsMax: fc.constantFrom(2, 4, 128),
  slowness: fc.constantFrom(0, 2, 9),
});
export type SetUp = typeof setUp extends fc.Arbitrary<infer Value> ? Value : never;

/** Two clusters. After every transaction at the target, it must equal the filtered source at the revision that its checkpoint names. */
export class Pair {
  source = new MemoryEtcd({ clusterId: 1n });
  readonly target: MemoryEtcd;
  /** Keys of the target that another client has written. They are not compared. */
  readonly foreign = new Set<string>();
  readonly #setUp: SetUp;
  readonly #others: string[];

  constructor(given: SetUp) {
    this.#setUp = given;
    this.target = new MemoryEtcd({ ...given, clusterId: 2n, onWritten: () => this.expectEqual() });
    for (const [id, ttl] of TTLS) this.source.leases.set(id, ttl);
    this.target.commit(KEYS_OF_TARGET.map((key) => ({ key: Buffer.from(key), value: Buffer.from('own'), lease: 0n })));
    this.#others = KEYS_OF_TARGET.filter((key) => !key.startsWith(given.toPrefix) || key.startsWith(RESERVED));
  }

  /** Undefined while the target has only a part of a state. */
  get revision(): number | undefined {
    const stored = this.target.pairs().find(({ key }) => key.equals(checkpointKey('prod')));
    const { copying, part, revision } = JSON.parse(stored?.value.toString() ?? '{}') as Partial<Checkpoint>;
    return copying === true || part !== undefined ? undefined : revision;
  }

  write(changes: readonly Change[]): void {
    this.source.write(...changes);
  }

  /** Replaces the user's commands at the target, as `etcd-ops mirror pause` and similar commands do. */
  async writeRequests(requests: Omit<StoredRequests, 'version'>): Promise<void> {
    const target = new MirrorTarget(this.target.keys, { name: 'prod' });
    await target.load();
    await target.writeRequests({ version: 1, ...requests });
  }

  mirror(options: Pick<MirrorOptions, 'repository' | 'clock' | 'signal'> & Partial<MirrorOptions>): Mirror {
    const { prefix, toPrefix, leases } = this.#setUp;
    const mapping = new KeyMapping(prefix, toPrefix);
    return new Mirror({
      live: options.repository
        ? undefined
        : new LiveSource(this.source.keys, { mapping, mayBeOther: false, clock: options.clock }),
      name: 'prod',
      cluster: 'prod',
      mapping,
      keys: this.target.keys,
      leases,
      leaseUnknownTtlSeconds: 60,
      foreignWrites: 'refuse',
      // Only the first run may compare the whole range, which would hide a lost change.
      replace: this.target.revision === 2,
      isOtherCluster: true,
      delayMs: 0,
      pollMs: 1_000,
      logger: SILENT,
      metrics: SILENT,
      ...options,
    });
  }

  expectEqual(): void {
    if (this.revision === undefined) return;
    const { prefix, toPrefix, leases } = this.#setUp;
    const line = (key: string, { value }: { value: Buffer }, ttl = 0): string => `${key}=${value.toString()} ${ttl}`;
    const copies = this.source.pairs(this.revision).flatMap((row) => {
      const key = toPrefix + row.key.toString().slice(prefix.length);
      const isCopied = row.key.toString().startsWith(prefix) && key !== '' && !key.startsWith(RESERVED);
      return isCopied ? line(key, row, leases === 'keep' ? TTLS.get(row.lease) : 0) : [];
    });
    const found = this.target.pairs().map((row) => line(row.key.toString(), row, this.target.leases.get(row.lease)));
    const isCompared = (one: string): boolean => !this.foreign.has(one.split('=')[0]!);
    assert.deepEqual(
      found.filter((one) => !one.startsWith(`${RESERVED}prod`) && isCompared(one)).sort(),
      [...copies, ...this.#others.map((key) => `${key}=own 0`)].filter(isCompared).sort(),
    );
  }
}

/** Runs a mirror of the running source on a clock of its own. */
export function follow(pair: Pair, options: Partial<MirrorOptions> = {}) {
  const [stop, clock] = [new AbortController(), new ManualClock(Date.UTC(2026, 0))];
  // The pauses of a scan follow its real duration, and a checkpoint takes only whole milliseconds.
  const whole: Clock = { now: () => Math.floor(clock.now()), sleep: (ms, signal) => clock.sleep(ms, signal) };
  const mirror = pair.mirror({ repository: undefined, clock: whole, signal: stop.signal, ...options });
  let hasEnded = false;
  const ended = mirror.run().finally(() => {
    hasEnded = true;
    mirror[Symbol.dispose]();
  });
  ended.catch(() => undefined);
  const until = async (isDone = (): boolean => false): Promise<void> => {
    const isOver = (): boolean => hasEnded || isDone();
    for (let seconds = 0; !isOver(); seconds++) {
      if (seconds > 500) throw new Error(`The mirror stands at ${pair.revision} of ${pair.source.revision}`);
      await clock.advance(1_000);
    }
  };
  return { ended, until, clock, stop: () => stop.abort() };
}
