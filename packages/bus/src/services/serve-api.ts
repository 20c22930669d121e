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
import { parseRequestText, PLAIN_HEADER, requireFewValues } from './request-text.ts';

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
  /** The request body as it was sent, before schema validation. */
  body: unknown;
  /** True if the request has the header `PLAIN_HEADER`, which asks for a reply without the additions for human readers. */
  isPlain: boolean;
}

/** A request whose answer or refusal is ready. */
export interface AnsweredRequest {
  endpoint: ApiEndpoint;
  text: string;
  elapsedMs: number;
  /** The error that the request's handler threw. */
  failure?: Failure | undefined;
}

export interface ApiEndpoint<Request = unknown, Answer = unknown> {
  /** Last token of the subject: `restore` in `etcdops.restore`. */
  name: string;
  /** The subject after `etcdops.`, which may end in a wildcard. The default is `name`. */
  subject?: string;
  description?: string;
  request: z.ZodType<Request>;
  answer: z.ZodType<Answer>;
  /** Handles a request, and must return quickly. Long work is queued, and the reply contains the job's id. */
  handler(request: Request, context: ReceivedRequest & { signal: AbortSignal }): Promise<Answer>;
  /** Called before the reply to a request that is not JSON or does not match the schema. The handler never receives such a request. */
  onInvalid?(text: string, refusal: ApiErrorBody['error']): Promise<void>;
  /** A separate timeout for an endpoint that may have to read a lot. The default is the service's timeout. */
  timeoutMs?: number;
  /** Returns a timeout for this request, if it needs a different timeout than the endpoint's. */
  timeoutOf?(request: Request): number | undefined;
  /** A separate concurrency limit for an endpoint whose requests may wait long. They do not count against the service's limit. */
  concurrentMax?: number;
}

export interface ServeApiOptions {
  /** The service name that `nats micro ls` shows. The default is `etcdops`. */
  name?: string;
  /** Semantic version. */
  version: string;
  description?: string;
  endpoints: readonly ApiEndpoint[];
  /** Timeout of a handler; default 10 s. */
  timeoutMs?: number;
  /** Maximum number of concurrent requests; default 64. */
  concurrentMax?: number;
  /** Formats a reply or an error as JSON for a human reader. If this function fails, the plain reply is sent. */
  word?: (reply: Record<string, unknown>, request: AnsweredRequest) => Promise<string>;
  /** Receives an unexpected error for logging. The reply to the client contains only the code INTERNAL. */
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
  // The server parses each request with this same schema, so the handler receives the type that it declares.
  return endpoint;
}

/**
 * Serves `etcdops.<endpoint>` for `nats req` and the command line. Each handler is wrapped so that every request gets a reply, which is
 * either the result or `{error:{code,message,issues}}`. Without the wrapper, the NATS client library would send no reply for a rejected
 * promise, and would send the raw text of a thrown error.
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
  const sharedLimits = { running: 0, concurrentMax: options.concurrentMax ?? CONCURRENT_MAX };
  const group = service.addGroup(API_NAME);
  for (const endpoint of endpoints) {
    const { concurrentMax } = endpoint;
    const limits = concurrentMax === undefined ? sharedLimits : { running: 0, concurrentMax };
    group.addEndpoint(endpoint.name, {
      subject: endpoint.subject ?? endpoint.name,
      handler: (error, message) => {
        // Ignore a subscription error here. The NATS library stops the service by itself, and the connection's status shows the cause.
        if (error === null) {
          void answerRequest(endpoint, message, { ...options, service, limits, signal: stopping.signal });
        }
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
  const jsonSchema = (zodSchema: z.ZodType, io: 'input' | 'output'): string =>
    JSON.stringify(z.toJSONSchema(zodSchema, { io, unrepresentable: 'any' }));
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

/** Validates a request, runs its handler, formats the answer or the error, and replies. It also counts the running requests. */
async function answerRequest(endpoint: ApiEndpoint, message: ServiceMsg, options: AnswerOptions): Promise<void> {
  const { limits, service } = options;
  const startMs = performance.now();
  limits.running++;
  let answer: unknown;
  let errorReply: ApiErrorBody | undefined;
  let thrownFailure: Failure | undefined;
  const replyHeaders = headers();
  const isPlain = message.headers?.has(PLAIN_HEADER) === true;
  let isValid = false;
  const isTooMany = limits.running > limits.concurrentMax;
  try {
    if (isTooMany) throw tooManyError(limits.concurrentMax);
    const received = { subject: message.subject, body: parseBody(message), isPlain };
    const request = endpoint.request.safeParse(received.body);
    if (request.success) {
      isValid = true;
      answer = endpoint.answer.parse(await runHandlerWithTimeout(endpoint, request.data, received, options));
    } else errorReply = invalidRequest(request.error, endpoint);
  } catch (caught) {
    const error = firstFailure(caught);
    errorReply = errorBody(error);
    thrownFailure = failureOf(error);
    if (thrownFailure.facts !== undefined) replyHeaders.set(FACTS_HEADER, JSON.stringify(thrownFailure.facts));
    options.onError?.(endpoint.name, error);
  }
  // An error before the request was found valid means that it is not JSON or does not match the schema.
  if (errorReply !== undefined && !isValid && !isTooMany) {
    await endpoint
      .onInvalid?.(message.string(), errorReply.error)
      .catch((error: unknown) => options.onError?.(endpoint.name, error));
  }
  const reply = (errorReply ?? answer) as Record<string, unknown>;
  const answered = { endpoint, text: message.string(), elapsedMs: performance.now() - startMs, failure: thrownFailure };
  // `word` formats the reply for a human reader.
  const format = isPlain || isTooMany ? undefined : options.word;
  const formatted = await format?.(reply, answered).catch((error: unknown) => {
    options.onError?.(endpoint.name, error);
    return undefined;
  });
  limits.running--;
  if (!respond(message, formatted ?? JSON.stringify(reply), errorReply, replyHeaders)) {
    const tooLarge = new EtcdOpsError('LIMIT_EXCEEDED', {
      message: `The reply from ${endpoint.name} is larger than the NATS server accepts (max_payload)`,
      remedy: {
        en: 'Request less data, or increase max_payload on the NATS server.',
        zh: '请缩小请求的范围，或调大 NATS 服务器的 max_payload。',
      },
    });
    errorReply = errorBody(tooLarge);
    options.onError?.(endpoint.name, tooLarge);
    respond(message, JSON.stringify(errorReply), errorReply);
  }
  correctStats(service, endpoint.name, { elapsedMs: performance.now() - startMs, errorCode: errorReply?.error.code });
}

