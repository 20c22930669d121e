import { listDeleted } from '@etcd-ops/actions/deleted';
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
  type ApiEndpoint,
  type DeletedRequest,
} from '@etcd-ops/bus';
import { runAsPodJob } from '@etcd-ops/core';
import { z } from 'zod';
import { answerDiff, answerGet, answerHistory, answerUsage } from './answer-reads.ts';
import { openRepository, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import type { ReadName, ReadSessions } from './read-sessions.ts';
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
 * `etcdops.get`, `.history`, `.diff` and `.usage`: read backups, and answer page by page. Only these answers contain values: no stream,
 * bucket or log does.
 */
export function createReadsApi(sessions: ReadSessions): ApiEndpoint[] {
  return [
    readEndpoint(sessions, {
      name: 'get',
      description: 'Keys and values as they were at any moment',
      request: getRequestSchema,
      answer: getAnswerSchema,
      read: answerGet,
    }),
    readEndpoint(sessions, {
      name: 'history',
      description: 'Every revision that changed a key',
      request: historyRequestSchema,
      answer: historyAnswerSchema,
      read: answerHistory,
    }),
    readEndpoint(sessions, {
      name: 'diff',
      description: 'What changed between two moments',
      request: diffRequestSchema,
      answer: diffAnswerSchema,
      read: answerDiff,
    }),
    readEndpoint(sessions, {
      name: 'usage',
      description: 'What takes the space of an etcd, by prefix',
      request: usageRequestSchema,
      answer: usageAnswerSchema,
      read: answerUsage,
    }),
    apiEndpoint<object, unknown>({
      name: 'page',
      subject: `page.${sessions.reader}.>`,
      description: 'The next page of an answer, under the subject that the answer named',
      request: z.strictObject({}),
      answer: pageAnswerSchema,
      handler: (_, { subject }) => {
        const [id = '', number = ''] = subject.split('.').slice(-2);
        return sessions.page(id, Number(number));
      },
    }),
  ];
}

/** `etcdops.deleted`: names keys, and has no values. */
export function createDeletedApi(sessions: ReadSessions): ApiEndpoint {
  return readEndpoint(sessions, {
    name: 'deleted',
    description: 'What was deleted, newest first',
    request: deletedRequestSchema,
    answer: deletedAnswerSchema,
    read: readDeleted,
  });
}

/** `etcdops.undelete`: returns its plan like a read, and writes to the cluster once the plan is confirmed. */
export function createUndeleteApi(sessions: ReadSessions, writing: WritingContext): ApiEndpoint {
  return readEndpoint(sessions, {
    name: 'undelete',
    description: 'Undeletes keys in the live cluster',
    request: undeleteRequestSchema,
    answer: undeleteAnswerSchema,
    read: (request, context) => allAtOnce(() => answerUndelete(request, { ...context, ...writing }), context),
  });
}

/** `etcdops.rollback`: works like `etcdops.undelete`. */
export function createRollbackApi(sessions: ReadSessions, writing: WritingContext): ApiEndpoint {
  return readEndpoint(sessions, {
    name: 'rollback',
    description: 'Makes keys of the live cluster equal to a past moment',
    request: rollbackRequestSchema,
    answer: rollbackAnswerSchema,
    read: (request, context) => allAtOnce(() => answerRollback(request, { ...context, ...writing }), context),
  });
}

/** A client may take a minute for each page. The whole answer is made first, so that the values of a plan are not held that long. */
async function* allAtOnce(
  answer: () => Promise<ReadPart[]>,
  { signal }: ReadContext,
): AsyncGenerator<ReadPart, void, undefined> {
  yield* await runAsPodJob(answer, { signal });
}

interface ReadEndpoint<Request> {
  name: Exclude<ReadName, 'view'>;
  description: string;
  request: z.ZodType<Request>;
  answer: z.ZodType;
  read: (request: Request, context: ReadContext) => AsyncIterable<ReadPart>;
}

function readEndpoint<Request>(sessions: ReadSessions, { read, ...endpoint }: ReadEndpoint<Request>): ApiEndpoint {
  return apiEndpoint<Request, unknown>({
    ...endpoint,
    handler: (request) => sessions.begin(endpoint.name, (context) => read(request, context)),
  });
}

/** Implements `etcdops.deleted`. */
async function* readDeleted(request: DeletedRequest, context: ReadContext): AsyncGenerator<ReadPart, void, undefined> {
  const { signal, onProgress } = context;
  const read = async () =>
    await listDeleted(request, await openRepository(request, context), {
      signal,
      onBytes: (bytesDone, bytesTotal) => onProgress({ phase: 'history', bytesDone, bytesTotal }),
    });
  const { deletions, gaps, ...list } = await runAsPodJob(read, { signal });
  yield { facts: { list } };
  for (const entry of deletions) yield { list: 'deletions', entry };
  for (const entry of gaps) yield { list: 'gaps', entry };
}
