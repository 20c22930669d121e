import { lazily } from '@etcd-ops/core';
import { z } from 'zod';
import { failureSchema, type Failure } from '../../failure.ts';
import type { TaskResult } from '../task-result.ts';
import { keptSpecShape } from './common-fields.ts';
import { witnessSummarySchema } from './maintenance-summaries.ts';
import { mergeSummarySchema } from './merge-summary.ts';
import { gcSummarySchema } from './retention-summaries.ts';
import { SUMMARY_SCHEMAS, type SummaryKind, type TaskSummary } from './task-summary.ts';
import { deltaSummarySchema, fullSummarySchema } from './upload-summaries.ts';
import { verifySummarySchema } from './verify-summary.ts';

/** Returns the valid fields of a summary. The result has no unknown fields, so pass on the original to replies and records. */
export function readSummary<K extends SummaryKind>(kind: K, summary: object | undefined): TaskSummary<K> {
  return readValidFields(SUMMARY_SCHEMAS[kind](), summary);
}

/** Like `readSummary`, but returns no fields if the task has failed or is of another kind. */
export function readSuccess<K extends SummaryKind>(
  kind: K,
  result: Pick<TaskResult, 'kind' | 'ok' | 'summary'>,
): TaskSummary<K> {
  return readSummary(kind, result.ok && result.kind === kind ? result.summary : undefined);
}

const overviewSchema = lazily(() =>
  z.object({
    ...fullSummarySchema().pick({ revision: true, bytes: true, plainBytes: true, lostKeys: true }).shape,
    ...deltaSummarySchema().pick({ revision: true, bytes: true, plainBytes: true, reviewFailure: true }).shape,
    ...mergeSummarySchema().pick({ bytes: true }).shape,
    ...gcSummarySchema().pick({ blocked: true }).shape,
    ...verifySummarySchema().pick({ isUnreadable: true }).shape,
    ...witnessSummarySchema().pick({ disagreeing: true }).shape,
  }),
);

/** Returns the fields that a status shows, from the summary of a task of any kind. */
export function readOverview(summary: object): z.infer<ReturnType<typeof overviewSchema>> {
  return readValidFields(overviewSchema(), summary);
}

const keptSpecSchema = lazily(() => z.object(keptSpecShape).partial());
export type KeptSpec = z.infer<ReturnType<typeof keptSpecSchema>>;

/** Returns the fingerprint of the configuration, from the summary of a task of any kind. */
export function readKeptSpec(summary: object): KeptSpec {
  return readValidFields(keptSpecSchema(), summary);
}

/** The summary in the record of a failed task (`LastDone`), which is the same for all kinds. */
const failedSummarySchema = lazily(() => z.object({ failure: failureSchema.exactPartial().optional() }));
export type FailedSummary = z.infer<ReturnType<typeof failedSummarySchema>>;

/** Returns the valid fields of the failure in the record of a failed task. */
export function readFailureFields(summary: object | undefined): Partial<Failure> {
  return readValidFields(failedSummarySchema(), summary).failure ?? {};
}

/** Returns the failure in the record of a failed task, if it has a code and a message. */
export function readFailure(summary: object | undefined): Failure | undefined {
  return failureSchema.safeParse(readFailureFields(summary)).data;
}

/**
 * Parses an object without its invalid fields and list entries. A nested object is dropped only if it loses a required field. Each round
 * removes a value, and the schema accepts `{}`, so the loop ends.
 */
function readValidFields<T>(schema: z.ZodType<T>, summary: object | undefined): T {
  for (let rest: unknown = summary; ;) {
    const parsed = schema.safeParse(rest ?? {});
    if (parsed.success) return parsed.data;
    rest = omitPaths(
      rest,
      parsed.error.issues.map(({ path }) => path),
    );
  }
}

/** Returns a copy without the values at `paths`, or undefined if the value itself is invalid or is missing a field. */
function omitPaths(value: unknown, paths: readonly PropertyKey[][]): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  // An empty path means that this value is invalid. A path to an absent field means that a required field is missing.
  if (paths.some(([name]) => name === undefined || !Object.hasOwn(value, name))) return undefined;
  const pathsByName = Map.groupBy(paths, ([name]) => String(name));
  const kept = Object.entries(value).flatMap(([name, inner]): [string, unknown][] => {
    const innerPaths = pathsByName.get(name)?.map((path) => path.slice(1));
    const valid: unknown = innerPaths === undefined ? inner : omitPaths(inner, innerPaths);
    return valid === undefined ? [] : [[name, valid]];
  });
  return Array.isArray(value) ? kept.map(([, item]) => item) : Object.fromEntries(kept);
}
