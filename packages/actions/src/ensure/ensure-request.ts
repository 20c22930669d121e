import type { EtcdTarget } from '@etcd-ops/core';
import { z } from 'zod';
import type { WantedChanges } from '../restore/restore-changes.ts';

const flag = (meaning: string) => z.boolean().default(false).describe(meaning);

/**
 * The options of `etcd-ops ensure`, which runs before etcd starts and restores a missing or damaged data directory. The fields from `name`
 * to `initialClusterState` mirror etcd's flags of the same names.
 */
export const ensureRequestSchema = z.object({
  name: z.string().describe('of the member'),
  dataDir: z.string().optional(),
  walDir: z.string().optional(),
  initialCluster: z.string(),
  initialClusterToken: z.string(),
  initialAdvertisePeerUrls: z.array(z.string()).optional(),
  initialClusterState: z
    .enum(['new', 'existing'])
    .default('new')
    .describe('existing: an empty directory is left to the others'),
  target: z.custom<EtcdTarget>().optional().describe('release line of the etcd that will start'),
  owner: z.string().optional().describe('user and group of the restored files'),
  quick: flag('the pages of the database are not read'),
  allowNew: flag('without data and backups, etcd may begin a new cluster'),
  allowOlder: flag('less than was captured may be restored'),
  allMembersLost: flag('one of several members may be restored, to `revision`'),
  allowOtherCluster: flag('the backups may be those of another cluster'),
  revision: z.int().optional(),
  snapshot: z.string().optional().describe('a pin or a full, in place of `revision`'),
  timeline: z.int().optional(),
  changes: z.custom<WantedChanges>().default({}).describe('as in a request for a restore, which checks them'),
});
export type EnsureRequest = z.input<typeof ensureRequestSchema>;
/** A request with its defaults filled in. */
export type SettledEnsureRequest = z.output<typeof ensureRequestSchema>;
