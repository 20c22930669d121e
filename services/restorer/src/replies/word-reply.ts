import { refusalSchema, type AnsweredRequest } from '@etcd-ops/bus';
import { monotonicMs, stretched, withTimeout } from '@etcd-ops/core';
import { LOCAL_ZONE, namedZone } from '@etcd-ops/texts/parse';
import { describeEarlierRestore } from '../find-jobs.ts';
import { errorOfFailure, REQUEST_SURFACE } from '../request-errors.ts';
import { correctRequest } from './correct-request.ts';
import { isFields, readLooseFields, type Fields } from './loose-fields.ts';
import { withPrefixedCommands } from './reply-texts.ts';
import { typedZoneOf, withTimesIn } from './reply-times.ts';
import type { ReplyHost } from './try-proposal.ts';
import { adviseComposeUndo } from './undo-advice.ts';
import { wordUnfinished } from './unfinished-reply.ts';

/** Deadline for testing suggested corrections, measured from the request's arrival. `nats req` waits only five seconds for the reply. */
const REPLY_MS_MAX = 3_000;
const EARLIER_RESTORE_SEARCH_MS_MAX = 500;

/**
 * Prepares a reply for human readers. It adds a suggested correction if the request was refused. In the reply to a restore request, it
 * mentions the previous restore. It also converts times to the user's time zone, and adds the deployment's prefix to commands.
 */
export async function wordReply(answer: Fields, asked: AnsweredRequest, host: ReplyHost): Promise<string> {
  const untilMs = monotonicMs() + stretched(REPLY_MS_MAX) - asked.elapsedMs;
  const requestFields = readLooseFields(asked.text);
  const isRestoreOrPlan = ['restore', 'plan'].includes(asked.endpoint.name);
  const refusal = refusalSchema.safeParse(answer['error']).data;
  const corrected = refusal && (await correctRequest(refusal, asked, host, untilMs));
  const cluster = (corrected?.correction?.request ?? requestFields)?.['cluster'];
  const search = () => describeEarlierRestore(cluster, answer['id'], host.context).catch(() => undefined);
  const earlierRestore = isRestoreOrPlan
    ? await withTimeout(search(), stretched(EARLIER_RESTORE_SEARCH_MS_MAX))
    : undefined;
  // The error of a restore is rendered again, so that it suggests JSON fields instead of CLI flags.
  const showsOptionsAsFields = isRestoreOrPlan && refusal?.remedy !== undefined && asked.failure !== undefined;
  const { message, remedy } = showsOptionsAsFields
    ? errorOfFailure(asked.failure!).textsOn(REQUEST_SURFACE)
    : (refusal ?? {});
  // The fact `noWriter` means that this restorer has no etcd credentials for the cluster.
  const lacksCredentials = asked.failure?.facts?.['noWriter'] !== undefined;
  const composeAdvice = lacksCredentials ? adviseComposeUndo(asked.endpoint.name, asked.text)?.en : undefined;
  const error = refusal && { ...refusal, message, remedy: composeAdvice ?? remedy, ...corrected };
  const reply = {
    ...wordUnfinished(answer),
    ...warningsOfMoment(answer),
    ...(error && { error }),
    earlier: earlierRestore,
  };
  // Use the zone in which the user typed a time, or else the zone that was recorded with the job.
  const zone = typedZoneOf(requestFields) ?? typedZoneOf(corrected?.correction?.request) ?? answer['zone'];
  const shown = withTimesIn(typeof zone === 'string' ? namedZone(zone) : LOCAL_ZONE, reply);
  // Existing scripts may read replies line by line, so only the short status is printed on several lines.
  return JSON.stringify(withPrefixedCommands(shown), undefined, 'lines' in answer ? 2 : undefined);
}

/** Repeats the warnings about the point in time of a read, an undelete or a rollback at the top level, where a reader looks for them. */
function warningsOfMoment({ moment }: Fields): Fields {
  const warnings = isFields(moment) ? moment['warnings'] : undefined;
  return Array.isArray(warnings) && warnings.length > 0 ? { warnings } : {};
}
