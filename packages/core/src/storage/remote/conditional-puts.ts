import type { RemoteBucket } from './remote-bucket.ts';

/**
 * The number of test puts that a server must wrongly accept before it is considered to ignore the "if absent" condition. One test is not
 * enough, because a retried put can look accepted although the server rejected it. After a retry, `retrying-bucket.ts` assumes that an
 * existing object with the same content was created by its own earlier attempt.
 */
const TRIALS = 3;

/**
 * Implements puts that must not overwrite an object. A server that does not support the "if absent" condition may ignore it, and two
 * callers would then both get `created`. To test the server, this class repeats its first successful put with the same bytes. A server that
 * honours the condition rejects the repeat. If the server does not, this class falls back to checking whether an object exists before
 * writing it.
 */
export class ConditionalPuts {
  readonly #bucket: RemoteBucket;
  /** Whether the server honours `ifAbsent`. It is undefined until a test has shown the answer. */
  #honoursCondition: 'yes' | 'no' | undefined;
  #trial: Promise<unknown> | undefined;

  constructor(bucket: RemoteBucket) {
    this.#bucket = bucket;
    if (!bucket.conditionalPut) this.#honoursCondition = 'no';
  }

  /** False once the server is known to ignore the condition. */
  get supported(): boolean {
    return this.#honoursCondition !== 'no';
  }

  async put(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'created' | 'exists'> {
    // Only one put at a time runs the test. The others wait for its answer.
    while (this.#honoursCondition === undefined && this.#trial !== undefined) await this.#trial;
    if (this.#honoursCondition === undefined) {
      const trial = this.#putAndTest(key, body, signal);
      this.#trial = trial.catch(() => undefined);
      try {
        return await trial;
      } finally {
        this.#trial = undefined;
      }
    }
    if (this.#honoursCondition === 'no') return await this.#putAfterStat(key, body, signal);
    return (await this.#bucket.put(key, body, { signal, ifAbsent: true })) === 'created' ? 'created' : 'exists';
  }

  async #putAndTest(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'created' | 'exists'> {
    // An untested server might overwrite an existing object.
    if ((await this.#bucket.stat(key, { signal })) !== undefined) return 'exists';
    const outcome = await this.#bucket.put(key, body, { signal, ifAbsent: true });
    if (outcome === 'exists') this.#honoursCondition = 'yes';
    // `unsupported` means that the server has refused the condition itself.
    if (outcome !== 'unsupported') {
      // The object is already stored, so an error in the test does not fail the put. The next put repeats the test.
      if (outcome === 'created') {
        this.#honoursCondition = await this.#testCondition(key, body, signal).catch(() => undefined);
      }
      return outcome;
    }
    this.#honoursCondition = 'no';
    return await this.#putAfterStat(key, body, signal);
  }

  async #testCondition(key: string, body: Uint8Array, signal: AbortSignal | undefined): Promise<'yes' | 'no'> {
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
