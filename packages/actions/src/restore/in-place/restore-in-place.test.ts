import { expect, test } from 'vitest';
import { planMemberDirectories } from '../member-directories.ts';
import type { PlannedRestore } from '../plan-restore.ts';
import { planInPlace } from './restore-in-place.ts';

const member = (id: bigint) => ({ id, name: `m${id}`, peerUrls: [`http://m${id}:2380`] });
const given = planMemberDirectories({ name: 'x', initialCluster: 'x=http://x:2380', initialClusterToken: 'token' });

function keptIds(recorded: bigint[], own?: bigint[]) {
  const plan = { revision: 2, warnings: [], full: { manifest: { clusterId: 'ab' } } };
  const planned = { plan, changes: {}, recordedMembers: recorded.map(member) } as unknown as PlannedRestore;
  const old = { dataDir: '/data', hasData: own !== undefined, owner: undefined, members: own?.map(member) };
  return planInPlace(planned, old, given).membership;
}

test('a lost disk gets the membership that the backups record', () => {
  expect(keptIds([1n])).toEqual({ clusterId: 0xabn, members: [member(1n)] });
});

test('a recorded member of several is refused without its data, and after it has started alone', () => {
  expect(() => keptIds([1n, 2n, 3n])).toThrow('a cluster with several members');
  expect(() => keptIds([1n, 2n, 3n], [2n])).toThrow('a cluster with several members');
});

test('another single etcd may take the backups of several members', () => {
  expect(keptIds([1n, 2n, 3n], [9n])?.members).toEqual([member(9n)]);
});
