import { readPages, undeleteAnswerSchema } from '@etcd-ops/bus';
import { EtcdOpsError, keyBytes } from '@etcd-ops/core';
import { locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { memoryOfName, withinMemory, type PlanShare } from '@etcd-ops/undo/undelete';
import type { z } from 'zod';
import { describeKey } from './plan-in-etcd.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';
import type { RemoteUndoContext, UndoPlan } from './undo-plan.ts';

/** The memory that an entry of an answer takes until it is shown, apart from its key. */
const ENTRY_BYTES = 400;

type Answer = z.infer<typeof undeleteAnswerSchema>;
type SharedPage = Pick<
  Answer,
  | 'moment'
  | 'plan'
  | 'note'
  | 'command'
  | 'next'
  | 'progress'
  | 'present'
  | 'leftOut'
  | 'changedMeanwhile'
  | 'registryPrefixes'
> & { read: string };

/**
 * Asks the restorer service to plan an undelete. If the request confirms a plan, the service also applies the undelete, and keeps writing
 * even if this process exits.
 */
export async function undeleteOverNats(
  request: UndeleteRequest,
  context: RemoteUndoContext<UndeleteResult>,
  write?: string,
): Promise<UndoPlan<UndeleteRequest, UndeleteResult>> {
  const { fields, withObject, ...plan } = await askRestorers('undelete', undeleteAnswerSchema, {
    ...context,
    request,
    write,
  });
  const { kubeTargets, advice: _advice, ...result } = fields;
  const returns = result.returns.map((entry) => ({ ...withObject(entry), orphaned: entry.orphaned ?? false }));
  return { ...plan, request, kubeTargets, result: { ...result, returns } };
}

interface AskOptions extends Pick<RemoteUndoContext<never>, 'restorers' | 'signal' | 'onProgress' | 'memory'> {
  request: Pick<UndeleteRequest, 'registryPrefix'>;
  write: string | undefined;
}

/**
 * Sends an undelete or a rollback to the restorer service over NATS, and joins the pages of its answer. `write` holds the token that
 * confirms an approved plan. Without `write`, the service only plans. In the result, `fields` is the answer in the form of a local result,
 * and `withObject` adds the Kubernetes kind, namespace and name to an entry.
 */
export async function askRestorers<Page extends SharedPage>(
  endpoint: 'undelete' | 'rollback',
  schema: z.ZodType<Page>,
  { request, write, restorers, signal, onProgress, memory }: AskOptions,
) {
  const { bus, cluster, user, onOpening, onAnswer } = restorers;
  const pages = readPages(
    bus,
    endpoint,
    { cluster, ...request, write, user },
    {
      answer: schema,
      ...(signal === undefined ? {} : { signal }),
      onProgress: (phase, bytesDone, bytesTotal, { keysDone, keysTotal }) => {
        if (phase === 'pinned' || phase === 'await-claims' || phase === 'await-deletions') return;
        // These phases have no counters. Of the others, writes count keys, and the phases that open the backups count only bytes.
        if (phase === 'await-backups' || phase === 'await-collector' || phase === 'read-back') onProgress?.({ phase });
        else if (keysDone === undefined || keysTotal === undefined) onOpening?.(phase, bytesDone, bytesTotal);
        else onProgress?.({ phase: 'write', keysDone, keysTotal, bytesDone, bytesTotal });
      },
    },
  );
  // The fields with an underscore are dropped, because a local result does not have them.
  const {
    read: _read,
    next: _next,
    progress: _progress,
    note: _note,
    command: _command,
    moment,
    plan,
    ...answer
  } = await withinMemory(memory, (share) => joinPages(pages, share, { isWritten: write !== undefined })).finally(
    onAnswer,
  );
  if (moment === undefined || plan === undefined) {
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', {
      message: 'The response of the restorer service contains no undelete plan',
    });
  }
  const { present = 0, leftOut, changedMeanwhile, registryPrefixes: reportedPrefixes, ...others } = answer;
  // A response without the prefixes of the API server has used those of the request.
  const registryPrefixes = reportedPrefixes ?? request.registryPrefix ?? [REGISTRY_PREFIX];
  // A response contains only the keys. The kind, namespace and name of each object are derived from its key.
  const withObject = <Entry extends { key: string }>(entry: Entry) => {
    const key = keyBytes(entry.key);
    return { ...describeKey({ key, object: locateIn(key.toString('latin1'), registryPrefixes) }), ...entry };
  };
  const fields = {
    revision: moment.revision,
    timeline: moment.timeline,
    ...others,
    registryPrefixes,
    present,
    leftOut: leftOut.map(withObject),
    ...(write === undefined ? {} : { changedMeanwhile: changedMeanwhile.map(({ key }) => key) }),
  };
  return { moment, confirmation: plan, fields, withObject };
}

/**
 * Joins the pages of a response. Lists are concatenated across pages. Every other field appears on only one page. The report of written keys
 * is never refused for its size, because the user must learn what was written.
 */
async function joinPages<Page extends object>(
  pages: AsyncIterable<Page>,
  memory: PlanShare,
  { isWritten }: { isWritten: boolean },
): Promise<Page> {
  const fields: Record<string, unknown> = {};
  for await (const page of pages) {
    const entries = Object.values(page).flatMap((value) => (Array.isArray(value) ? (value as { key?: string }[]) : []));
    const bytes = entries.reduce((sum, { key = '' }) => sum + ENTRY_BYTES + memoryOfName(key), 0);
    if (isWritten) memory.hold(bytes);
    else if (!memory.take(bytes)) continue;
    for (const [name, value] of Object.entries(page)) {
      const before = fields[name];
      if (Array.isArray(before)) for (const entry of value as unknown[]) before.push(entry);
      else fields[name] = value;
    }
  }
  return fields as Page;
}