/** Returns false when the body is larger than the server allows. */
function respond(
  message: ServiceMsg,
  text: string,
  errorReply: ApiErrorBody | undefined,
  replyHeaders = headers(),
): boolean {
  try {
    if (errorReply === undefined) message.respond(text);
    else {
      message.respondError(statusOf(errorReply), errorReply.error.code, Buffer.from(text), {
        headers: replyHeaders,
      });
    }
    return true;
  } catch (error) {
    // Any other error means that the connection is closed. The caller's request times out, and other requests are not affected.
    return !(error instanceof NatsError && error.code === ErrorCode.MaxPayloadExceeded);
  }
}

async function runHandlerWithTimeout(
  endpoint: ApiEndpoint,
  request: unknown,
  received: ReceivedRequest,
  options: AnswerOptions,
): Promise<unknown> {
  const timeoutMs = endpoint.timeoutOf?.(request) ?? endpoint.timeoutMs ?? options.timeoutMs ?? TIMEOUT_MS;
  const deadline = responseTimeout(timeoutMs);
  const signal = AbortSignal.any([options.signal, deadline]);
  const { promise: timedOut, reject } = Promise.withResolvers<never>();
  const onAbort = () => reject(timeoutError(endpoint.name, stretched(timeoutMs)));
  deadline.addEventListener('abort', onAbort, { once: true });
  try {
    // Turns a synchronous exception of the handler into a rejection.
    return await Promise.race([
      Promise.resolve().then(() => endpoint.handler(request, { ...received, signal })),
      timedOut,
    ]);
  } finally {
    deadline.removeEventListener('abort', onAbort);
  }
}

function parseBody(message: ServiceMsg): unknown {
  const body = parseRequestText(message.string());
  requireFewValues(body);
  if (body !== undefined) return body;
  throw new EtcdOpsError('USAGE', {
    message: { en: 'The request is not valid JSON', zh: '请求不是有效的 JSON' },
    remedy: {
      en: 'Put field names and strings in double quotes, and the whole request in single quotes.',
      zh: '字段名和字符串请用双引号，整个请求请用单引号。',
    },
  });
}

function tooManyError(concurrentMax: number): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: `The request was refused, because the service cannot handle more than ${concurrentMax} requests at the same time`,
    remedy: { en: 'Try again shortly.', zh: '请稍后再试。' },
  });
}

function timeoutError(endpoint: string, timeoutMs: number): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: `${endpoint} was not answered within ${timeoutMs} ms`,
    remedy: {
      en: 'Try again. The log of the service may show the cause of the delay.',
      zh: '请重试；该服务的日志可能会给出延迟的原因。',
    },
  });
}

/**
 * Corrects the statistics of an endpoint. The NATS client library stops timing when the handler returns, but an asynchronous handler
 * returns before its work is done. The library also counts only thrown errors, and the wrapped handlers never throw. The library's counters
 * are not a public interface, so this function does nothing if it cannot find them.
 */
function correctStats(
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
  // Records only the error code, because readers of the statistics must not see the contents of other users' requests.
  stats.last_error = outcome.errorCode;
}

function countersOf(service: Service, endpoint: string): EndpointStats | undefined {
  const { handlers } = service as unknown as { handlers?: { name?: string; stats?: EndpointStats }[] };
  if (!Array.isArray(handlers)) return undefined;
  const stats = handlers.find(({ name }) => name === endpoint)?.stats;
  return typeof stats?.num_requests === 'number' ? stats : undefined;
}
