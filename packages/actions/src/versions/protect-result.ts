import type { Protection } from '@etcd-ops/core';
import { z } from 'zod';

/** The JSON form of a repository's object locks (such as S3 Object Lock): until when each range of revisions cannot be deleted. */
export const protectionSchema = z.object({
  state: z
    .string()
    .describe('unlocked: the store has no locks; unknown: its locks could not be read; read: `ranges` has them'),
  reason: z.string().describe('why the locks could not be read').optional(),
  ranges: z
    .array(
      z.object({
        timeline: z.int(),
        from: z.int(),
        to: z.int(),
        until: z
          .string()
          .describe(
            'the earliest lock expiry of all backup files that are needed to restore this range; absent: not protected',
          )
          .optional(),
        couldBe: z.string().describe('the time until which `protect` would protect this range').optional(),
      }),
    )
    .optional(),
  partial: z.boolean().describe('true: the locks of older revisions were not read').optional(),
  liftable: z.boolean().describe('true: some locks are in governance mode').optional(),
});

export function protectionDocument(protection: Protection): z.infer<typeof protectionSchema> {
  if (protection.kind === 'unlocked') return { state: 'unlocked' };
  if (protection.kind === 'unknown') return { state: 'unknown', reason: protection.reason };
  const ranges = protection.ranges.map(({ untilMs, couldBeMs, ...range }) => ({
    ...range,
    until: isoOf(untilMs),
    couldBe: isoOf(couldBeMs),
  }));
  return { state: 'read', ranges, partial: protection.isPartial, liftable: protection.isLiftable };
}

export function isoOf(timeMs: number | undefined): string | undefined {
  return timeMs === undefined ? undefined : new Date(timeMs).toISOString();
}

/** Describes the output of `protect -o json`. */
export const protectResultSchema = z.object({
  cluster: z.string(),
  plan: z.boolean().describe('true: nothing was changed'),
  point: z
    .object({ timeline: z.int(), revision: z.int() })
    .describe('the point in time to protect, if one was named')
    .optional(),
  locks: z
    .array(z.object({ key: z.string(), before: z.string().optional(), until: z.string(), mode: z.string() }))
    .describe('locks that were extended, as read back from the store; with --plan: locks that would be extended'),
  sufficient: z.int().describe('how many of the needed objects were already locked long enough'),
  failed: z.array(z.object({ key: z.string(), problem: z.string() })),
  untried: z.int().describe('objects that were skipped, because the store had already refused several others'),
  protection: protectionSchema.describe('afterwards'),
});
export type ProtectResult = z.infer<typeof protectResultSchema>;
