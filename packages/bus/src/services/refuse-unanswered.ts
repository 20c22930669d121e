import { setTimeout as delay } from 'node:timers/promises';
import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import { headers, ServiceErrorCodeHeader, ServiceErrorHeader, type Msg } from 'nats';
import type { Bus } from '../connection.ts';
import { apiSubject } from '../names.ts';
import { failureOf } from '../tasks/failure-of.ts';
import { errorBody, FACTS_HEADER, statusOf } from './api-error.ts';

/** A restorer that serves a read sends its first page sooner, and `nats req` waits five seconds. */
const REFUSE_AFTER_MS = 4_000;

/**
 * Answers an endpoint that is switched off in this process with what turns it on. Another restorer may serve it, so this
 * takes no request out of their queue group. It answers late, and a client takes only the first answer.
 */
export function refuseUnanswered(bus: Bus, endpoint: string, remedy: LocalizedText): Disposable {
  const subject = apiSubject(endpoint);
  const error = new EtcdOpsError('BUS_UNREACHABLE', {
    message: {
      en: `${subject} is switched off in this restorer, and no other has answered`,
      zh: `此 restorer 未启用 ${subject}，也没有其他 restorer 应答`,
    },
    remedy,
    facts: { switchedOff: endpoint },
  });
  const [body, added] = [errorBody(error), headers()];
  added.set(ServiceErrorCodeHeader, String(statusOf(body)));
  added.set(ServiceErrorHeader, error.code);
  added.set(FACTS_HEADER, JSON.stringify(failureOf(error).facts));
  const refuse = async (message: Msg): Promise<void> => {
    await delay(REFUSE_AFTER_MS, undefined, { ref: false });
    message.respond(JSON.stringify(body), { headers: added });
  };
  const subscription = bus.nc.subscribe(subject, {
    queue: 'switched-off',
    // The connection may have closed during the wait.
    callback: (failure, message) => void (failure ?? refuse(message).catch(() => undefined)),
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
