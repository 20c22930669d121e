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
  /** Position to continue from: a browser that reconnects sends its last one, which arrives as `after`. */
  id?: string | undefined;
  /** Default: `message`. */
  name?: string | undefined;
  /** Sent as JSON. */
  data: unknown;
}

export interface EventStreamStart {
  after: string | undefined;
  /** Aborts when the browser leaves or the session ends. Stop reading the source then. */
  signal: AbortSignal;
}

export interface EventStreamOptions {
  heartbeatMs?: number;
}

/** Shorter than the idle timeout of common proxies (nginx: 60 s). */
const HEARTBEAT_MS = 15_000;
/** Ends streams of readers that stopped reading without closing the connection. Browsers reconnect by themselves. */
const LIFETIME_MS = 3_600_000;
const RECONNECT_MS = 2_000;
const STREAMS_MAX = 24;

const openStreams = new WeakMap<Session, number>();

/**
 * Answers with server-sent events. The next event is only taken from `read` when the browser has received the last one, so a slow reader
 * slows down the source: give `read` a source that waits or has a limit. A failure of the source becomes the event `problem`, the last one.
 * @throws HttpProblem TOO_MANY_STREAMS
 */
export function sendEvents(
  request: FastifyRequest,
  reply: FastifyReply,
  read: (start: EventStreamStart) => AsyncIterable<StreamEvent>,
  { heartbeatMs = HEARTBEAT_MS }: EventStreamOptions = {},
): FastifyReply {
  // The browser left while its session was checked: there will be no event that ends the stream.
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
  const body = Readable.from(frames(events, { signal, heartbeatMs, problemOf: (error) => request.problemOf(error) }), {
    highWaterMark: 1,
  });
  signal.addEventListener('abort', () => void body.destroy(), { once: true });
  // The body itself closes only once its generator has ended, which waits for this signal.
  reply.raw.once('close', () => {
    openStreams.set(session, openStreams.get(session)! - 1);
    closed.abort();
  });
  // Proxies such as nginx would otherwise collect events before passing them on.
  return reply.type('text/event-stream').header('x-accel-buffering', 'no').send(body);
}

interface FrameOptions {
  signal: AbortSignal;
  heartbeatMs: number;
  problemOf: (error: unknown) => Problem;
}

async function* frames(
  events: AsyncIterable<StreamEvent>,
  { signal, heartbeatMs, problemOf }: FrameOptions,
): AsyncGenerator<string> {
  yield `retry: ${RECONNECT_MS}\n\n`;
  const source = events[Symbol.asyncIterator]();
  try {
    let next = source.next();
    while (!signal.aborted) {
      const result = await withTimeout(next, heartbeatMs, { signal });
      if (result === undefined) {
        yield ':\n\n';
        continue;
      }
      if (result.done === true) return;
      yield frame(result.value);
      next = source.next();
    }
  } catch (error) {
    if (!signal.aborted) yield frame({ name: 'problem', data: problemOf(error) });
  } finally {
    // A source that waits for its next event ends by the signal, so this must not wait for it.
    void source.return?.().catch(() => undefined);
  }
}

/** JSON has no line breaks, so each event has one line of data. */
function frame({ id, name, data }: StreamEvent): string {
  const lines = [
    ...(id === undefined ? [] : [`id: ${id}`]),
    ...(name === undefined ? [] : [`event: ${name}`]),
    `data: ${JSON.stringify(data)}`,
  ];
  return `${lines.join('\n')}\n\n`;
}
