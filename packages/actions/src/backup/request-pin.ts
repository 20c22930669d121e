import { randomBytes } from 'node:crypto';
import { callApi, pinAnswerSchema, readSummary, type Bus, type PinAnswer } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError, type RetryOptions } from '@etcd-ops/core';
import { isBusy, repeatWhileBusy } from './repeat-while-busy.ts';

/** How long a restorer service may take to create a pin. It must list the repository and plan a restore. */
export const TAGGED_PIN_MS = 60_000;
/** Extra time to wait for the reply, so that the restorer's own timeout error arrives first. */
const REPLY_MS = 2_000;

interface NewPin {
  cluster: string;
  name?: string | undefined;
  reason: string;
  until?: string | undefined;
}
type Waiting = Pick<RetryOptions, 'signal' | 'delayMs'>;

/**
 * Asks the services for a pin, and retries after a timeout. The request has a tag, so that a retry can recognise a pin that an earlier
 * attempt has already created.
 */
export async function requestPin(
  bus: Bus,
  pin: NewPin & { revision: number | undefined; timeline: number | undefined },
  waiting: Waiting = {},
): Promise<PinAnswer> {
  const request = { ...pin, tag: randomBytes(4).toString('hex') };
  let wasBusy = false;
  const shouldRetry = (error: unknown): boolean => {
    // After a timeout, a "name in use" error may be caused by the pin that the timed-out attempt has created.
    const mayBeOwnName = wasBusy && isEtcdOpsError(error, 'USAGE');
    wasBusy = isBusy(error);
    return wasBusy || mayBeOwnName;
  };
  const options = { answer: pinAnswerSchema, timeoutMs: TAGGED_PIN_MS + REPLY_MS };
  return await repeatWhileBusy(() => callApi(bus, 'pin', request, options), { ...waiting, shouldRetry });
}

/**
 * Pins the full snapshot that `takeFull` has returned.
 * @throws EtcdOpsError with the error that the services reported. If the failure is temporary, the error suggests the command that creates
 * the pin.
 */
export async function pinFull(bus: Bus, summary: object, pin: NewPin, waiting: Waiting = {}): Promise<PinAnswer> {
  const { revision, timeline } = readSummary('full', summary);
  try {
    return await requestPin(bus, { ...pin, revision, timeline }, waiting);
  } catch (cause) {
    if (!isEtcdOpsError(cause) || !cause.retriable) throw cause;
    const { cluster, name, reason, until } = pin;
    const point = `${revision}@${timeline}`;
    const label = name === undefined ? ['--reason', reason] : ['--name', name];
    const flags = [...label, ...(until === undefined ? [] : ['--until', until]), '--cluster-name', cluster];
    throw new EtcdOpsError(cause.code, {
      message: {
        en: `The backup ${point} is stored, but its pin, which protects it from automatic deletion, was not confirmed: ${cause.message}`,
        zh: `备份 ${point} 已保存，但用于防止它被自动删除的固定点未得到确认：${cause.message}`,
      },
      remedy: (say) => ({
        en: `If the pin is missing, create it with ${say.command('pin', point, ...flags)}.`,
        zh: `若缺少该固定点，请用 ${say.command('pin', point, ...flags)} 创建。`,
      }),
      cause,
    });
  }
}
