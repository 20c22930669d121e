import { expect, test } from 'vitest';
import { LastingFailure } from './await-service.ts';

/** A poll at a second, with the code of the failure that it finds and the second at which that last occurred. */
type Poll = [second: number, code?: string, occurred?: number];

test.for<[string, boolean, ...Poll[]]>([
  ['an outage of a minute', true, [0, 'STORE_UNREACHABLE'], [60, 'STORE_UNREACHABLE']],
  ['a shorter outage', false, [0, 'STORE_UNREACHABLE'], [58, 'STORE_UNREACHABLE']],
  ['two short outages', false, [0, 'STORE_UNREACHABLE'], [30], [60, 'STORE_UNREACHABLE']],
  ['a slow retry after one failure', false, [0, 'STORE_UNREACHABLE'], [600, 'STORE_UNREACHABLE', 0]],
  ['a denial that is not retried yet', false, [0, 'STORE_DENIED'], [50, 'STORE_DENIED', 0]],
  ['a denial that recurs', true, [0, 'STORE_DENIED'], [30, 'STORE_DENIED']],
  ['a denial of some seconds', false, [0, 'STORE_DENIED'], [10, 'STORE_DENIED'], [30]],
  ['the wait of a possible clone', false, [0, 'REPOSITORY_IN_USE'], [120, 'REPOSITORY_IN_USE']],
  ['another cluster in the repository', true, [0, 'REPOSITORY_IN_USE'], [150, 'REPOSITORY_IN_USE']],
])('%s stops the wait: %s', ([, isLasting, ...polls]) => {
  const lasting = new LastingFailure();
  const verdicts = polls.map(([second, code, occurred = second]) =>
    lasting.note(code === undefined ? undefined : { code, message: '', atMs: occurred * 1000 }),
  );
  expect(verdicts).toEqual([...polls.slice(1).map(() => false), isLasting]);
});
