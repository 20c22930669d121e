import { randomUUID } from 'node:crypto';
import { isNotPermitted, SENDER_KEY, senderLeases, type Bus } from '@etcd-ops/bus';
import { repeatEvery } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

const RENEW_MS = 3_000;
/** The lease expires after this many reads without a renewal. No clock is used, so neither clock skew nor a NATS outage expires it. */
const MISSED_RENEWALS_MAX = 4;

/**
 * Elects the scheduler that sends notifications. The holder keeps the lease while NATS is unreachable, so that exactly one scheduler
 * reports the outage.
 */
export class SenderLease {
  readonly #bus: Bus;
  readonly #standsBack: () => boolean;
  readonly #id = randomUUID();
  /** The revision of the lease entry when it was last read or written. It is undefined until this scheduler has seen an entry. */
  #seenRevision: number | undefined;
  #missedRenewals = 0;
  #termCount = 0;
  #isHeld = false;

  /**
   * @param standsBack Returns true if this scheduler should leave the lease to another scheduler. That is the case if the notification
   * settings name a file that only the other scheduler has.
   */
  constructor(bus: Bus, standsBack = (): boolean => false) {
    this.#standsBack = standsBack;
    this.#bus = bus;
  }

  /** Returns a number that changes each time this scheduler takes the lease, or undefined while this scheduler does not hold the lease. */
  get term(): number | undefined {
    return this.#isHeld ? this.#termCount : undefined;
  }

  /** Takes or renews the lease regularly, until the signal is aborted. */
  async keep(clock: Clock, signal: AbortSignal): Promise<void> {
    await repeatEvery(() => this.contend(), { everyMs: RENEW_MS, atOnce: true, signal, clock });
  }

  /** Makes one attempt to take or renew the lease. */
  async contend(): Promise<void> {
    if (this.#standsBack()) return await this.release();
    const isHeld = await this.#tryAcquire().catch((error: unknown) => {
      this.#missedRenewals = 0;
      // Decide whether to send notifications although the lease could not be read or written. The holder of the lease keeps sending. A
      // scheduler that has never been able to read the lease also sends, and so does one whose NATS user may not use the lease. Several
      // schedulers may then send, but their shared JetStream consumer delivers each event to only one of them.
      return this.#isHeld || isNotPermitted(error) || this.#seenRevision === undefined;
    });
    if (isHeld && !this.#isHeld) this.#termCount++;
    this.#isHeld = isHeld;
  }

  /** Releases the lease, so that another scheduler can take over at once. */
  async release(): Promise<void> {
    if (!this.#isHeld || this.#seenRevision === undefined || !this.#bus.connected) return;
    this.#isHeld = false;
    // An entry without a `holder` is a free lease.
    await senderLeases(this.#bus)
      .update(SENDER_KEY, { version: 1 }, this.#seenRevision)
      .catch(() => undefined);
  }

  async #tryAcquire(): Promise<boolean> {
    if (!this.#bus.connected) throw new Error('NATS is unreachable');
    const leases = senderLeases(this.#bus);
    const entry = await leases.get(SENDER_KEY);
    // After NATS has lost its data, the previous holder gets the lease first, because only that scheduler still has the record of what was
    // sent.
    const isFree =
      entry === undefined
        ? this.#isHeld || this.#seenRevision === undefined
        : (entry.value.holder ?? this.#id) === this.#id;
    // An entry that is missing or unchanged since the last read has not been renewed.
    this.#missedRenewals = entry === undefined || entry.revision === this.#seenRevision ? this.#missedRenewals + 1 : 0;
    this.#seenRevision = entry?.revision ?? this.#seenRevision;
    if (!isFree && this.#missedRenewals < MISSED_RENEWALS_MAX) return false;
    const lease = { version: 1, holder: this.#id } as const;
    // Both writes are conditional, and return undefined if another scheduler was faster.
    const writtenRevision = await (entry === undefined
      ? leases.create(SENDER_KEY, lease)
      : leases.update(SENDER_KEY, lease, entry.revision));
    this.#seenRevision = writtenRevision ?? this.#seenRevision;
    return writtenRevision !== undefined;
  }
}
