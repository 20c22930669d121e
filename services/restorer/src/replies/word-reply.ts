import { refusalSchema, type AnsweredRequest } from '@etcd-ops/bus';
import { monotonicMs, stretched, withTimeout } from '@etcd-ops/core';
import { LOCAL_ZONE, namedZone } from '@etcd-ops/texts/parse';
import { describeEarlierRestore } from '../find-jobs.ts';
import { errorOfFailure, REQUEST_SURFACE } from '../request-errors.ts';
import { correctRequest } from './correct-request.ts';
import { readLooseFields, type Fields } from './loose-fields.ts';
import { withPrefixedCommands } from './reply-texts.ts';
import { typedZoneOf, withTimesIn } from './reply-times.ts';
import type { ReplyHost } from './try-proposal.ts';
import { adviseComposeUndo } from './undo-advice.ts';

/** Deadline for testing suggested corrections, measured from the request's arrival. `nats req` waits only five seconds for the reply. */
const REPLY_MS_MAX = 3_000;
const SEARCH_MS_MAX = 500;

/**
 * Prepares a reply for human readers. It adds a suggested correction if the request was refused. In the reply to a restore request, it
 * mentions the previous restore. It also converts times to the user's time zone, and adds the deployment's prefix to commands.
 */
export async function wordReply(answer: Fields, asked: AnsweredRequest, host: ReplyHost): Promise<string> {
  const untilMs = monotonicMs() + stretched(REPLY_MS_MAX) - asked.elapsedMs;
  const given = readLooseFields(asked.text);
  const isOfRestore = ['restore', 'plan'].includes(asked.endpoint.name);
  const refusal = refusalSchema.safeParse(answer['error']).data;
  const corrected = refusal && (await correctRequest(refusal, asked, host, untilMs));
  const cluster = (corrected?.correction?.request ?? given)?.['cluster'];
  const search = () => describeEarlierRestore(cluster, answer['id'], host.context).catch(() => undefined);
  const earlierRestore = isOfRestore ? await withTimeout(search(), stretched(SEARCH_MS_MAX)) : undefined;
  const showsOptionsAsFields = isOfRestore && refusal?.remedy !== undefined && asked.failure !== undefined;
  const { message, remedy } = showsOptionsAsFields
    ? errorOfFailure(asked.failure!).textsOn(REQUEST_SURFACE)
    : (refusal ?? {});
  const lacksCredentials = asked.failure?.facts?.['noWriter'] !== undefined;
  const composeAdvice = lacksCredentials ? adviseComposeUndo(asked.endpoint.name, asked.text)?.en : undefined;
  const error = refusal && { ...refusal, message, remedy: composeAdvice ?? remedy, ...corrected };
  const reply = { ...answer, ...(error && { error }), earlier: earlierRestore };
  const zone = typedZoneOf(given) ?? typedZoneOf(corrected?.correction?.request) ?? answer['zone'];
  const shown = withTimesIn(typeof zone === 'string' ? namedZone(zone) : LOCAL_ZONE, reply);
  // Existing scripts may read replies line by line, so only the short status is printed on several lines.
  return JSON.stringify(withPrefixedCommands(shown), undefined, 'lines' in answer ? 2 : undefined);
}
