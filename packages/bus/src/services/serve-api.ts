import { EtcdOpsError, firstFailure, responseTimeout, stretched } from '@etcd-ops/core';
import { ErrorCode, headers, nanos, NatsError, type Service, type ServiceMsg } from 'nats';
import { z } from 'zod';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import type { Failure } from '../messages/failure.ts';
import { API_NAME } from '../names.ts';
import { failureOf } from '../tasks/failure-of.ts';
import { type ApiErrorBody, errorBody, FACTS_HEADER, statusOf } from './api-error.ts';
import { invalidRequest } from './invalid-request.ts';
import { parseRequestText, PLAIN_HEADER } from './request-text.ts';

/** Statistics that the client library keeps per endpoint and shows in `nats micro stats`. */
interface EndpointStats {
  name: string;
  num_requests: number;
  num_errors: number;
  processing_time: number;
  average_processing_time: number;
  last_error?: string;
}

interface ReceivedRequest {
  subject: string;
  /** The fields as they were sent, before the schema has read them. */
  body: unknown;
  /** The request has `PLAIN_HEADER`. */
  isPlain: boolean;
}

/** A request whose answer or refusal is ready. */
export interface AnsweredRequest {
  endpoint: ApiEndpoint;
  text: string;
  elapsedMs: number;
  /** What its handler has thrown. */
  failure?: Failure | undefined;
}

export interface ApiEndpoint<Request = unknown, Answer = unknown> {
  /** Last token of the subject: `restore` in `etcdops.restore`. */
  name: string;
  /** Below `etcdops.`; default: the name. May end in a wildcard. */
  subject?: string;
  description?: string;
  request: z.ZodType<Request>;
  answer: z.ZodType<Answer>;
  /** Must answer soon: long work is queued, and the answer contains its id. */
  handler(request: Request, context: ReceivedRequest & { signal: AbortSignal }): Promise<Answer>;
  /** Is called before the reply to a request that is no JSON or does not fit the schema, which the handler never sees. */
  onInvalid?(text: string, refusal: ApiErrorBody['error']): Promise<void>;
  /** For an endpoint that may have to read a lot; default: the timeout of the service. */
  timeoutMs?: number;
  /** Returns the timeout of a request that needs another one than the endpoint's. */
  timeoutOf?(request: Request): number | undefined;
  /** For an endpoint whose requests may wait: they count against this limit, and leave that of the service to the others. */
  concurrentMax?: number;
}

export interface ServeApiOptions {
  /** Default `etcdops`; shown by `nats micro ls`. */
  name?: string;
  /** Semantic version. */
  version: string;
  description?: string;
  endpoints: readonly ApiEndpoint[];
  /** Timeout of a handler; default 10 s. */
  timeoutMs?: number;
  /** Maximum number of concurrent requests; default 64. */
  concurrentMax?: number;
  /** Writes the JSON of an answer or a refusal for a person. If it fails, the plain one is sent. */
  word?: (reply: Record<string, unknown>, request: AnsweredRequest) => Promise<string>;
  /** Receives the original error when the answer only says INTERNAL; for the log. */
  onError?: (endpoint: string, error: unknown) => void;
}

export interface ServedApi extends AsyncDisposable {
  /** Finishes running requests and accepts no new ones. */
  stop(): Promise<void>;
}

const TIMEOUT_MS = 10_000;
const CONCURRENT_MAX = 64;

/** Derives the types of an endpoint from its schemas. */
export function apiEndpoint<Request, Answer>(endpoint: ApiEndpoint<Request, Answer>): ApiEndpoint {
  // The server parses each request with this very schema, so the handler receives the type it declares.
  return endpoint;
}

/**
 * Serves `etcdops.<endpoint>` for `nats req` and the command line. Every request gets an answer: the result, or
 * `{error:{code,message,issues}}`. The client library would leave the caller of a rejected handler waiting for its timeout, and would send
 * the text of a thrown error. Handlers are therefore always wrapped.
 */
