import { randomUUID } from 'node:crypto';
import {
  defineSummary,
  failureOf,
  recordChange,
  type Bus,
  type RollbackRequest,
  type TaskSummary,
  type UndeleteRequest,
} from '@etcd-ops/bus';

interface Outcome {
  written?: number;
  verified?: number;
  /** The keys that were skipped, because another client changed them after the writes had been planned. */
  changedMeanwhile?: string[];
  /** The cluster's revision before this request wrote anything, and the pin on that revision. */
  undo?: { revision: number; timeline: number; pin: string };
}

interface Change<Report> {
  kind: 'undelete' | 'rollback';
  /** The request. The audit entry records its selection of keys, its options and its user. */
  message: Pick<UndeleteRequest | RollbackRequest, 'cluster' | 'write' | 'user'>;
  planned: { revision: number; timeline?: number | undefined };
  /** The number of keys that the undelete or rollback plans to change. */
  keys: number;
  write: () => Promise<Report>;
  /** Returns the requested keys that were not restored to their earlier state. */
  missing: (report: Report) => readonly string[];
}

/** Writes to a running cluster, and adds an entry to the audit trail even if the write fails. The entry has counts, but no values. */
export async function audited<Report extends Outcome>(
  ops: Bus,
  { kind, message, planned, keys, write, missing }: Change<Report>,
): Promise<{ id: string; report: Report }> {
  const { cluster, write: _confirmation, ...request } = message;
  const about = defineSummary(kind, {
    ...request,
    revision: planned.revision,
    timeline: planned.timeline,
    planned: keys,
  });
  const startedAt = new Date().toISOString();
  const id = randomUUID();
  const record = async (ok: boolean, outcome: TaskSummary<typeof kind>, failure?: unknown): Promise<void> =>
    await recordChange(ops, {
      version: 1,
      taskId: id,
      kind,
      cluster,
      cause: 'request',
      attempt: 1,
      worker: 'restorer',
      startedAt,
      finishedAt: new Date().toISOString(),
      ok,
      summary: { ...about, ...outcome },
      ...(failure === undefined ? {} : { failure: failureOf(failure) }),
    });
  let report: Report;
  try {
    report = await write();
  } catch (error) {
    await record(false, {}, error);
    throw error;
  }
  const { written, changedMeanwhile = [], verified, undo } = report;
  const counts = { written, changedMeanwhile: changedMeanwhile.length, verified, missing: missing(report).length };
  await record(true, defineSummary(kind, { ...counts, undo }));
  return { id, report };
}
