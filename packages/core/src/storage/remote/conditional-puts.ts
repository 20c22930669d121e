import type { RemoteBucket } from './remote-bucket.ts';

/**
 * Number of accepted trials after which the server counts as ignoring the condition. One is not enough, because a retry in the layer below
 * may hide a refusal: the existing object then looks like the result of its earlier attempt.
 */
const TRIALS = 3;

/**
 * Puts that must not replace an object. A server that does not know the condition would ignore it, and two writers would both believe that
 * they created the object. The condition is therefore tested before it is trusted: the first created object is put again with the same
 * bytes, which a server that honours the condition refuses. On other servers, existence can only be checked beforehand.
 */
export class ConditionalPuts {
  readonly #bucket: RemoteBucket;
  /** Whether the server honours `ifAbsent`; undefined until a trial has shown it. */
  #known: 'yes' | 'no' | undefined;
  #trial: Promise<unknown> | undefined;

  constructor(bucket: RemoteBucket) {
    this.#bucket = bucket;
    if (!bucket.conditionalPut) this.#known = 'no';
  }

  /** False once the server is known to ignore the condition. */
  get supported(): boolean {
    return this.#known !== 'no';
  }

  async put(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'created' | 'exists'> {
    while (this.#known === undefined && this.#trial !== undefined) await this.#trial;
    if (this.#known === undefined) {
      const trial = this.#try(key, body, signal);
      this.#trial = trial.catch(() => undefined);
      try {
        return await trial;
      } finally {
        this.#trial = undefined;
      }
    }
    if (this.#known === 'no') return await this.#putAfterStat(key, body, signal);
    return (await this.#bucket.put(key, body, { signal, ifAbsent: true })) === 'created' ? 'created' : 'exists';
  }

  async #try(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'created' | 'exists'> {
    if ((await this.#bucket.stat(key, { signal })) !== undefined) return 'exists';
    const first = await this.#bucket.put(key, body, { signal, ifAbsent: true });
    if (first === 'exists') this.#known = 'yes';
    if (first !== 'unsupported') {
      // The object is stored already, so an error of the trial does not fail the put; the next put repeats the trial.
      if (first === 'created') this.#known = await this.#isHonoured(key, body, signal).catch(() => undefined);
      return first;
    }
    this.#known = 'no';
    return await this.#putAfterStat(key, body, signal);
  }

  async #isHonoured(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'yes' | 'no'> {
    for (let trial = 0; trial < TRIALS; trial++) {
      if ((await this.#bucket.put(key, body, { signal, ifAbsent: true })) === 'exists') return 'yes';
    }
    return 'no';
  }

  async #putAfterStat(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'created' | 'exists'> {
    if ((await this.#bucket.stat(key, { signal })) !== undefined) return 'exists';
    await this.#bucket.put(key, body, { signal });
    return 'created';
  }
}
