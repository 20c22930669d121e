import type { EtcdTarget } from '@etcd-ops/core';
import { z } from 'zod';
import type { WantedChanges } from '../restore/restore-changes.ts';

const flag = (meaning: string) => z.boolean().default(false).describe(meaning);

/**
 * The options of `etcd-ops ensure`, which runs before etcd starts and restores a missing or damaged data directory. The fields from `name`
 * to `initialClusterState` mirror etcd's flags of the same names.
 */
export const ensureRequestSchema = z.object({
  name: z.string().describe('name of the member'),
  dataDir: z.string().optional(),
  walDir: z.string().optional(),
  initialCluster: z.string(),
  initialClusterToken: z.string(),
  initialAdvertisePeerUrls: z.array(z.string()).optional(),
  initialClusterState: z
    .enum(['new', 'existing'])
    .default('new')
    .describe('existing: an empty directory is not restored, because the other members send the data'),
  target: z.custom<EtcdTarget>().optional().describe('release line of the etcd that will start'),
  owner: z.string().optional().describe('user and group of the restored files'),
  quick: flag('do not check the pages of the database'),
  allowNew: flag('let etcd start a new cluster if there is no data and no backup'),
  allowOlder: flag('accept an older state if the newest captured changes cannot be restored'),
  allMembersLost: flag('allow restoring a member of a multi-member cluster, to `revision`'),
  allowOtherCluster: flag('accept backups that belong to another cluster than the directory or this host'),
  revision: z.int().optional(),
  snapshot: z.string().optional().describe('a pin or a full snapshot, instead of `revision`'),
  timeline: z.int().optional(),
  changes: z.custom<WantedChanges>().default({}).describe('the same as in a restore request, where they are validated'),
});
export type EnsureRequest = z.input<typeof ensureRequestSchema>;
export type SettledEnsureRequest = z.output<typeof ensureRequestSchema>;
