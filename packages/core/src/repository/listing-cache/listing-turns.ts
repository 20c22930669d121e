import { isStoreOutage, type EtcdOpsError } from '../../base/errors.ts';
import { Semaphore } from '../../base/semaphore.ts';

interface Turn extends Disposable {
  /**
   * Runs the caller's requests to the store. If the store was found unavailable while the caller waited, that error is thrown instead. A
   * listing retries for many seconds before it fails, so the last caller would wait for minutes if each of them repeated it.
   */
  run(requests: () => Promise<void>): Promise<void>;
}

/** Lets only one caller list at a time, so that an older listing never replaces a newer one. */
export class ListingTurns {
  readonly #semaphore = new Semaphore(1);
  /** The error of the last listing that failed because the store was unavailable. */
  #outage: EtcdOpsError | undefined;

  /** @throws EtcdOpsError CANCELLED */
  async take(signal: AbortSignal | undefined): Promise<Turn> {
    const earlierOutage = this.#outage;
    const permit = await this.#semaphore.take(signal);
    return {
      run: async (requests) => {
        if (this.#outage !== undefined && this.#outage !== earlierOutage) throw this.#outage;
        try {
          await requests();
        } catch (error) {
          if (isStoreOutage(error)) this.#outage = error;
          throw error;
        }
      },
      [Symbol.dispose]: () => permit[Symbol.dispose](),
    };
  }
}
