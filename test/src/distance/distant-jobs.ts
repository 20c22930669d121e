import { chooseDeltas, planRestore, READS_AHEAD } from '@etcd-ops/core';
import type { DistantSite } from './distant-site.ts';
import { HOURLY_KEY, SHOP_KEYS } from './steady-cluster.ts';

/** The size of a name in a listing of S3, and the names in a page. */
const [NAME_BYTES, PAGE_NAMES] = [270, 1_000];
const PAGES_AT_ONCE = 8;

/** The round trips of the steps that must follow each other, apart from the listing and the reading of backups. */
const RECORDS = 2;
const HOLD = 3;
const PIN = HOLD + 2;

/** A command, or the requests of one page of the console. */
export interface DistantJob {
  name: string;
  /** `{dir}` stands for a new directory, `{etcd}` for the cluster, and `{1h}` and the like for a time before the end of the backups. */
  command?: string;
  requests?: string[];
  /** The output shows this if the job has done its work. */
  shows: RegExp;
  reads: 'nothing' | 'summaries' | 'newest' | 'hourAgo' | 'lastHour' | 'oldest' | 'all';
  steps: number;
}

const SHOP = '--namespace shop --endpoints {etcd}';
const ALL_KEYS = new RegExp(`\\b${SHOP_KEYS.length}\\b`);
const RESTORE = { reads: 'newest', steps: RECORDS + HOLD } as const;

export const DISTANT_JOBS: readonly DistantJob[] = [
  { name: 'status', command: 'status', shows: /^restorable/m, reads: 'nothing', steps: RECORDS },
  { name: 'list', command: 'list', shows: /Restorable/, reads: 'nothing', steps: RECORDS },
  {
    name: 'restore --plan',
    command: 'restore --plan --data-dir {dir}',
    shows: /revision/,
    reads: 'newest',
    steps: RECORDS,
  },
  { name: 'restore', command: 'restore --data-dir {dir}', shows: /revision/, ...RESTORE },
  {
    name: 'restore --time',
    command: 'restore --time {oldest} --data-dir {dir}',
    shows: /revision/,
    ...RESTORE,
    reads: 'oldest',
  },
  { name: 'get', command: `get ${HOURLY_KEY}`, shows: /writtenMs/, ...RESTORE },
  { name: 'at', command: 'at {1h} -- echo served', shows: /served/, ...RESTORE, reads: 'hourAgo' },
  { name: 'history', command: `history ${HOURLY_KEY}`, shows: /revision/i, reads: 'all', steps: 0 },
  { name: 'deleted', command: 'deleted --since {24h}', shows: /namespace shop/, reads: 'summaries', steps: 0 },
  {
    name: 'diff',
    command: 'diff {1h} latest --prefix /registry/configmaps/',
    shows: /shop/,
    reads: 'lastHour',
    steps: 1,
  },
  { name: 'undelete --plan', command: `undelete --plan ${SHOP}`, shows: ALL_KEYS, ...RESTORE },
  {
    name: 'rollback --plan',
    command: `rollback --plan --time {1h} ${SHOP}`,
    shows: ALL_KEYS,
    ...RESTORE,
    reads: 'hourAgo',
  },
  { name: 'undelete', command: `undelete --yes ${SHOP}`, shows: ALL_KEYS, ...RESTORE },
  {
    name: 'rollback',
    command: `rollback --yes --time {1h} ${SHOP}`,
    shows: ALL_KEYS,
    ...RESTORE,
    steps: RESTORE.steps + 2 * PIN,
  },
  {
    name: 'console: cluster',
    requests: ['timeline', 'activity?from={24h}&to={0h}&steps=96', 'deleted?since={24h}'],
    shows: /shop/,
    reads: 'newest',
    steps: RECORDS,
  },
  { name: 'console: keys', requests: ['moments', 'moments/{newest}@1/tree'], shows: /registry/, ...RESTORE },
  { name: 'console: history', requests: [`history?key=${HOURLY_KEY}`], shows: /versions/, reads: 'all', steps: 0 },
];

/** Returns a time in the middle of the oldest day that can be restored throughout. */
export function oldestTimeMs({ cluster }: DistantSite): number {
  return Math.max(cluster.endMs - 6 * 86_400_000, cluster.startMs + 3_600_000);
}

/**
 * Returns what the format allows at best, with the requests that a store takes at once. The first two pages of a listing show where the
 * deltas begin and how dense their names are. Then come the other pages, the manifests, the job's own steps, and its objects.
 */
export function minimumOf({ reads, steps }: DistantJob, site: DistantSite) {
  const { bucket, cluster, inventory } = site;
  const { fulls, deltas } = inventory.timelines[0]!;
  const [revision, hourAgo] = [cluster.revisionAt(cluster.endMs), cluster.revisionAt(cluster.endMs - 3_600_000)];
  const chainTo = (wanted: number): { bytes: number }[] => {
    const plan = planRestore(inventory, { kind: 'revision', revision: wanted });
    return [plan.full, ...plan.deltas];
  };
  const objects: readonly { bytes: number }[] = {
    nothing: [],
    summaries: inventory.summaries?.filter(({ isEmpty }) => !isEmpty) ?? [],
    newest: chainTo(revision),
    hourAgo: chainTo(hourAgo),
    lastHour: chooseDeltas(deltas, hourAgo, revision)!,
    oldest: chainTo(cluster.revisionAt(oldestTimeMs(site))),
    all: [
      ...fulls.filter((full) => full.revision < deltas[0]!.first),
      ...chooseDeltas(deltas, deltas[0]!.first - 1, revision)!,
    ],
  }[reads];
  const names = bucket.keys().filter((key) => !/\/(?:witness|facts)\//.test(key)).length;
  const pages = Math.ceil(names / PAGE_NAMES);
  const listing = Math.min(pages, 2 + Math.ceil((pages - 2) / PAGES_AT_ONCE));
  return {
    roundTrips: listing + Math.ceil(fulls.length / READS_AHEAD) + steps + Math.ceil(objects.length / READS_AHEAD),
    requests: pages + fulls.length + steps + objects.length,
    bytes: objects.reduce((sum, { bytes }) => sum + bytes, names * NAME_BYTES),
  };
}
