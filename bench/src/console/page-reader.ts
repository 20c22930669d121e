import { once } from 'node:events';
import { Agent, request, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';

export interface Timing {
  what: 'fleet' | 'tree' | 'value' | 'timeline';
  ms: number;
  /** The size of the response as transferred. */
  bytes: number;
}

interface PageReaderOptions {
  address: string;
  user: string;
  password: string;
  cluster: string;
  /** The point in time whose keys are read. */
  moment: string;
  signal: AbortSignal;
}

/** How often the list of clusters is read. The console's pages use the same period. */
const FLEET_MS = 5_000;

/** Sends the requests of a browser with an open page. It does not parse the responses, because a browser does that on another machine. */
export class PageReader {
  readonly timings: Timing[] = [];
  /** Events of the live view. */
  events = 0;
  readonly #options: PageReaderOptions;
  readonly #agent = new Agent({ keepAlive: true });
  #cookie = '';

  constructor(options: PageReaderOptions) {
    this.#options = options;
  }

  get cookie(): string {
    return this.#cookie;
  }

  async signIn(): Promise<void> {
    const { user, password } = this.#options;
    const answer = await this.#send('session', JSON.stringify({ user, password }));
    this.#cookie = String(answer.headers['set-cookie']?.[0]).split(';')[0]!;
    await buffer(answer);
  }

  /** Waits until the point in time has been opened for reading. */
  async openMoment(): Promise<void> {
    for (;;) {
      const answer = await this.#send(this.#ofMoment(''));
      const body = await buffer(answer);
      const plain = answer.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body;
      const { state } = JSON.parse(plain.toString()) as { state: string };
      if (state === 'open') return;
      if (answer.statusCode !== 200) throw new Error(plain.toString());
      await delay(300, undefined, { signal: this.#options.signal });
    }
  }

  /** Reads the list of clusters, and the keys at the point in time, until the signal aborts. */
  async read(): Promise<void> {
    const { signal, cluster } = this.#options;
    try {
      await delay(Math.random() * FLEET_MS, undefined, { signal });
      for (let round = 0; !signal.aborted; round++) {
        const beganMs = performance.now();
        await this.#time('fleet', 'fleet');
        await this.#time('tree', this.#ofMoment('/tree?limit=1000&node=L3JlZ2lzdHJ5L2JlbmNoLw'));
        const key = `/registry/bench/${String(Math.floor(Math.random() * 10_000)).padStart(9, '0')}`;
        await this.#time('value', this.#ofMoment(`/value?key=${encodeURIComponent(key)}`));
        if (round % 3 === 0) await this.#time('timeline', `clusters/${cluster}/timeline`);
        await delay(Math.max(0, FLEET_MS - (performance.now() - beganMs)), undefined, { signal });
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#agent.destroy();
    }
  }

  /** Follows the changes of the running cluster, over a connection of its own. */
  async follow(): Promise<void> {
    const { cluster, signal } = this.#options;
    try {
      const answer = await this.#send(`clusters/${cluster}/live/watch?prefix=`);
      if (answer.statusCode !== 200) throw new Error((await buffer(answer)).toString());
      for await (const part of answer.setEncoding('utf8')) this.events += (part as string).split('\ndata: ').length - 1;
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  #ofMoment(rest: string): string {
    return `clusters/${this.#options.cluster}/moments/${this.#options.moment}${rest}`;
  }

  async #time(what: Timing['what'], path: string): Promise<void> {
    const beganMs = performance.now();
    const answer = await this.#send(path);
    const body = await buffer(answer);
    if (answer.statusCode !== 200) throw new Error(`${path}: ${answer.statusCode} ${body.toString()}`);
    this.timings.push({ what, ms: performance.now() - beganMs, bytes: body.length });
  }

  async #send(path: string, body?: string): Promise<IncomingMessage> {
    const { address, signal } = this.#options;
    const sent = request(`${address}/api/v1/${path}`, {
      method: body === undefined ? 'GET' : 'POST',
      agent: this.#agent,
      signal,
      headers: {
        cookie: this.#cookie,
        'accept-encoding': 'gzip, deflate, br',
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      },
    });
    sent.end(body);
    const [answer] = (await once(sent, 'response', { signal })) as [IncomingMessage];
    return answer;
  }
}
