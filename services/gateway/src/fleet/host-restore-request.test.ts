import type { PlanAnswer } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { describeHostRestore } from './host-restore-request.ts';

const host = { member: 'a', pool: 'a', dataDir: '/restored/a' };
const initialCluster = 'a=http://a:2380,b=http://b:2380';

test('beside a repository, the command for each host restores its member from there', () => {
  const plan = { revision: 7, timeline: 1, deltas: [], bytesToFetch: 1, expectedDbBytes: 1, warnings: [] };
  const { commands, token } = describeHostRestore(
    { ...plan, bumped: { by: 993, revision: 1000 } } as unknown as PlanAnswer,
    {
      cluster: 'prod',
      restoreMs: undefined,
      flags: ['--bucket', '/backups'],
      body: { isWatched: true, initialCluster, hosts: [host, { ...host, member: 'b', dataDir: '/restored/b' }] },
    },
  );
  expect(commands.map((words) => words.join(' '))).toEqual(
    ['a', 'b'].map(
      (name) =>
        'etcd-ops restore --bucket /backups --cluster-name prod --revision 7 --timeline 1 --bump-revision 993 --mark-compacted ' +
        `--name ${name} --data-dir /restored/${name} --initial-cluster ${initialCluster} ` +
        `--initial-cluster-token ${token}`,
    ),
  );
});

test('two restores of the same moment are two clusters', () => {
  const plan = { revision: 7, timeline: 1, deltas: [], warnings: [] } as unknown as PlanAnswer;
  const body = { isWatched: false, initialCluster, hosts: [host] };
  const commands = [1, 2].map(
    () => describeHostRestore(plan, { cluster: 'prod', body, restoreMs: undefined, flags: [] }).commands[0]!,
  );
  expect(commands[0]!.at(-1)).not.toBe(commands[1]!.at(-1));
});
