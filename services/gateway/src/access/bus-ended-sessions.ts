import { endedSessions, type Bus } from '@etcd-ops/bus';
import { repeatEvery } from '@etcd-ops/core';
import type { EndedSessions, Ending } from './ended-sessions.ts';

const RETRY_MS = 1_000;

/**
 * Shares sign-outs between the replicas of the gateway through a NATS KV bucket, which each replica watches. Entries expire after the
 * maximum lifetime of a session.
 */
export class BusEndedSessions implements EndedSessions, Disposable {
  readonly #bus: Bus;
  readonly #endings = new Map<string, number>();
  readonly #stop = new AbortController();

  private constructor(bus: Bus) {
    this.#bus = bus;
  }

  /** Opens the bucket, and waits until all existing sign-outs are loaded. Without that wait, a signed-out session could be accepted. */
  static async open(bus: Bus): Promise<BusEndedSessions> {
    const sessions = new BusEndedSessions(bus);
    for (const { key, value } of await endedSessions(bus).entries()) sessions.#endings.set(key, value.atMs);
    void sessions.#follow();
    return sessions;
  }

  async end({ key, atMs }: Ending): Promise<void> {
    this.#endings.set(key, atMs);
    await endedSessions(this.#bus).put(key, { version: 1, atMs });
  }

  endedAtMs(key: string): number | undefined {
    return this.#endings.get(key);
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #follow(): Promise<void> {
    const { signal } = this.#stop;
    const follow = async (): Promise<void> => {
      try {
        for await (const change of endedSessions(this.#bus).watch({ signal })) {
          if (change.kind === 'put') this.#endings.set(change.entry.key, change.entry.value.atMs);
        }
      } catch {
        // Ignore the error. The next watch delivers all entries again, so no sign-out is missed.
      }
    };
    await repeatEvery(follow, { everyMs: RETRY_MS, atOnce: true, signal });
  }
}
