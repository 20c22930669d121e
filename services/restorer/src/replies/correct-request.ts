import { isDeepStrictEqual } from 'node:util';
import { apiSubject, jobRequestSchema, parseRequestText, requestCommand, statusOf } from '@etcd-ops/bus';
import type { AnsweredRequest, Correction, Refusal } from '@etcd-ops/bus';
import { monotonicMs, withTimeout } from '@etcd-ops/core';
import { MOMENT_OPTIONS } from '@etcd-ops/texts';
import { z } from 'zod';
import { LIST_FIELDS } from '../reads/read-sessions.ts';
import { choicesOf } from '../request-errors.ts';
import { NATS_FLAGS } from '../waiting-reply.ts';
import { isFields, readLooseFields, type Fields } from './loose-fields.ts';
import { mendFields, nameMeant, type MendedFields } from './mend-fields.ts';
import { changed, proposalsFor, type Proposal } from './proposals.ts';
import { tryProposal, type ReplyHost } from './try-proposal.ts';

const CLUSTERS_MAX = 20;
/** These endpoints get no suggested request. Only the console calls them, and a `live` request may contain passwords and values. */
const CONSOLE_ENDPOINTS = new Set(['live', 'view', 'view-here', 'page']);
/** The minimum time for a dry run, even if the reply is already late. It is enough for the checks that do not need the store. */
const DRY_RUN_MS_MIN = 300;
const SHOW_CLUSTERS: Proposal = {
  endpoint: 'status',
  fields: { short: true },
  notes: [
    'The suggested command only lists the clusters. In other requests, put the name of one of the listed clusters into the field "cluster".',
  ],
};

/**
 * Returns the reply fields that help a user to correct a refused request. If the request names no known cluster, the fields list the known
 * clusters. They also suggest the request to send next, which is the first corrected version that passes a dry run. If no version passes,
 * they suggest a request that lists what the user can choose from.
 * @param untilMs The deadline for the dry runs, on the monotonic clock.
 */
export async function correctRequest(
  error: Refusal,
  { endpoint, text, failure }: AnsweredRequest,
  host: ReplyHost,
  untilMs: number,
): Promise<Pick<Refusal, 'clusters' | 'moreClusters' | 'correction' | 'choices'>> {
  // For a refused cancellation, the suggestion is a request that looks up the job.
  const schema = endpoint.name === 'cancel' ? jobRequestSchema : endpoint.request;
  if (CONSOLE_ENDPOINTS.has(endpoint.name) || !(schema instanceof z.ZodObject)) return {};
  const names = host.context.clusters
    .all()
    .map(({ name }) => name)
    .toSorted();
  // `sent` is the request as strict JSON, and `given` is a lenient reading of the same text.
  const [sent, given] = [parseRequestText(text), readLooseFields(text)];
  const { choices = error.choices } = choicesOf(failure);
  if (choices !== undefined && given !== undefined) {
    // The id is dropped, because the refused restore has used it.
    const { time: _time, id: _id, ...kept } = given;
    const ofNoMoment = Object.fromEntries(Object.entries(kept).filter(([field]) => !MOMENT_OPTIONS.includes(field)));
    return {
      choices: choices.map(({ note, timeline, revision, snapshot }) => {
        const fields = snapshot === undefined ? { ...kept, revision, timeline } : { ...ofNoMoment, snapshot };
        const correction = toCorrection({ endpoint: endpoint.name, fields, notes: [note] });
        return { timeline, revision, ...(snapshot !== undefined && { snapshot }), ...correction };
      }),
    };
  }
  const isPoolUnserved = error.code === 'BUS_UNREACHABLE' && given?.['pool'] !== undefined;
  if (!isMistake(error) && !isPoolUnserved) return {};

  // If no restorer serves the pool, a schema that accepts nothing makes `mendFields` drop that field.
  const shape: Record<string, z.ZodType> = { ...schema.shape, ...(isPoolUnserved && { pool: z.never() }) };
  const mended: MendedFields =
    given === undefined
      ? { fields: {}, notes: ['None of the fields in your request could be parsed.'], leftOut: ['cluster'] }
      : mendFields(withNamesInPlace(given, names), shape);
  if (given !== undefined && !isFields(sent)) {
    mended.notes.unshift('Your request was not a JSON object, so the suggested command converts it to JSON.');
  }
  const isJobRequest = schema === jobRequestSchema;
  const isClusterOptional = ['status', 'fleet'].includes(endpoint.name) || (isJobRequest && 'id' in mended.fields);
  const { cluster, ...clusterListFields } = mendCluster(mended, names, isClusterOptional);
  // The request needs a cluster, and none could be guessed.
  if (cluster === undefined && clusterListFields.clusters !== undefined) {
    return { ...clusterListFields, correction: toCorrection(SHOW_CLUSTERS) };
  }

  // If the backups do not contain the requested state, no corrected request can restore it.
  const isMomentGone = statusOf({ error }) === 404 && !isJobRequest;
  // Do not propose the very request that was just refused.
  const proposals = (isMomentGone ? [] : proposalsFor(endpoint.name, mended, host.settings.restoreRoots[0])).filter(
    (one) => one.endpoint !== endpoint.name || !isDeepStrictEqual(one.fields, sent),
  );
  const { found, obstacle = error.message } = await findFirstPassing(
    proposals,
    host,
    Math.max(untilMs, monotonicMs() + DRY_RUN_MS_MIN),
  );
  const chosen = found ?? (cluster === undefined || isJobRequest ? SHOW_CLUSTERS : listRestorableProposal(cluster));
  // The most likely correction may have failed its dry run with a different error than the original request. Include that error, because it
  // explains why the suggested request does less than the user asked for.
  const why =
    chosen.endpoint === proposals[0]?.endpoint || obstacle === error.message ? [] : [obstacle.replace(/\.?$/, '.')];
  return { ...clusterListFields, correction: toCorrection({ ...chosen, notes: [...why, ...chosen.notes] }) };
}

