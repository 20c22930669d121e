import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { EtcdKeys } from '@etcd-ops/etcd-client';

export const VALUE_BYTES = 3_000;
const KEYS = 1_000;
/** The last quarter of each value is random, and cannot be compressed. */
const TEXT = Buffer.alloc(0.75 * VALUE_BYTES, '{"kind":"Pod","metadata":{"name":"web","namespace":"shop"}}');

export interface SteadyLoad {
  perSecond: number;
  seconds: number;
  burst: number;
}

/** Rewrites objects of the size of a pod in one etcd. */
export class ObjectWriter implements Disposable {
  /** The newest revision that etcd has acknowledged. */
  revision = 1;
  readonly #keys: EtcdKeys;
  #serial = 0;

  constructor(endpoint: string) {
    this.#keys = new EtcdKeys({ endpoints: [endpoint] });
  }

  /** Writes one revision. */
  async write(objects = 1): Promise<void> {
    const puts = Array.from({ length: objects }, () => ({
      key: Buffer.from(`/bench/${this.#serial++ % KEYS}`),
      value: Buffer.concat([TEXT, randomBytes(VALUE_BYTES - TEXT.length)]),
      lease: 0n,
    }));
    const { revision } = await this.#keys.write([], puts);
    this.revision = Math.max(this.revision, revision);
  }

  /** Spaces bursts of single writes evenly, and makes up for a slow one. */
  async writeSteadily({ perSecond, seconds, burst }: SteadyLoad, signal: AbortSignal): Promise<void> {
    const begunMs = performance.now();
    let next = 0;
    const client = async (): Promise<void> => {
      for (let index = next++; index < perSecond * seconds; index = next++) {
        await delay(
          Math.max(0, begunMs + (1_000 * (index - (index % burst))) / perSecond - performance.now()),
          undefined,
          { signal },
        );
        await this.write();
      }
    };
    await Promise.all(Array.from({ length: 4 * burst }, client));
  }

  [Symbol.dispose](): void {
    this.#keys[Symbol.dispose]();
  }
}