export async function serveApi(bus: Bus, options: ServeApiOptions): Promise<ServedApi> {
  const { name = API_NAME, version, description, endpoints } = options;
  const stopping = new AbortController();
  let service: Service;
  try {
    service = await bus.nc.services.add({ name, version, ...(description === undefined ? {} : { description }) });
  } catch (error) {
    throw toBusError(error, `Serving ${name}`);
  }
  const shared = { running: 0, concurrentMax: options.concurrentMax ?? CONCURRENT_MAX };
  const group = service.addGroup(API_NAME);
  for (const endpoint of endpoints) {
    const { concurrentMax } = endpoint;
    const limits = concurrentMax === undefined ? shared : { running: 0, concurrentMax };
    group.addEndpoint(endpoint.name, {
      subject: endpoint.subject ?? endpoint.name,
      handler: (error, message) => {
        // After a subscription error the service closes itself; the connection's status shows the cause.
        if (error === null) void answer(endpoint, message, { ...options, service, limits, signal: stopping.signal });
      },
      metadata: metadataOf(endpoint),
    });
  }
  const stop = async () => {
    await service.stop();
    stopping.abort();
  };
  return { stop, [Symbol.asyncDispose]: stop };
}

/** Returns the metadata that `nats micro info` shows, with the request and the answer as JSON Schema. */
function metadataOf({ description, request, answer: schema }: ApiEndpoint): Record<string, string> {
  const jsonSchema = (of: z.ZodType, io: 'input' | 'output'): string =>
    JSON.stringify(z.toJSONSchema(of, { io, unrepresentable: 'any' }));
  return {
    ...(description === undefined ? {} : { description }),
    format: 'application/json',
    request_schema: jsonSchema(request, 'input'),
    response_schema: jsonSchema(schema, 'output'),
  };
}

interface AnswerOptions extends ServeApiOptions {
  service: Service;
  limits: { running: number; concurrentMax: number };
  signal: AbortSignal;
}

async function answer(endpoint: ApiEndpoint, message: ServiceMsg, options: AnswerOptions): Promise<void> {
  const { limits, service } = options;
  const begun = performance.now();
  limits.running++;
  let body: unknown;
  let failure: ApiErrorBody | undefined;
  let thrown: Failure | undefined;
  const added = headers();
  const isPlain = message.headers?.has(PLAIN_HEADER) === true;
  let isValid = false;
  const isTooMany = limits.running > limits.concurrentMax;
  try {
    if (isTooMany) throw tooMany(limits.concurrentMax);
    const received = { subject: message.subject, body: parseBody(message), isPlain };
    const request = endpoint.request.safeParse(received.body);
    if (request.success) {
      isValid = true;
      body = endpoint.answer.parse(await withDeadline(endpoint, request.data, received, options));
    } else failure = invalidRequest(request.error, endpoint);
  } catch (caught) {
    const error = firstFailure(caught);
    failure = errorBody(error);
    thrown = failureOf(error);
    if (thrown.facts !== undefined) added.set(FACTS_HEADER, JSON.stringify(thrown.facts));
    options.onError?.(endpoint.name, error);
  }
  if (failure !== undefined && !isValid && !isTooMany) {
    await endpoint
      .onInvalid?.(message.string(), failure.error)
      .catch((error: unknown) => options.onError?.(endpoint.name, error));
  }
  const reply = (failure ?? body) as Record<string, unknown>;
  const asked = { endpoint, text: message.string(), elapsedMs: performance.now() - begun, failure: thrown };
  const word = isPlain || isTooMany ? undefined : options.word;
  const worded = await word?.(reply, asked).catch((error: unknown) => {
    options.onError?.(endpoint.name, error);
    return undefined;
  });
  limits.running--;
  if (!respond(message, worded ?? JSON.stringify(reply), failure, added)) {
    const tooLarge = new EtcdOpsError('LIMIT_EXCEEDED', {
      message: `The answer of ${endpoint.name} is larger than the NATS server accepts (max_payload)`,
      remedy: {
        en: 'Ask for less, or raise max_payload of the NATS server.',
        zh: '请缩小请求的范围，或调大 NATS 服务器的 max_payload。',
      },
    });
    failure = errorBody(tooLarge);
    options.onError?.(endpoint.name, tooLarge);
    respond(message, JSON.stringify(failure), failure);
  }
  noteAnswer(service, endpoint.name, { elapsedMs: performance.now() - begun, errorCode: failure?.error.code });
}

