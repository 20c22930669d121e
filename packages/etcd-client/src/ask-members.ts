import { EtcdOpsError, isEtcdOpsError, ResponseTimer, type ErrorCode } from '@etcd-ops/core';
import type { CallOptions } from './grpc/connection.ts';

/** Error codes in order of priority. If the endpoints failed with different codes, the earliest in this list is reported. */
const CODES_BY_PRIORITY: readonly ErrorCode[] = [
  'CANCELLED',
  'ETCD_WRONG_CLUSTER',
  'ETCD_AUTH',
  'ETCD_TLS',
  'ETCD_NO_LOGIN',
  'ETCD_NO_LEADER',
  'ETCD_TIMEOUT',
  'ETCD_LEARNER',
];

/** Maximum wait for an unresponsive member when another member may answer. */
export const OTHERS_MS_MAX = 1_000;

export interface ConnectOptions {
  signal?: AbortSignal | undefined;
  /** The longest wait for the other members after the first answer; default 1 s. A check that all are one cluster needs longer. */
  othersMsMax?: number;
}

/** Asks all members in parallel. After the first answer, the others have `othersMsMax`, so that a dead host causes no long delay. */
export async function askAll<Member extends { readonly endpoint: string }, Answer>(
  members: readonly Member[],
  { signal, othersMsMax = OTHERS_MS_MAX, ...options }: CallOptions & ConnectOptions,
  ask: (member: Member, options: CallOptions) => Promise<Answer>,
): Promise<PromiseSettledResult<Answer>[]> {
  const cancelLate = new AbortController();
  const callOptions = {
    ...options,
    signal: signal === undefined ? cancelLate.signal : AbortSignal.any([signal, cancelLate.signal]),
  };
  let timer: ResponseTimer | undefined;
  const asked = members.map(async (member) => {
    try {
      const answer = await ask(member, callOptions);
      timer ??= new ResponseTimer(() => cancelLate.abort(), othersMsMax);
      return answer;
    } catch (error) {
      // Only a call that `cancelLate` has ended is reported as unreachable. Other errors, and the caller's cancellation, stay as they are.
      if (!cancelLate.signal.aborted || signal?.aborted === true) throw error;
      const message = `${member.endpoint}: no answer within ${othersMsMax / 1_000} s after another member answered`;
      throw new EtcdOpsError('ETCD_UNREACHABLE', { message, cause: error, facts: { endpoint: member.endpoint } });
    }
  });
  try {
    return await Promise.allSettled(asked);
  } finally {
    timer?.clear();
  }
}

/** Combines the failures of all endpoints into one error, with the most specific of their codes. */
export function noMember(what: string, failures: readonly unknown[]): EtcdOpsError {
  const known = failures.filter((failure) => isEtcdOpsError(failure));
  const mostSpecific = CODES_BY_PRIORITY.map((code) => known.find((failure) => failure.code === code)).find(
    (failure) => failure !== undefined,
  );
  const code = mostSpecific?.code ?? known[0]?.code ?? 'ETCD_UNREACHABLE';
  const details = known.map((failure) => failure.message).join('; ');
  return EtcdOpsError.relayed(code, {
    message: `etcd: ${what}${details === '' ? '' : ` (${details})`}`,
    facts: mostSpecific?.facts ?? known[0]?.facts ?? {},
    ...(mostSpecific && { remedy: mostSpecific.remedy }),
    cause: mostSpecific ?? failures[0],
  });
}
