import { lazily } from '@etcd-ops/core';
import { z } from 'zod';
import { isoTimeSchema } from '../task-base.ts';
import { amountSchema, keptSpecShape } from './common-fields.ts';

/**
 * Reports that garbage collection cannot delete expired full snapshots, because other processes are reading the repository. `since` is the
 * time at which the deletion became due.
 */
export const blockedSchema = z.object({
  since: isoTimeSchema,
  fulls: z.number().int().min(0),
  by: z.string().max(400),
});

/** What a collection did in one store. `CollectReport` in the garbage collector explains the fields. */
const collectionSchema = lazily(() => {
  const tally = z.record(z.string(), amountSchema);
  const backups = { count: amountSchema, byKind: tally, byReason: tally, keys: z.array(z.string()) };
  const problem = z.object({ key: z.string().optional(), problem: z.string() });
  const range = { timeline: amountSchema, from: amountSchema, to: amountSchema };
  return z.object({
    dryRun: z.boolean(),
    kept: z.object(backups).partial(),
    marked: z.object(backups).partial(),
    removed: z.object({ ...backups, objects: amountSchema, bytes: amountSchema }).partial(),
    waiting: amountSchema,
    held: amountSchema,
    blocked: blockedSchema,
    /** `problems` covers only this run, and `count` includes earlier runs. */
    refused: z.object({ count: amountSchema, problems: z.array(problem) }).partial(),
    lost: z.array(z.object({ ...range, fromTime: z.string(), toTime: z.string() }).partial()),
    swept: amountSchema,
    locksExtended: amountSchema,
    /** Set while a shorter retention policy is pending. A copy task does not report it. */
    isRetentionHeld: z.boolean(),
  });
});

export const gcSummarySchema = lazily(() => collectionSchema().extend(keptSpecShape).partial());

export const copySummarySchema = lazily(() => {
  const volume = z.object({ objects: amountSchema, bytes: amountSchema }).partial();
  return z
    .object({
      ...keptSpecShape,
      destination: z.string(),
      planned: volume,
      copied: volume,
      present: volume,
      gone: amountSchema,
      /** The objects that were skipped because they are damaged in the primary store. */
      damaged: z.object({ count: amountSchema, keys: z.array(z.string()) }).partial(),
      /** The collection in the destination. */
      retention: collectionSchema().partial(),
    })
    .partial();
});