/** Returns false when the body is larger than the server allows. */
function respond(message: ServiceMsg, text: string, failure: ApiErrorBody | undefined, added = headers()): boolean {
  try {
    if (failure === undefined) message.respond(text);
    else {
      message.respondError(statusOf(failure), failure.error.code, Buffer.from(text), {
        headers: added,
      });
    }
    return true;
  } catch (error) {
    // Otherwise the connection is closed: the caller's request times out, other requests are not affected.
    return !(error instanceof NatsError && error.code === ErrorCode.MaxPayloadExceeded);
  }
}

async function withDeadline(
  endpoint: ApiEndpoint,
  request: unknown,
  received: ReceivedRequest,
  options: AnswerOptions,
): Promise<unknown> {
  const timeoutMs = endpoint.timeoutOf?.(request) ?? endpoint.timeoutMs ?? options.timeoutMs ?? TIMEOUT_MS;
  const deadline = responseTimeout(timeoutMs);
  const signal = AbortSignal.any([options.signal, deadline]);
  const { promise: late, reject } = Promise.withResolvers<never>();
  const onAbort = () => reject(tooLate(endpoint.name, stretched(timeoutMs)));
  deadline.addEventListener('abort', onAbort, { once: true });
  try {
    // Turns a synchronous exception of the handler into a rejection.
    return await Promise.race([Promise.resolve().then(() => endpoint.handler(request, { ...received, signal })), late]);
  } finally {
    deadline.removeEventListener('abort', onAbort);
  }
}

function parseBody(message: ServiceMsg): unknown {
  const body = parseRequestText(message.string());
  if (body !== undefined) return body;
  throw new EtcdOpsError('USAGE', {
    message: { en: 'The request is no JSON', zh: '请求不是 JSON' },
    remedy: {
      en: 'Put names and texts in double quotes, and the whole request in single quotes.',
      zh: '名称和文本请用双引号，整个请求请用单引号。',
    },
  });
}

function tooMany(concurrentMax: number): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: `More than ${concurrentMax} requests at the same time`,
    remedy: { en: 'Ask again in a moment.', zh: '请稍后再试。' },
  });
}

function tooLate(endpoint: string, timeoutMs: number): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: `${endpoint} was not answered within ${timeoutMs} ms`,
    remedy: {
      en: 'Ask again; the log of the service may name the cause of the delay.',
      zh: '请重试；该服务的日志可能会给出延迟的原因。',
    },
  });
}

/**
 * Corrects the statistics of an endpoint. The library measures only until the handler returns, which for an asynchronous handler is before
 * the work, and counts only thrown errors, which our handlers never produce. Its counters are not part of its public interface: if they are
 * not found, its own values remain.
 */
function noteAnswer(
  service: Service,
  endpoint: string,
  outcome: { elapsedMs: number; errorCode?: string | undefined },
): void {
  const stats = countersOf(service, endpoint);
  if (stats === undefined) return;
  // Rounded to whole nanoseconds, because Go programs cannot parse fractions here.
  stats.processing_time += Math.round(nanos(outcome.elapsedMs));
  stats.average_processing_time = Math.round(stats.processing_time / Math.max(1, stats.num_requests));
  if (outcome.errorCode === undefined) return;
  stats.num_errors++;
  // Only the code: readers of the statistics must not see the contents of other users' requests.
  stats.last_error = outcome.errorCode;
}

function countersOf(service: Service, endpoint: string): EndpointStats | undefined {
  const { handlers } = service as unknown as { handlers?: { name?: string; stats?: EndpointStats }[] };
  if (!Array.isArray(handlers)) return undefined;
  const stats = handlers.find(({ name }) => name === endpoint)?.stats;
  return typeof stats?.num_requests === 'number' ? stats : undefined;
}
