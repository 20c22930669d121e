import { once } from 'node:events';
import { Agent, createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

export interface LinkSettings {
  latencyMs: number;
  /** The rate of each connection. */
  bytesPerSecond?: number;
  /**
   * Holds all answers until no request has come for the latency. A busy processor then does not turn concurrent requests into sequential
   * ones, so round trips can be counted, but times mean nothing.
   */
  isInLockstep?: boolean;
}

export interface SeenRequest {
  /** The number of the request's round trip: one more than the highest round trip that had been answered when the request arrived. */
  roundTrip: number;
  method: string;
  url: string;
  range: string | undefined;
  isListing: boolean;
  bytes: number;
}

/** An HTTP proxy that makes a store distant, and records each request with its round trip. */
export class CountingLink implements AsyncDisposable {
  readonly #server = createServer({ keepAliveTimeout: 0 });
  /** The store closes idle connections. A request that met such a close would be repeated by its client, and be counted twice. */
  readonly #agent = new Agent({ keepAlive: false });
  #settings: LinkSettings = { latencyMs: 0 };
  #seen: SeenRequest[] = [];
  #answered = 0;
  #step: { ended: Promise<void>; timer: NodeJS.Timeout } | undefined;

  static async start(target: string): Promise<CountingLink> {
    const link = new CountingLink();
    link.#server.on('request', (asked, response) => {
      link.#relay(target, asked, response).catch(() => response.destroy());
    });
    await once(link.#server.listen(0, '127.0.0.1'), 'listening');
    return link;
  }

  get endpoint(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Returns the requests of some work. */
  async record(settings: LinkSettings, work: () => Promise<unknown>): Promise<SeenRequest[]> {
    [this.#settings, this.#seen, this.#answered] = [settings, [], 0];
    try {
      await work();
      return [...this.#seen];
    } finally {
      this.#settings = { latencyMs: 0 };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
  }

  async #relay(target: string, asked: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '', headers } = asked;
    const { latencyMs, bytesPerSecond, isInLockstep } = this.#settings;
    const isListing = /[?&](?:list-type|versions)\b/.test(url);
    const seen = { roundTrip: this.#answered + 1, method, url, range: headers.range, isListing, bytes: 0 };
    this.#seen.push(seen);
    const travelled = delay(latencyMs);
    const single = { method, headers: { ...headers, connection: 'close' }, agent: this.#agent };
    const passed = asked.pipe(request(target + url, single));
    const [answer] = (await once(passed, 'response')) as [IncomingMessage];
    const body = await buffer(answer);
    await (isInLockstep === true ? this.#endOfStep() : travelled);
    if (bytesPerSecond !== undefined) await delay((1_000 * body.length) / bytesPerSecond);
    seen.bytes = body.length;
    this.#answered = Math.max(this.#answered, seen.roundTrip);
    response.writeHead(answer.statusCode!, { ...answer.headers, connection: 'keep-alive' }).end(body);
  }

  async #endOfStep(): Promise<void> {
    if (this.#step === undefined) {
      const { promise: ended, resolve } = Promise.withResolvers<void>();
      const end = (): void => resolve((this.#step = undefined));
      this.#step = { ended, timer: setTimeout(end, this.#settings.latencyMs) };
    }
    this.#step.timer.refresh();
    await this.#step.ended;
  }
}

export function totalsOf(seen: readonly SeenRequest[]): { roundTrips: number; requests: number; bytes: number } {
  return {
    roundTrips: seen.reduce((highest, { roundTrip }) => Math.max(highest, roundTrip), 0),
    requests: seen.length,
    bytes: seen.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}
