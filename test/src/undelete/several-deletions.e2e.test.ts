import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import type { DeletedList } from '@etcd-ops/bus';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { expectFailure, startKnownCluster, valuesAt } from '../fixture/index.ts';

describe('an undelete of several deletions', skipFor(missingServers()), () => {
  test('brings back all that are named, or all since a time, and says when it cannot know them', async () => {
    await using cluster = await startKnownCluster();
    const { keys, moments, repository, run } = cluster;
    const json = async <Result>(running: ReturnType<typeof run>): Promise<Result> => {
      const { exitCode, stdout, stderr } = await running;
      expect(exitCode, stderr).toBe(0);
      return JSON.parse(stdout) as Result;
    };
    const { deletions, since } = await json<DeletedList>(repository.run(['deleted', '-o', 'json']));
    const ids = deletions.map(({ id }) => id);
    expect(ids.length).toBeGreaterThan(1);

    const plan = (...args: string[]) => json<UndeleteResult>(run(['undelete', ...args, '--plan', '-o', 'json']));
    const named = await plan(...ids.flatMap((id) => ['--deletion', id]));
    expect(named.deletions).toHaveLength(ids.length);
    expect(await plan('--since', since)).toEqual(named);
    const narrowed = await plan('--since', since, '--prefix', '/jobs/');
    expect(narrowed.returns.map(({ key }) => key)).toEqual(Object.keys(valuesAt(moments.beforeDeletions, '/jobs/')));
    expectFailure(await run(['undelete', '--deletion', `${ids[0]},7-0000`, '--yes']), {
      code: 'USAGE',
      exitCode: 2,
      says: /7-0000/,
    });

    await json(run(['undelete', '--since', since, '--yes', '-o', 'json']));
    for (const prefix of ['/jobs/', '/registry/']) {
      expect(await keys.values(prefix)).toEqual(valuesAt(moments.beforeDeletions, prefix));
    }

    // No daemon runs, so the backups never get the revisions of that undelete.
    expectFailure(await run(['undelete', '--since', since, '--yes']), {
      code: 'NEWEST_NOT_RESTORABLE',
      exitCode: 5,
      remedy: /--deletion/,
    });
  });
});
