import { rm } from 'node:fs/promises';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, Repository, startCli } from '../fixture/index.ts';

/** With this timeout, a busy machine causes no election after the first. */
const PATIENT_FLAGS = ['--election-timeout=5000'];

interface MemberList {
  members: { ID: string; name?: string; isLearner?: boolean }[];
}

describe('a cluster of three members', skipFor(missingServers()), () => {
  test('gets a new member in place of one that lost its disk', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ members: 3, extraFlags: PATIENT_FLAGS });
    await new Keys(etcd).put('/written', 'before the loss');
    const { leader } = await new Keys(etcd).call('maintenance/status');
    const { members } = await new Keys(etcd).call<MemberList>('cluster/member/list');
    const follower = members.find(({ ID }) => ID !== leader)!;
    const lost = etcd.members.find(({ name }) => name === follower.name)!;
    const survivors = etcd.members.filter((member) => member !== lost).map((member) => new Keys(member));
    await lost.stop();
    await rm(lost.dataDir, { recursive: true });

    const repository = new Repository(scratch.file('backups'));
    const where = [...repository.flags, '--endpoints', etcd.endpoints.join(',')];
    await using recovery = startCli(['recover', 'member', lost.name, '--yes', ...where]);
    // A new member asks any of the others for the list, and ends if it is not on it.
    for (const survivor of survivors) {
      await recovery.until(async () =>
        (await survivor.call<MemberList>('cluster/member/list')).members.some(({ isLearner }) => isLearner),
      );
    }
    await lost.spawn(['--initial-cluster-state=existing']);
    const { exitCode, stderr } = await recovery.result;
    expect(exitCode, stderr).toBe(0);

    await lost.ready();
    const replaced = new Keys(lost);
    await eventually(() => replaced.put('/written', 'through the new member'));
    const now = (await replaced.call<MemberList>('cluster/member/list')).members;
    expect(now.filter(({ ID, isLearner }) => ID !== follower.ID && isLearner !== true)).toHaveLength(3);
    expect(await replaced.hashKV()).toEqual(await survivors[0]!.hashKV());
    expect(await repository.head()).toBeGreaterThanOrEqual(2);
  });
});
