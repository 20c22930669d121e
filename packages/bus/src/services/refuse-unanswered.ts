import { setTimeout as delay } from 'node:timers/promises';
import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import { headers, ServiceErrorCodeHeader, ServiceErrorHeader, type Msg } from 'nats';
import type { Bus } from '../connection.ts';
import { apiSubject } from '../names.ts';
import { failureOf } from '../tasks/failure-of.ts';
import { errorBody, FACTS_HEADER, statusOf } from './api-error.ts';

/**
 * The delay before the error reply. The delay lets another service instance, which may have the endpoint enabled, send its first page
 * before the error. The delay is shorter than the five-second timeout of `nats req`.
 */
const REFUSE_AFTER_MS = 4_000;

/**
 * Answers requests to an endpoint that is disabled in this process, with an error that explains how to enable the endpoint. Another
 * instance of the service may have the endpoint enabled. This subscription stays out of the endpoint's NATS queue group, so that the other
 * instance still receives every request. The error is sent after a delay, so that a real reply arrives first. A client uses only the first
 * reply.
 */
export function refuseUnanswered(
  bus: Bus,
  endpoint: string,
  remedyFor: (requestText: string) => LocalizedText,
): Disposable {
  const subject = apiSubject(endpoint);
  const refuse = async (message: Msg): Promise<void> => {
    const error = new EtcdOpsError('BUS_UNREACHABLE', {
      message: {
        en: `${subject} is disabled in this restorer service, and no other instance of that service has answered`,
        zh: `此 restorer 未启用 ${subject}，也没有其他 restorer 应答`,
      },
      remedy: remedyFor(message.string()),
      facts: { switchedOff: endpoint },
    });
    const [body, replyHeaders] = [errorBody(error), headers()];
    replyHeaders.set(ServiceErrorCodeHeader, String(statusOf(body)));
    replyHeaders.set(ServiceErrorHeader, error.code);
    replyHeaders.set(FACTS_HEADER, JSON.stringify(failureOf(error).facts));
    await delay(REFUSE_AFTER_MS, undefined, { ref: false });
    message.respond(JSON.stringify(body), { headers: replyHeaders });
  };
  const subscription = bus.nc.subscribe(subject, {
    queue: 'switched-off',
    // Ignore errors, because the connection may have closed during the delay.
    callback: (failure, message) => void (failure ?? refuse(message).catch(() => undefined)),
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