/** Returns whether the error is a mistake in the request. Other errors, such as an outage, cannot be fixed by a corrected request. */
function isMistake(error: Refusal): boolean {
  return statusOf({ error }) < 500 || /^(?:TARGET_|MEMBER_ALONE|LOSS_OPEN|NOTHING_TO_DO)/.test(error.code);
}

/** Corrects two common mistakes: giving the cluster in the field `name` or `id`, and giving a job id as the whole request. */
function withNamesInPlace(given: Fields, names: readonly unknown[]): Fields {
  const { cluster, ...rest } = given;
  if (z.uuid().safeParse(cluster).success && !names.includes(cluster)) return { id: cluster, ...rest };
  const field = cluster === undefined ? ['name', 'id'].find((one) => names.includes(given[one])) : undefined;
  return Object.fromEntries(Object.entries(given).map(([name, value]) => [name === field ? 'cluster' : name, value]));
}

/**
 * Sets `fields.cluster` to the cluster that the user most likely meant, and adds a note. If the request matched no cluster, it also returns
 * the first few known names, beginning with the guess.
 */
function mendCluster(
  { fields, notes }: MendedFields,
  names: string[],
  isClusterOptional: boolean,
): Pick<Refusal, 'clusters' | 'moreClusters'> & { cluster: string | undefined } {
  const typed = fields['cluster'] as string | undefined;
  if (typed === undefined ? isClusterOptional : names.includes(typed)) return { cluster: typed };
  const onlyCluster = names.length === 1 ? names[0] : undefined;
  const cluster = typed === undefined ? onlyCluster : nameMeant(typed, names);
  if (cluster !== undefined) {
    fields['cluster'] = cluster;
    notes.push(`The suggested command assumes that you mean the cluster ${cluster}.`);
  }
  const clusters = [...new Set([cluster ?? [], names].flat())].slice(0, CLUSTERS_MAX);
  return { cluster, clusters, ...(names.length > CLUSTERS_MAX && { moreClusters: names.length - CLUSTERS_MAX }) };
}

/** Dry-runs the proposals in order, until one passes or the time is up. `obstacle` is why the last rejected one would fail. */
async function findFirstPassing(
  proposals: Proposal[],
  host: ReplyHost,
  untilMs: number,
): Promise<{ found?: Proposal; obstacle?: string | undefined }> {
  const ended = new AbortController();
  let obstacle: string | undefined;
  try {
    for (const proposal of proposals) {
      const trial = await withTimeout(tryProposal(proposal, host, ended.signal), untilMs - monotonicMs());
      if (trial === undefined) {
        return {
          found: changed(
            proposal,
            {},
            'The suggested command is untested, because checking it against the backups took too long.',
          ),
          obstacle,
        };
      }
      if (trial.obstacle === undefined) return { found: proposal, obstacle };
      ({ obstacle } = trial);
    }
    return { obstacle };
  } finally {
    ended.abort();
  }
}

function listRestorableProposal(cluster: string): Proposal {
  const note = `The suggested command only lists the revisions and times that can be restored for ${cluster}.`;
  return { endpoint: 'list', fields: { cluster }, notes: [note] };
}

function toCorrection({ endpoint, fields, notes }: Proposal): Correction {
  const canWait = endpoint === 'restore' || endpoint in LIST_FIELDS;
  const request = canWait ? { ...fields, wait: fields['wait'] ?? true } : fields;
  const waitNote = `The suggested command sets "wait", so its reply contains the result of the restore. If no reply arrives, the restore still continues, and you can find it with \`${requestCommand('job', { cluster: fields['cluster'] })}\`.`;
  return {
    command: requestCommand(endpoint, request, NATS_FLAGS),
    note:
      [...notes, ...(endpoint === 'restore' ? [waitNote] : [])].join(' ') ||
      'The suggested command has the same values as your request.',
    subject: apiSubject(endpoint),
    request,
  };
}
