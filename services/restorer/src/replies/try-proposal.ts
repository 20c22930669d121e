import assert from 'node:assert/strict';
import { pinRequestSchema, restoreRequestSchema, verifyRequestSchema, type ApiEndpoint } from '@etcd-ops/bus';
import { EtcdOpsError, orError } from '@etcd-ops/core';
import { reasonOfPin } from '../console/change-pin.ts';
import { answerPlan, type RequestHost } from '../plan-of-request.ts';
import { preflightRestore } from '../preflight-restore.ts';
import { scopeOfRequest } from '../restore-request.ts';
import type { Proposal } from './proposals.ts';

/** The service instance that builds a reply, and the endpoints that it serves. */
export interface ReplyHost extends RequestHost {
  endpoints: Map<string, ApiEndpoint>;
}

/** The read-only endpoints. `undelete` and `rollback` are read-only unless the request has `write`. */
const READ_ONLY_ENDPOINTS = new Set(
  'list plan job settings get history diff usage deleted undelete rollback'.split(' '),
);

/** Dry-runs a proposed request. Returns the reason why it would be refused, if that can be determined without executing it. */
export async function tryProposal(
  proposal: Proposal,
  host: ReplyHost,
  signal: AbortSignal,
): Promise<{ obstacle: string | undefined }> {
  const outcome = await orError(() => findObstacle(proposal, host, signal));
  return { obstacle: outcome instanceof EtcdOpsError ? outcome.message : outcome };
}

async function findObstacle(
  { endpoint: name, fields }: Proposal,
  host: ReplyHost,
  signal: AbortSignal,
): Promise<string | undefined> {
  assert(!('write' in fields), 'A trial must not write');
  const endpoint = host.endpoints.get(name);
  if (endpoint === undefined) return `This restorer service does not accept ${name} requests`;
  const { data: request, error } = endpoint.request.safeParse(fields);
  if (error !== undefined) return `The request needs ${error.issues.map(({ path }) => path.join('.')).join(', ')}`;
  if (name === 'restore') {
    const { task, mayFail, warnings } = await preflightRestore(restoreRequestSchema.parse(fields), host, signal);
    return mayFail === true ? warnings.join(' ') : task.refusal?.message;
  }
  // The results of these calls are not needed. Each call throws if the request would be refused.
  if (name === 'verify') scopeOfRequest(verifyRequestSchema.parse(fields));
  if (name === 'pin') reasonOfPin(pinRequestSchema.parse(fields), host.context.clock.now());
  // These two name a point in time, which must be restorable.
  if (name === 'verify' || name === 'pin') {
    const moment = Object.entries(fields).filter(([field]) => /^(?:cluster|revision|timeline|snapshot)$/.test(field));
    await answerPlan(restoreRequestSchema.parse(Object.fromEntries(moment)), host, signal);
  }
  // A read-only request is tested by running it.
  if (READ_ONLY_ENDPOINTS.has(name)) {
    // Nothing would receive the reply of a trial that waits.
    await endpoint.handler(
      { ...(request as object), wait: false },
      { signal, subject: name, body: fields, isPlain: true },
    );
  }
  return undefined;
}
