import type { Keys } from '../../../fixture/index.ts';
import { WRITE_PERIOD_MS } from '../periods.ts';

/** A client of etcd that remembers what etcd has acknowledged. */
export class Application implements Disposable {
  /** The highest revision that etcd has acknowledged. */
  ackedRevision = 0;
  /** When etcd last acknowledged a request. */
  ackedMs = Date.now();
  readonly #timer: NodeJS.Timeout;

  /**
   * @param member Returns a member that is running, if there is one.
   * @param isIdle The application only reads. Such a read is linearizable, so it needs a quorum as a write does.
   */
  constructor(member: () => Keys, { isIdle = false } = {}) {
    let writes = 0;
    const request = (): Promise<number> =>
      isIdle ? member().revision() : member().put(`/application/${++writes}`, 'value');
    const note = (revision: number): void => {
      this.ackedRevision = Math.max(this.ackedRevision, revision);
      this.ackedMs = Date.now();
    };
    // The drill stops etcd, so requests may fail.
    this.#timer = setInterval(() => void request().then(note, () => undefined), WRITE_PERIOD_MS);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
