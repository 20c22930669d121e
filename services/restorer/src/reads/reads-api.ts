import { compareDeletions, listDeleted } from '@etcd-ops/actions/deleted';
import {
  apiEndpoint,
  deletedAnswerSchema,
  deletedRequestSchema,
  diffAnswerSchema,
  diffRequestSchema,
  getAnswerSchema,
  getRequestSchema,
  historyAnswerSchema,
  historyRequestSchema,
  rollbackAnswerSchema,
  rollbackRequestSchema,
  undeleteAnswerSchema,
  undeleteRequestSchema,
  usageAnswerSchema,
  usageRequestSchema,
  viewAnswerSchema,
  withWait,
  type ApiEndpoint,
  type DeletedRequest,
} from '@etcd-ops/bus';
import { runAsPodJob } from '@etcd-ops/core';
import { z } from 'zod';
import { answerDiff, answerGet, answerHistory, answerUsage } from './answer-reads.ts';
import { unpackParts, type PackedParts } from './packed-parts.ts';
import { openRepository, requestedBackups, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { pageTimeoutMs, type ReadName, type ReadSessions, type Waiting } from './read-sessions.ts';
import { answerRollback, answerUndelete, type WritingContext } from './answer-undo.ts';

const pageAnswerSchema = z.discriminatedUnion('read', [
  getAnswerSchema,
  historyAnswerSchema,
  diffAnswerSchema,
  usageAnswerSchema,
  deletedAnswerSchema,
  undeleteAnswerSchema,
  rollbackAnswerSchema,
  viewAnswerSchema,
]);

/**
 * Creates the endpoints `etcdops.get`, `.history`, `.diff` and `.usage`, which read backups and reply page by page. Values from the backups
 * appear only in these replies, and are not written to any stream, bucket or log.
 */
export function createReadsApi(sessions: ReadSessions): ApiEndpoint[] {
  return [
    readEndpoint(sessions, {
      name: 'get',
      description: 'Reads keys and values as they were at a point in time',
      request: withWait(getRequestSchema),
      answer: getAnswerSchema,
      read: answerGet,
    }),
    readEndpoint(sessions, {
      name: 'history',
      description: 'Lists every revision that changed a key',
      request: withWait(historyRequestSchema),
      answer: historyAnswerSchema,
      read: answerHistory,
    }),
    readEndpoint(sessions, {
      name: 'diff',
      description: 'Shows what changed between two points in time',
      request: withWait(diffRequestSchema),
      answer: diffAnswerSchema,
      read: answerDiff,
    }),
    readEndpoint(sessions, {
      name: 'usage',
      description: "Shows which key prefixes use the space in etcd's database",
      request: withWait(usageRequestSchema),
      answer: usageAnswerSchema,
      read: answerUsage,
    }),
    apiEndpoint<Waiting, unknown>({
      name: 'page',
      subject: `page.${sessions.reader}.>`,
      description:
        'Returns the next page of a reply. Each page contains the NATS subject to which you send the request for the next page',
      request: withWait(z.strictObject({})),
      timeoutOf: pageTimeoutMs,
      answer: pageAnswerSchema,
      handler: (waiting, { subject }) => {
        const [id = '', number = ''] = subject.split('.').slice(-2);
        return sessions.page(id, Number(number), waiting);
      },
    }),
  ];
}

/** Creates the endpoint `etcdops.deleted`, whose replies contain keys but no values. */
export function createDeletedApi(sessions: ReadSessions): ApiEndpoint {
  return readEndpoint(sessions, {
    name: 'deleted',
    description: 'Lists deletions, newest first',
    request: withWait(deletedRequestSchema),
    answer: deletedAnswerSchema,
    read: readDeleted,
  });
}

/** Creates the endpoint `etcdops.undelete`. It returns the planned writes page by page, and applies them after a confirmation. */
export function createUndeleteApi(sessions: ReadSessions, writing: WritingContext): ApiEndpoint {
  return readEndpoint(sessions, {
    name: 'undelete',
    description: 'Undeletes keys in the live cluster',
    request: withWait(undeleteRequestSchema),
    answer: undeleteAnswerSchema,
    read: (request, context) => allAtOnce(() => answerUndelete(request, { ...context, ...writing }), context),
  });
}

/** Creates the endpoint `etcdops.rollback`, which works like `etcdops.undelete`. */
export function createRollbackApi(sessions: ReadSessions, writing: WritingContext): ApiEndpoint {
  return readEndpoint(sessions, {
    name: 'rollback',
    description: 'Rolls keys in the live cluster back to a point in time',
    request: withWait(rollbackRequestSchema),
    answer: rollbackAnswerSchema,
    read: (request, context) => allAtOnce(() => answerRollback(request, { ...context, ...writing }), context),
  });
}

/**
 * Builds the whole reply before yielding its first part, so that the planned writes can be freed immediately. They contain the values of
 * keys, which must not stay in memory while a client takes up to a minute per page.
 */
async function* allAtOnce(
  answer: () => Promise<PackedParts>,
  { signal }: ReadContext,
): AsyncGenerator<ReadPart, void, undefined> {
  yield* unpackParts(await runAsPodJob(answer, { signal }));
}

interface ReadEndpoint<Request> {
  name: Exclude<ReadName, 'view'>;
  description: string;
  request: z.ZodType<Request>;
  answer: z.ZodType;
  read: (request: Omit<Request, 'wait'>, context: ReadContext) => AsyncIterable<ReadPart>;
}

function readEndpoint<Request extends Waiting>(
  sessions: ReadSessions,
  { read, ...endpoint }: ReadEndpoint<Request>,
): ApiEndpoint {
  return apiEndpoint<Request, unknown>({
    ...endpoint,
    timeoutOf: pageTimeoutMs,
    // `wait` is not part of what is read, so a plan can be applied with or without it.
    handler: ({ wait, ...request }) => sessions.begin(endpoint.name, (context) => read(request, context), { wait }),
  });
}

async function* readDeleted(request: DeletedRequest, context: ReadContext): AsyncGenerator<ReadPart, void, undefined> {
  const { signal, onProgress } = context;
  const read = async () => {
    const listed = await listDeleted(request, await openRepository(request, context), {
      signal,
      onBytes: (bytesDone, bytesTotal) => onProgress({ phase: 'history', bytesDone, bytesTotal }),
    });
    return await compareDeletions(listed, request, {
      signal,
      backups: (opened) => requestedBackups(request, context, opened.use(new DisposableStack())),
    });
  };
  const { deletions, gaps, ...list } = await runAsPodJob(read, { signal });
  yield { facts: { list } };
  for (const entry of deletions) yield { list: 'deletions', entry };
  for (const entry of gaps) yield { list: 'gaps', entry };
}
