import type { StandingFailure, TaskSummary } from '@etcd-ops/bus';

const MESSAGE_LENGTH_MAX = 4_096;

/**
 * Returns a failure for the status if the store refused to delete expired backups. The garbage collection still counts as successful, but
 * the repository keeps growing.
 * @param of The task that the failure is attributed to, such as `gc`.
 * @param at When that task ended.
 */
export function refusedDeletions(of: string, { refused }: TaskSummary<'gc'>, at: string): StandingFailure[] {
  const { count = 0, problems } = refused ?? {};
  if (count < 1) return [];
  const why = problems?.[0] === undefined ? '' : `: ${problems[0].problem}`;
  return [
    {
      of,
      at,
      code: 'STORE_DENIED',
      message: `The store refused to delete ${count} expired ${count === 1 ? 'backup' : 'backups'}${why}`.slice(
        0,
        MESSAGE_LENGTH_MAX,
      ),
      remedy:
        'Give the credentials of the backup store permission to delete objects (s3:DeleteObject). If the backups are under Object Lock, wait until the lock expires. etcd-ops retries the deletion automatically.',
    },
  ];
}
