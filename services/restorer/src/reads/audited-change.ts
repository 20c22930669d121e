import { randomUUID } from 'node:crypto';
import { failureOf, recordChange, type Bus } from '@etcd-ops/bus';

interface Outcome {
  written?: number;
  verified?: number;
  changedMeanwhile?: string[];
  undo?: { revision: number; timeline: number; pin: string };
}

interface Change<Report> {
  kind: 'undelete' | 'rollback';
  cluster: string;
  /** The user, the selection and the moment. */
  about: object;
  write: () => Promise<Report>;
  missingOf: (report: Report) => readonly string[];
}

/** Writes to a running cluster, and adds a line to the audit trail, also after a failure. The line has counts, never a value. */
export async function audited<Report extends Outcome>(
  ops: Bus,
  { kind, cluster, about, write, missingOf }: Change<Report>,
): Promise<{ id: string; report: Report }> {
  const startedAt = new Date().toISOString();
  const id = randomUUID();
  const record = async (ok: boolean, outcome: object, failure?: unknown): Promise<void> =>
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
  await record(true, {
    written,
    changedMeanwhile: changedMeanwhile.length,
    verified,
    missing: missingOf(report).length,
    undo,
  });
  return { id, report };
}
