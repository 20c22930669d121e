import type { Deleted, Timeline, UndeleteSummary } from '@etcd-ops/http-api';
import { deletionStanding, needsComparison, type DeletionStanding } from '@etcd-ops/texts';
import { useQueries } from '@tanstack/react-query';
import { ask, momentPath } from '../base/api.ts';

/** After a new backup, a comparison waits for this many times its last duration, so that an open page cannot keep the server busy. */
const REST_FACTOR = 5;
const REST_MS_MIN = 500;

export type ComparedDeletion = Pick<
  Deleted['deletions'][number],
  'id' | 'revision' | 'timeline' | 'state' | 'back' | 'lasting'
>;

export interface Standing extends DeletionStanding {
  isComparing: boolean;
  /** Why the comparison has failed. */
  error?: Error | undefined;
  compareAgain?: () => void;
}

interface Compared {
  /** The backup that was compared, as `revision@timeline`. */
  now: string;
  tookMs: number;
  comparison: NonNullable<UndeleteSummary['comparison']>;
  error?: Error;
}

const UNKNOWN: Compared['comparison'] = { outcome: 'unknown', missing: 0, different: 0 };

/**
 * Returns a function that says whether a deletion is restored. The keys of the `wanted` deletions are compared with their old values if
 * they may exist again. As in `etcd-ops deleted`, the comparison is the plan of an undelete against the newest backup.
 */
export function useStandings(
  cluster: string,
  { newest }: Timeline,
  wanted: readonly ComparedDeletion[],
): (deletion: ComparedDeletion) => Standing {
  const now = `${newest?.revision}@${newest?.timeline}`;
  const byId = new Map(wanted.filter(needsComparison).map((one) => [one.id, one]));
  const results = useQueries({
    queries: [...byId.values()].map(({ id, revision, timeline = newest?.timeline, back }) => ({
      queryKey: ['comparison', cluster, id, back, newest?.timeline],
      queryFn: async () => await compare(momentPath(cluster, `${revision}@${timeline}`, '/plan'), id, now),
      refetchInterval: ({ state: { data } }: { state: { data: Compared | undefined } }) =>
        data === undefined || data.now === now ? false : Math.max(REST_MS_MIN, REST_FACTOR * data.tookMs),
      staleTime: Infinity,
      gcTime: 0,
    })),
  });
  const resultById = new Map([...byId.keys()].map((id, index) => [id, results[index]!]));
  return (deletion) => {
    const result = resultById.get(deletion.id);
    const standing = deletionStanding(deletion, result?.data?.comparison);
    if (result === undefined) return { ...standing, isComparing: false };
    const error = result.data?.error;
    const isComparing = result.isPending || (error !== undefined && result.isFetching);
    return { ...standing, isComparing, error, compareAgain: () => void result.refetch() };
  };
}

async function compare(path: string, deletion: string, now: string): Promise<Compared> {
  const beganMs = performance.now();
  const outcome = await ask<UndeleteSummary>(path, {}, { select: { deletion }, now }).then(
    ({ comparison = UNKNOWN }) => ({ comparison }),
    (error: unknown) => ({ comparison: UNKNOWN, error: error as Error }),
  );
  return { ...outcome, now, tookMs: performance.now() - beganMs };
}
