import { type Failure, type Refusal, restoreRequestSchema } from '@etcd-ops/bus';
import {
  ERROR_CODES,
  EtcdOpsError,
  PLAIN_SURFACE,
  revisionOfState,
  type ErrorCode,
  type LocalizedText,
  type Surface,
} from '@etcd-ops/core';
import { statesOffered } from '@etcd-ops/texts';

const REMEDY = {
  en: 'Correct the request, and send it again.',
  zh: '请更正后重新发送请求。',
};

export function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy: REMEDY });
}

/** Recreates a recorded failure as an error that is not retried. */
export function errorOfFailure({ code, ...details }: Failure): EtcdOpsError {
  return EtcdOpsError.relayed(Object.hasOwn(ERROR_CODES, code) ? (code as ErrorCode) : 'BUS_FAILED', {
    ...details,
    isFinal: true,
  });
}

/** Returns the states that can be restored instead of a time whose state is unknown. Other failures have none. */
export function choicesOf(failure: Failure | undefined): Pick<Refusal, 'choices'> {
  const { states, timeline } = failure?.facts ?? {};
  if (typeof states === 'string' && states !== '') {
    return {
      choices: states.split(' ').map((snapshot, index) => ({
        note: `This is history ${index + 1}.`,
        timeline: Number(timeline),
        revision: revisionOfState(snapshot),
        snapshot,
      })),
    };
  }
  if (failure?.code !== 'TIME_UNCERTAIN' || failure.facts === undefined) return {};
  return {
    choices: statesOffered(failure.facts).map(({ name, ...state }) => ({ note: `This is ${name.en}.`, ...state })),
  };
}

/**
 * Formats suggested options as JSON fields of a restore request, such as `"timeline":2`. An option without a matching field is shown as a
 * flag.
 */
export const REQUEST_SURFACE: Surface = {
  command: PLAIN_SURFACE.command,
  option(name, value) {
    const field = name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    if (!Object.hasOwn(restoreRequestSchema.shape, field)) return PLAIN_SURFACE.option(name, value);
    return value === undefined ? `"${field}"` : `"${field}":${JSON.stringify(value)}`;
  },
};
