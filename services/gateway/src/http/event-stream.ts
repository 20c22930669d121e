import { Readable } from 'node:stream';
import { withTimeout } from '@etcd-ops/core';
import type { Problem } from '@etcd-ops/http-api';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Session } from '../access/session.ts';
import { HttpProblem } from './refusal.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** Describes an error in the language of the request. */
    problemOf(error: unknown): Problem;
  }
}

export interface StreamEvent {
  /**
   * The position of this event in the stream. When a browser reconnects, it sends the position of the last event that it received. That
   * position is passed to the event source as `after`.
   */
  id?: string | undefined;
  /** The event name. The default is `message`. */
  name?: string | undefined;
  /** The payload, which is sent as JSON. */
  data: unknown;
}

export interface EventStreamStart {
  after: string | undefined;
  /** Aborts when the browser disconnects or the session ends. The source of the events must then stop. */
  signal: AbortSignal;
}

export interface EventStreamOptions {
  heartbeatMs?: number;
}

/** The heartbeat interval. It is shorter than the idle timeout of common proxies, such as the 60 s of nginx. */
const HEARTBEAT_MS = 15_000;
/**
 * The maximum lifetime of a stream. The limit frees the streams of clients that stopped reading without disconnecting. Browsers reconnect
 * automatically.
 */
const LIFETIME_MS = 3_600_000;
const RECONNECT_MS = 2_000;
/** The maximum number of open streams per session. */
const STREAMS_MAX = 24;

const openStreams = new WeakMap<Session, number>();

/**
 * Responds with server-sent events. The next event is taken from `read` only after the browser has received the previous event. `read` must
 * therefore be able to wait for a slow client, or limit its own buffer. If `read` fails, a final `problem` event is sent.
 * @throws HttpProblem TOO_MANY_STREAMS
 */
export function sendEvents(
  request: FastifyRequest,
  reply: FastifyReply,
  read: (start: EventStreamStart) => AsyncIterable<StreamEvent>,
  { heartbeatMs = HEARTBEAT_MS }: EventStreamOptions = {},
): FastifyReply {
  // The browser may have disconnected while its sign-in was being checked. Stop here, because no `close` event would come to end the
  // stream.
  if (reply.raw.destroyed) return reply.hijack();
  const { session, headers } = request;
  const open = openStreams.get(session) ?? 0;
  if (open >= STREAMS_MAX) throw new HttpProblem('TOO_MANY_STREAMS');
  openStreams.set(session, open + 1);
  const closed = new AbortController();
  // oxlint-disable-next-line etcd-ops/no-plain-timeout -- This is a lifetime, and nothing is awaited.
  const signal = AbortSignal.any([closed.signal, session.ended, AbortSignal.timeout(LIFETIME_MS)]);
  const after = headers['last-event-id'];
  const events = read({ after: Array.isArray(after) ? after[0] : after, signal });
  const body = Readable.from(
    streamChunks(events, {
      signal,
      heartbeatMs,
      onEvent: request.recordEvents(signal),
      problemOf: (error) => request.problemOf(error),
    }),
    {
      highWaterMark: 1,
    },
  );
  signal.addEventListener('abort', () => void body.destroy(), { once: true });
  // Listen for `close` on the raw response instead of the body. The body closes only after its generator has ended, and the generator ends
  // only after this handler has aborted the signal.
  reply.raw.once('close', () => {
    openStreams.set(session, openStreams.get(session)! - 1);
    closed.abort();
  });
  // Disable buffering, because proxies such as nginx would otherwise hold events back.
  return reply.type('text/event-stream').header('x-accel-buffering', 'no').send(body);
}

interface FrameOptions {
  signal: AbortSignal;
  heartbeatMs: number;
  /** Receives the data of each event before it is sent. */
  onEvent: (data: unknown) => void;
  problemOf: (error: unknown) => Problem;
}

async function* streamChunks(
  events: AsyncIterable<StreamEvent>,
  { signal, heartbeatMs, onEvent, problemOf }: FrameOptions,
): AsyncGenerator<string> {
  yield `retry: ${RECONNECT_MS}\n\n`;
  const source = events[Symbol.asyncIterator]();
  try {
    let next = source.next();
    while (!signal.aborted) {
      const result = await withTimeout(next, heartbeatMs, { signal });
      // No event has come in time, so a comment line is sent as the heartbeat. The same `next` is awaited again.
      if (result === undefined) {
        yield ':\n\n';
        continue;
      }
      if (result.done === true) return;
      onEvent(result.value.data);
      yield formatEvent(result.value);
      next = source.next();
    }
  } catch (error) {
    if (!signal.aborted) yield formatEvent({ name: 'problem', data: problemOf(error) });
  } finally {
    // Do not await the source: if it is waiting for its next event, only the abort signal ends it.
    void source.return?.().catch(() => undefined);
  }
}

/** Formats one event. Its data fits on one line, because serialised JSON has no line breaks. */
function formatEvent({ id, name, data }: StreamEvent): string {
  const lines = [
    ...(id === undefined ? [] : [`id: ${id}`]),
    ...(name === undefined ? [] : [`event: ${name}`]),
    `data: ${JSON.stringify(data)}`,
  ];
  return `${lines.join('\n')}\n\n`;
}
