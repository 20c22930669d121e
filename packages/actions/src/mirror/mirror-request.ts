import { z } from 'zod';

const revision = z.number().int().min(0);

/** A revision of the source. Without a timeline, it is the newest one that has this revision. */
const namedRevision = z.object({ revision, timeline: z.number().int().min(1).optional() });
export type NamedRevision = z.infer<typeof namedRevision>;

/** What an operator can order a mirror to do. */
export const mirrorOrderSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('pause') }),
  /** `replace` also takes back a promoted target: what its clients wrote since is lost. */
  z.object({ kind: z.literal('resume'), replace: z.boolean().default(false) }),
  /** Compare the whole range, and write what differs. */
  z.object({ kind: z.literal('repair') }),
  z.object({ kind: z.literal('skip'), revisions: z.array(namedRevision).min(1) }),
  /** `prefix` is one of the source, as `keyText` prints keys. */
  z.object({ kind: z.literal('skip-deletions'), prefix: z.string() }),
  /** Ends at a revision, at a time, or at the newest revision. */
  z.object({ kind: z.literal('promote'), at: namedRevision.optional(), timeMs: z.number().optional() }),
]);
export type MirrorOrder = z.input<typeof mirrorOrderSchema>;
