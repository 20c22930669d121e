import { setTimeout as delay } from 'node:timers/promises';
import { hardLoad, type HardLoadOperation } from '@etcd-ops/etcd-client/testing';
import { eventually } from '@etcd-ops/test-kit';
import { Keys } from '../../fixture/index.ts';
import type { ChaosWorld } from './chaos-world.ts';

export interface StormLoadOptions {
  seed: number;
  /** Compacts now and then, close to the head: a watcher that is down at that time misses revisions for good. */
  compact: boolean;
  /** Kinds of writes to leave out. */
  without?: readonly HardLoadOperation[];
  /** The pause between two bursts. */
  pauseMs?: number | undefined;
}

const BURST_OPERATIONS = 32;
const PAUSE_MS = 60;
/** A lighter load for tests, which share the machine with other tests. */
export const LIGHT_LOAD = { pauseMs: 250 };
const REQUEST_TIMEOUT_MS = 3_000;
const LAST_BURSTS = 3;
/** A value of this size does not fit into one message of the storm's NATS. */
const LARGE_VALUE_BYTES = 100_000;

/**
 * Writes of every kind, in bursts with pauses and at a bounded rate, until it is stopped. Errors from a cluster in trouble are expected.
 */
export class StormLoad {
  /** Revisions at which compactions were requested, whatever the answer. */
  readonly compactions: number[] = [];
  operations = 0;
  readonly #world: ChaosWorld;
  readonly #options: StormLoadOptions;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  #bursts = 0;

  constructor(world: ChaosWorld, options: StormLoadOptions) {
    this.#world = world;
    this.#options = options;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  /** Stops, and then writes a fixed amount to the healed cluster, so that a slow machine has as much to compare as a fast one. */
  async finish(): Promise<void> {
    await this.stop();
    for (let count = 0; count < LAST_BURSTS; count++) await eventually(() => this.#burst(++this.#bursts));
    await eventually(() => new Keys(this.#world.etcd).put('large', 'x'.repeat(LARGE_VALUE_BYTES)));
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const burst = ++this.#bursts;
      await this.#burst(burst, signal).catch(() => undefined);
      if (this.#options.compact && burst % 3 === 0) await this.#compact(burst).catch(() => undefined);
      await delay(this.#options.pauseMs ?? PAUSE_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #burst(burst: number, signal?: AbortSignal): Promise<void> {
    const report = await hardLoad({
      endpoints: this.#world.etcd.endpoints,
      seed: this.#options.seed * 1_000 + burst,
      operations: BURST_OPERATIONS,
      writers: 3,
      valueBytesMax: 150_000,
      without: ['compact', ...(this.#options.without ?? [])],
      ...(signal === undefined ? {} : { signal }),
      client: { defaultCallOptions: () => ({ deadline: Date.now() + REQUEST_TIMEOUT_MS }) },
    });
    this.operations += Object.values(report.done).reduce((sum, count) => sum + count, 0);
  }

  async #compact(burst: number): Promise<void> {
    const { direct, etcd } = this.#world;
    const member = direct.members()[burst % etcd.members.length]!;
    const { revision } = await member.linearizableRead({ timeoutMs: REQUEST_TIMEOUT_MS });
    const target = revision - (burst % 30);
    if (target < 2) return;
    this.compactions.push(target);
    await member.compact(target, { timeoutMs: REQUEST_TIMEOUT_MS });
  }
}
