/**
 * The `summary` of a task result has one schema for each kind of task. Messages carry it unparsed (`rawSummarySchema`), so that the fields
 * of other versions reach replies and records unchanged. Every field is optional, because an older version may not write it.
 */
import type { z } from 'zod';
import { defragSummarySchema, witnessSummarySchema } from './maintenance-summaries.ts';
import { mergeSummarySchema } from './merge-summary.ts';
import { liveChangeSummarySchema, restoreSummarySchema } from './restore-summaries.ts';
import { copySummarySchema, gcSummarySchema } from './retention-summaries.ts';
import { deltaSummarySchema, fullSummarySchema } from './upload-summaries.ts';
import { verifySummarySchema } from './verify-summary.ts';

const SCHEMAS = {
  full: fullSummarySchema,
  delta: deltaSummarySchema,
  gc: gcSummarySchema,
  copy: copySummarySchema,
  merge: mergeSummarySchema,
  verify: verifySummarySchema,
  witness: witnessSummarySchema,
  defrag: defragSummarySchema,
  restore: restoreSummarySchema,
  undelete: liveChangeSummarySchema,
  rollback: liveChangeSummarySchema,
};

export type SummaryKind = keyof typeof SCHEMAS;
type Summaries = { [K in SummaryKind]: z.infer<ReturnType<(typeof SCHEMAS)[K]>> };
export type TaskSummary<K extends SummaryKind> = Summaries[K];

/** The annotation lets the compiler relate a generic kind to the type of its summary. */
export const SUMMARY_SCHEMAS: { [K in SummaryKind]: () => z.ZodType<TaskSummary<K>> } = SCHEMAS;

/** The names of the fields, at any depth, that `Given` has and `Known` does not. */
type UnknownNames<Given, Known> = unknown extends Known
  ? never
  : Given extends readonly (infer Item)[]
    ? UnknownNames<Item, Extract<Known, readonly unknown[]>[number]>
    : Given extends object
      ? {
          [Name in keyof Given]-?: Name extends keyof NonNullable<Known>
            ? UnknownNames<Given[Name], NonNullable<Known>[Name]>
            : Name;
        }[keyof Given]
      : never;

/**
 * Accepts `Fields` only if the schema has all of them. An ordinary annotation is not enough, because TypeScript ignores unknown fields that
 * come from a spread or a variable.
 */
export type KnownFields<K extends SummaryKind, Fields> = Fields &
  ([UnknownNames<Fields, TaskSummary<K>>] extends [never]
    ? unknown
    : { notInSchema: UnknownNames<Fields, TaskSummary<K>> });

/** Has the compiler check a summary, or a part of one, against its schema. */
export function defineSummary<K extends SummaryKind, Fields extends TaskSummary<K>>(
  _kind: K,
  fields: KnownFields<K, Fields>,
): Fields {
  return fields;
}
