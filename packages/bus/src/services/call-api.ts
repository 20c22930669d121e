import { EtcdOpsError, isEtcdOpsError, monotonicMs, retry, stretched, zodOptions } from '@etcd-ops/core';
import { ErrorCode, headers, NatsError, ServiceErrorCodeHeader, type Msg } from 'nats';
import type { z } from 'zod';
import { isNotPermitted, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { apiSubject } from '../names.ts';
import { apiErrorSchema, errorOf, FACTS_HEADER } from './api-error.ts';
import { PLAIN_HEADER } from './request-text.ts';

const TIMEOUT_MS = 12_000;
/** These endpoints only read records in NATS, so their requests are safe to retry. */
const REPEATABLE = new Set(['status', 'fleet', 'job']);
/**
 * How long to retry during a leader election. The streams of a dead node elect new leaders after four to nine seconds
 * (`maxElectionTimeoutDefault` in nats-server's `raft.go`).
 */
const ELECTION_MS = 12_000;
const REPEAT_PAUSE_MS = 500;

interface CallOptions<Answer> {
  answer: z.ZodType<Answer>;
  timeoutMs?: number;
}

/**
 * Sends a request to `etcdops.<endpoint>`. `status`, `fleet` and `job` are retried during a leader election of NATS, unless the caller sets
 * a timeout.
 * @throws EtcdOpsError with the code of the remote error; BUS_UNREACHABLE when the endpoint is not served or does not answer in time.
 */
export async function callApi<Answer>(
  bus: Bus,
  endpoint: string,
  request: unknown,
  options: CallOptions<Answer>,
): Promise<Answer> {
  const mayRepeat = bus.isClustered && REPEATABLE.has(endpoint) && options.timeoutMs === undefined;
  const endMs = monotonicMs() + stretched(ELECTION_MS);
  const shouldRetry = (error: unknown): boolean => {
    const isTransient = isEtcdOpsError(error, 'BUS_UNREACHABLE') && !isNotServed(error) && !isNotPermitted(error);
    return mayRepeat && isTransient && bus.connected && monotonicMs() < endMs;
  };
  return await retry(() => callOnce(bus, endpoint, request, options), { shouldRetry, pauseMs: () => REPEAT_PAUSE_MS });
}

async function callOnce<Answer>(
  bus: Bus,
  endpoint: string,
  request: unknown,
  options: CallOptions<Answer>,
): Promise<Answer> {
  const subject = apiSubject(endpoint);
  const requestHeaders = headers();
  // This header asks for a reply without the extra formatting for people.
  requestHeaders.set(PLAIN_HEADER, '1');
  let message: Msg;
  try {
    message = await bus.nc.request(subject, JSON.stringify(request), {
      headers: requestHeaders,
      timeout: stretched(options.timeoutMs ?? TIMEOUT_MS),
    });
  } catch (error) {
    if (error instanceof NatsError && error.code === ErrorCode.NoResponders) throw notServed(subject, error);
    throw toBusError(error, `Asking ${subject}`);
  }
  const body = parse(subject, message);
  if ((message.headers?.get(ServiceErrorCodeHeader) ?? '') !== '') {
    const failure = apiErrorSchema.safeParse(body);
    if (failure.success) throw errorOf(failure.data, message.headers?.get(FACTS_HEADER));
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: `${subject} failed and gave no reason` });
  }
  const answer = options.answer.safeParse(body, zodOptions());
  if (answer.success) return answer.data;
  const text = `The reply from ${subject} does not match its schema`;
  throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: text, cause: answer.error });
}

/** Returns whether the error means that no service is subscribed to the endpoint, as opposed to a timeout. */
export function isNotServed(error: unknown): boolean {
  if (!isEtcdOpsError(error, 'BUS_UNREACHABLE')) return false;
  // `switchedOff` means that the service runs, but has disabled this endpoint.
  if (error.facts['switchedOff'] !== undefined) return true;
  return error.cause instanceof NatsError && error.cause.code === ErrorCode.NoResponders;
}

function parse(subject: string, message: Msg): unknown {
  try {
    return JSON.parse(message.string());
  } catch (cause) {
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: `The reply from ${subject} is not JSON`, cause });
  }
}

function notServed(subject: string, cause: unknown): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: `No service answers requests to ${subject}`, zh: `没有服务应答发往 ${subject} 的请求` },
    remedy: {
      en: 'Start the restorer service, which answers requests to this NATS subject, or run `etcd-ops up`.',
      zh: '请启动应答这些请求的 restorer 服务，或运行 `etcd-ops up`。',
    },
    cause,
  });
}
