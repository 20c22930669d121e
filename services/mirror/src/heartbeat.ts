import { randomBytes } from 'node:crypto';
import { describeError, monotonicMs, repeatEvery, responseTimeout, type Clock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { signOfLifePrefix, type SignOfLife } from '@etcd-ops/etcd-client/mirror-records';

/** The TTL of the heartbeat key. A mirror that was killed is shown as running for at most this long. */
const TTL_SECONDS = 10;
const BEAT_MS = 2_000;
/**
 * The time without progress after which a mirror counts as stalled. A mirror that follows live changes reports progress every second, even
 * if its source is idle.
 */
const STALL_MS = 15_000;
/** After a failure, the mirror counts as stalled if it makes no progress for this long. */
const FAILING_MS = 4_000;
const FAILURE_LENGTH_MAX = 500;
const REVOKE_MS_MAX = 2_000;

export interface HeartbeatOptions {
  name: string;
  /** The client of the target cluster. */
  keys: Pick<EtcdKeys, 'grantLease' | 'renewLease' | 'revokeLease' | 'write'>;
  /** Time between two checks of the backups. */
  pollMs: number;
  /** Whether a copy is running. The mirror is not reported as stalled during a copy, which can read for minutes before it writes. */
  isCopying: () => boolean;
  clock: Clock;
}

/**
 * Keeps a heartbeat key with a lease at the target, which shows that this mirror is running. The key also shows when the mirror makes no
 * progress.
 */
export class Heartbeat implements AsyncDisposable {
  readonly #options: HeartbeatOptions;
  readonly #key: Buffer;
  readonly #stop = new AbortController();
  #progressMs: number;
  #failure: string | undefined;
  #lease = 0n;
  /** The value that was last written to the heartbeat key. */
  #lastValue = '';
  #beating: Promise<void> | undefined;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
    this.#key = Buffer.from(`${signOfLifePrefix(options.name)}${randomBytes(8).toString('hex')}`);
    this.#progressMs = monotonicMs(options.clock);
  }

  /** Starts the heartbeat. It MUST NOT be called before the mirror is allowed to write to its target. Further calls have no effect. */
  async start(): Promise<void> {
    if (this.#beating !== undefined) return;
    this.progress();
    const first = this.#beat();
    this.#beating = first.then(() =>
      repeatEvery(() => this.#beat(), { everyMs: BEAT_MS, clock: this.#options.clock, signal: this.#stop.signal }),
    );
    await first;
  }

  /** Records that the mirror has written changes, or has found that there are no changes to write. */
  progress(): void {
    this.#progressMs = monotonicMs(this.#options.clock);
    this.#failure = undefined;
  }

  failed(error: unknown): void {
    this.#failure = describeError(error).slice(0, FAILURE_LENGTH_MAX);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#beating;
    if (this.#lease === 0n) return;
    // Do not use the mirror's abort signal, which is already aborted. If revoking the lease fails, the lease expires by itself.
    const options = { signal: responseTimeout(REVOKE_MS_MAX) };
    await this.#options.keys.revokeLease(this.#lease, options).catch(() => undefined);
  }

  async #beat(): Promise<void> {
    const { keys } = this.#options;
    try {
      // A TTL of 0 or less means that the lease has expired, and the key with it.
      if (this.#lease === 0n || (await keys.renewLease(this.#lease)) <= 0) {
        this.#lease = await keys.grantLease(TTL_SECONDS);
        this.#lastValue = '';
      }
      const signText = JSON.stringify(this.#signOfLife());
      if (signText === this.#lastValue) return;
      const { outcome } = await keys.write([], [{ key: this.#key, value: Buffer.from(signText), lease: this.#lease }]);
      if (outcome === 'done') this.#lastValue = signText;
    } catch {
      // Ignore the error, because the mirror's main loop reports failures of the target. The next heartbeat tries again.
    }
  }

  #signOfLife(): SignOfLife {
    const { clock, pollMs, isCopying } = this.#options;
    const limitMs = this.#failure === undefined ? STALL_MS + pollMs : FAILING_MS;
    const isStalled = !isCopying() && monotonicMs(clock) - this.#progressMs > limitMs;
    return { version: 1, isStalled, failure: isStalled ? this.#failure : undefined };
  }
}
