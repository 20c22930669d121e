import { isDeepStrictEqual } from 'node:util';
import { apiSubject, jobRequestSchema, parseRequestText, requestCommand, statusOf } from '@etcd-ops/bus';
import type { AnsweredRequest, Correction, Refusal } from '@etcd-ops/bus';
import { monotonicMs, withTimeout } from '@etcd-ops/core';
import { z } from 'zod';
import { isFields, readLooseFields, type Fields } from './loose-fields.ts';
import { mendFields, nameMeant, type MendedFields } from './mend-fields.ts';
import { changed, proposalsFor, type Proposal } from './proposals.ts';
import { tryProposal, type ReplyHost } from './try-proposal.ts';

const CLUSTERS_MAX = 20;
/** Only the console sends these, and `live` may hold passwords and values. */
const OF_PROGRAMS = new Set(['live', 'view', 'view-here', 'page']);
/** Even a late reply spends this long on its correction, which suffices for the checks that need no store. */
const TRIAL_MS_MIN = 300;
const FLAGS = ['--raw', '--timeout', '5m'];
const SHOW_CLUSTERS: Proposal = {
  endpoint: 'status',
  fields: { short: true },
  notes: ['This only shows the clusters. Other requests name one in the field cluster.'],
};

/**
 * Returns what a refusal gains for a person: the known clusters if the request names none of them, and the request to send next. That is
 * the first proposal that passes a trial, or else one that only shows what there is to choose from.
 * @param untilMs When the trials must end, on the monotonic clock.
 */
export async function correctRequest(
  error: Refusal,
  { endpoint, text }: AnsweredRequest,
  host: ReplyHost,
  untilMs: number,
): Promise<Pick<Refusal, 'clusters' | 'moreClusters' | 'correction'>> {
  // A cancellation is corrected into the search for its job.
  const schema = endpoint.name === 'cancel' ? jobRequestSchema : endpoint.request;
  if (OF_PROGRAMS.has(endpoint.name) || !(schema instanceof z.ZodObject)) return {};
  const names = host.context.clusters
    .all()
    .map(({ name }) => name)
    .toSorted();
  const [sent, given] = [parseRequestText(text), readLooseFields(text)];
  const lacksPool = error.code === 'BUS_UNREACHABLE' && given?.['pool'] !== undefined;
  if (!isMistake(error) && !lacksPool) return {};

  const shape: Record<string, z.ZodType> = { ...schema.shape, ...(lacksPool && { pool: z.never() }) };
  const mended: MendedFields =
    given === undefined
      ? { fields: {}, notes: ['None of your fields could be read.'], leftOut: ['cluster'] }
      : mendFields(withNamesInPlace(given, names), shape);
  if (given !== undefined && !isFields(sent)) mended.notes.unshift('The request is written as JSON.');
  const isOfJob = schema === jobRequestSchema;
  const isOptional = ['status', 'fleet'].includes(endpoint.name) || (isOfJob && 'id' in mended.fields);
  const { cluster, ...known } = mendCluster(mended, names, isOptional);
  if (cluster === undefined && known.clusters !== undefined) {
    return { ...known, correction: correctionOf(SHOW_CLUSTERS) };
  }

  // No other spelling brings back a state that the backups lack.
  const isMomentGone = statusOf({ error }) === 404 && !isOfJob;
  const proposals = (isMomentGone ? [] : proposalsFor(endpoint.name, mended, host.settings.restoreRoots[0])).filter(
    (one) => one.endpoint !== endpoint.name || !isDeepStrictEqual(one.fields, sent),
  );
  const { found, obstacle = error.message } = await firstPassing(
    proposals,
    host,
    Math.max(untilMs, monotonicMs() + TRIAL_MS_MIN),
  );
  const chosen = found ?? (cluster === undefined || isOfJob ? SHOW_CLUSTERS : showMoments(cluster));
  // A second mistake explains why the correction does less than the request.
  const why =
    chosen.endpoint === proposals[0]?.endpoint || obstacle === error.message ? [] : [obstacle.replace(/\.?$/, '.')];
  return { ...known, correction: correctionOf({ ...chosen, notes: [...why, ...chosen.notes] }) };
}

/** Another request does not help against an outage. */
function isMistake(error: Refusal): boolean {
  return statusOf({ error }) < 500 || /^(?:TARGET_|MEMBER_ALONE|LOSS_OPEN|NOTHING_TO_DO)/.test(error.code);
}

/** People give a cluster as `name` or `id`, and the id of a job as the whole body. */
function withNamesInPlace(given: Fields, names: readonly unknown[]): Fields {
  const { cluster, ...rest } = given;
  if (z.uuid().safeParse(cluster).success && !names.includes(cluster)) return { id: cluster, ...rest };
  const field = cluster === undefined ? ['name', 'id'].find((one) => names.includes(given[one])) : undefined;
  return Object.fromEntries(Object.entries(given).map(([name, value]) => [name === field ? 'cluster' : name, value]));
}

/** Puts the cluster that is meant into the fields. It returns the first known names if they had none of them. */
function mendCluster(
  { fields, notes }: MendedFields,
  names: string[],
  isOptional: boolean,
): Pick<Refusal, 'clusters' | 'moreClusters'> & { cluster: string | undefined } {
  const typed = fields['cluster'] as string | undefined;
  if (typed === undefined ? isOptional : names.includes(typed)) return { cluster: typed };
  const only = names.length === 1 ? names[0] : undefined;
  const cluster = typed === undefined ? only : nameMeant(typed, names);
  if (cluster !== undefined) {
    fields['cluster'] = cluster;
    notes.push(`The cluster is taken as ${cluster}.`);
  }
  const clusters = [...new Set([cluster ?? [], names].flat())].slice(0, CLUSTERS_MAX);
  return { cluster, clusters, ...(names.length > CLUSTERS_MAX && { moreClusters: names.length - CLUSTERS_MAX }) };
}

async function firstPassing(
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
        return { found: changed(proposal, {}, 'There was no time to check it against the backups.'), obstacle };
      }
      if (trial.obstacle === undefined) return { found: proposal, obstacle };
      ({ obstacle } = trial);
    }
    return { obstacle };
  } finally {
    ended.abort();
  }
}

function showMoments(cluster: string): Proposal {
  const note = `This only shows the revisions and times that the backups of ${cluster} have.`;
  return { endpoint: 'list', fields: { cluster }, notes: [note] };
}

function correctionOf({ endpoint, fields, notes }: Proposal): Correction {
  const request = endpoint === 'restore' ? { ...fields, wait: fields['wait'] ?? true } : fields;
  const search = `With wait, the reply has the result. If none comes, the restore goes on, and \`${requestCommand('job', { cluster: fields['cluster'] })}\` finds it.`;
  return {
    command: requestCommand(endpoint, request, FLAGS),
    note: [...notes, ...(endpoint === 'restore' ? [search] : [])].join(' ') || 'It has the same values.',
    subject: apiSubject(endpoint),
    request,
  };
}
