import { changeNoteShape } from '@etcd-ops/bus';
import { z } from 'zod';

const LIVE = 'the keys that exist at this revision, and their size in bytes';
const ALL = 'all revisions in the database, including deletions, and their bytes';
const counts = z.object({
  keys: z.int().describe(LIVE),
  liveBytes: z.int().describe(LIVE),
  revisions: z.int().describe(ALL),
  bytes: z.int().describe(ALL),
  keysBefore: z.int().describe('the number of keys at --since').optional(),
  liveBytesBefore: z.int().describe('the size of the keys that existed at --since, in bytes').optional(),
});

const side = z.object({ revision: z.int(), timeline: z.int().optional(), reached: z.string().optional() });

/** Describes the output of `usage -o json`. */
export const usageSchema = z.object({
  revision: z.int(),
  timeline: z.int().optional(),
  databaseBytes: z.int(),
  since: z.int().describe('the revision that --since resolved to').optional(),
  total: counts,
  prefixes: z.array(z.object({ prefix: z.string(), ...counts.shape })),
  busiest: z.array(
    z.object({ key: z.string(), revisions: z.int(), bytes: z.int() }).describe('keys with the most revisions'),
  ),
});

/**
 * Describes the output of `get -w json`, which matches that of etcdctl. Field names have underscores, and 64-bit ids are numbers instead of
 * the hex strings that other commands print.
 */
export const getSchema = z.object({
  header: z.object({
    revision: z.int(),
    cluster: z.string(),
    timeline: z.int(),
    reached: z.string().optional(),
  }),
  kvs: z.array(
    z.object({
      key: z.string().describe('in base64'),
      create_revision: z.int(),
      mod_revision: z.int(),
      version: z.int(),
      value: z.string().describe('in base64').optional(),
      lease: z.number().describe('decimal').optional(),
    }),
  ),
  more: z.boolean().describe('true: more keys exist beyond --limit').optional(),
  count: z.int().describe('the number of all keys in the range'),
});

/** Describes the output of `history -o json`. */
export const historySchema = z.object({
  cluster: z.string(),
  timeline: z.int(),
  history: z.array(
    z.object({
      revision: z.int(),
      timeline: z.int().optional().describe('set only if the revision was written before the cluster was restored'),
      time: z.string().optional(),
      before: z
        .string()
        .describe(
          'the change was made before this time; set instead of `time` if the change is recorded only in a full snapshot',
        )
        .optional(),
      key: z.string(),
      change: z.string(),
      bytes: z.int(),
      version: z.int(),
      createRevision: z.int().optional(),
      lease: z.string().optional(),
      ...changeNoteShape,
      value: z.string().describe('in base64').optional(),
    }),
  ),
});

/** Describes the output of `diff -o json`. */
export const diffSchema = z.object({
  from: side,
  to: side,
  changes: z.array(
    z.object({
      key: z.string(),
      change: z.string(),
      revision: z.int().describe('the last revision that changed the key; absent if the deletion was not recorded'),
      timeline: z
        .int()
        .describe(
          'set if the change exists only in an earlier timeline (the history before a restore), and not in `latest`',
        )
        .optional(),
      bytes: z.int(),
      before: z.string().describe('in base64').optional(),
      after: z.string().describe('in base64').optional(),
    }),
  ),
  created: z.int(),
  changed: z.int(),
  deleted: z.int(),
});
