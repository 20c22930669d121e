import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { UndeleteDone, UndeleteLine } from '@etcd-ops/http-api';
import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import type { AuditFacts } from './audit.ts';
import { refuseFor } from './refusal.ts';

export const PROGRESS = {
  description: 'One line of JSON for each step. The last line has the state `done` or `failed`.',
  content: { 'application/x-ndjson': { schema: z.string() } },
};

interface LinesReply {
  type(contentType: string): unknown;
  header(name: string, value: string): unknown;
  send(payload: never): unknown;
}

/**
 * Starts a write to a running cluster, and streams its progress in the response, one line per step. Both the start and the end of the write
 * are audited.
 */
export async function answerWithProgress(
  request: Pick<FastifyRequest, 'auditFacts' | 'problemOf' | 'recordEnd'>,
  reply: LinesReply,
  facts: AuditFacts,
  begin: (onProgress: (line: UndeleteLine) => void) => Promise<UndeleteDone>,
): Promise<void> {
  request.auditFacts = facts;
  const lines = new PassThrough();
  const begun = Promise.withResolvers<void>();
  // The write continues if the browser disconnects, so that no namespace is left half restored.
  const work = begin((progress) => {
    send(lines, progress);
    begun.resolve();
  })
    .catch(refuseFor('UNDELETE_INCOMPLETE', 'PLAN_OUTDATED'))
    .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
  void reportEnd(request, { lines, work });
  // If the work fails before it has reported any progress, send an ordinary error response.
  await Promise.race([begun.promise, work]);
  request.auditFacts = { ...facts, result: 'begun' };
  reply.type('application/x-ndjson');
  reply.header('x-accel-buffering', 'no');
  reply.send(lines as never);
}

function send(lines: PassThrough, progress: UndeleteLine): void {
  if (!lines.destroyed) lines.write(`${JSON.stringify(progress)}\n`);
}

/** Sends the outcome of the work as the last line, and records it in the audit log. */
async function reportEnd(
  request: Pick<FastifyRequest, 'problemOf' | 'recordEnd'>,
  { lines, work }: { lines: PassThrough; work: Promise<UndeleteDone> },
): Promise<void> {
  // This promise never resolves if the work fails before the response begins. Such a failure is audited like any other error response.
  const responseEnded = finished(lines).catch(() => undefined);
  const finalLine = await work.catch((error: unknown) => ({
    state: 'failed' as const,
    problem: request.problemOf(error),
  }));
  send(lines, finalLine);
  lines.end();
  await responseEnded;
  if (finalLine.state === 'failed') request.recordEnd(finalLine.problem.code, { result: 'failed' });
  else request.recordEnd('ok', { result: isWhole(finalLine) ? 'done' : 'partial', written: finalLine.written });
}

function isWhole({ changedMeanwhile, missing = 0, refused = [] }: UndeleteDone): boolean {
  return changedMeanwhile.length + missing + refused.length === 0;
}
