import { z } from 'zod';

/** Names of clusters, pools and ids. Any text is allowed, because names are encoded when they become part of a subject. */
export const nameSchema = z.string().min(1).max(200);
/** Cluster id in lower-case hex without 0x. */
export const hexIdSchema = z.string().regex(/^[0-9a-f]{1,16}$/);
export const revisionSchema = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
export const timelineSchema = z.number().int().min(1).max(99_999_999);
export const digestSchema = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .nullable();
export const isoTimeSchema = z.iso.datetime();

export const periodMsSchema = z
  .number()
  .int()
  .min(100)
  .max(31 * 86_400_000);

/** The summary of a task result, as messages carry it. Its type has no fields, so that they can be read only with `readSummary`. */
export const rawSummarySchema: z.ZodType<object, object> = z.record(z.string(), z.unknown());

/** Common fields of all tasks. */
export const taskBaseShape = {
  version: z.literal(1),
  id: nameSchema,
  cluster: nameSchema,
  /** The worker pool that may run the task. `any` allows every host. */
  pool: nameSchema.default('any'),
  /** The task's scheduled time. A task runs at most once per tick. */
  tick: isoTimeSchema.exactOptional(),
  createdAt: isoTimeSchema,
};
