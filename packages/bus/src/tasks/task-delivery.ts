import { stretched } from '@etcd-ops/core';
import type { Msg } from 'nats';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';

const ACK_TRIES_MAX = 3;
const NANOS_PER_MS = 1_000_000;

/** One delivery of a task from the work queue. Its methods send the acknowledgements that JetStream understands. */
export class TaskDelivery {
  readonly #bus: Bus;
  readonly #message: Msg;
  /** Sequence in the work queue. */
  readonly sequence: number;
  /**
   * How often the task has been delivered, starting at 1. The true number may be higher, because a standalone NATS server can lose part of
   * the count when it is killed.
   */
  readonly deliveries: number;
  #settled = false;

  constructor(bus: Bus, message: Msg) {
    this.#bus = bus;
    this.#message = message;
    // $JS.ACK.<stream>.<consumer>.<delivered>.<stream seq>...; newer servers put domain and account before the stream.
    const tokens = (message.reply ?? '').split('.');
    const deliveriesIndex = tokens.length === 9 ? 4 : 6;
    this.deliveries = Number(tokens[deliveriesIndex]);
    this.sequence = Number(tokens[deliveriesIndex + 1]);
  }

  get subject(): string {
    return this.#message.subject;
  }

  get text(): string {
    return this.#message.string();
  }

  get settled(): boolean {
    return this.#settled;
  }

  /** Sends a heartbeat, which resets the redelivery timer. */
  working(): void {
    if (!this.#settled) this.#sendUnconfirmed('+WPI');
  }

  /** Hands the task back for redelivery after the delay. */
  nak(delayMs: number): void {
    if (this.#settled) return;
    this.#settled = true;
    // The server parses whole nanoseconds only; with a fraction it would redeliver at once.
    const delay = Math.round(delayMs) * NANOS_PER_MS;
    this.#sendUnconfirmed(delay > 0 ? `-NAK ${JSON.stringify({ delay })}` : '-NAK');
  }

  /**
   * Removes the task from the queue without a result, and waits for the confirmation like `ack`. No reason is sent, because nats-server 2.9
   * does not recognise a termination that includes a reason.
   */
  async term(): Promise<void> {
    await this.#sendConfirmed('+TERM');
  }

  /**
   * Removes the task from the queue, and waits for the server's confirmation. The queue holds one task per subject, so the next task on
   * this subject can be queued only after that confirmation.
   */
  async ack(): Promise<void> {
    await this.#sendConfirmed('+ACK');
  }

  async #sendConfirmed(body: string): Promise<void> {
    this.#settled = true;
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#bus.nc.request(this.#message.reply!, body, { timeout: stretched(this.#bus.requestTimeoutMs) });
        return;
      } catch (error) {
        if (attempt >= ACK_TRIES_MAX) throw toBusError(error, `Acknowledging ${this.#message.subject}`);
        await this.#bus.whenConnected();
      }
    }
  }

  #sendUnconfirmed(body: string): void {
    // Send nothing on a closed connection, where the call would throw. The task is then redelivered after its acknowledgement timeout.
    if (!this.#bus.nc.isClosed()) this.#message.respond(body);
  }
}
