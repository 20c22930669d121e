import { readdirSync } from 'node:fs';
import { assessCluster, readMembers } from '@etcd-ops/health/members';
import { applyMemberRecovery, planMemberRecovery, type MemberRecoveryContext } from '@etcd-ops/actions/recover';
import { distinctEtcdVersions, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { JobSettings } from './job-settings.ts';
import { joinVolume } from './join-volume.ts';

test.for(distinctEtcdVersions())(
  'etcd %s joins from a prepared volume, with the flags of its first start',
  async (version) => {
    await using etcd = await startEtcd({ version, members: 3, extraFlags: ['--strict-reconfig-check=false'] });
    await etcd.etcdctl('put', 'answer', '42');
    const member = etcd.members[2]!;
    const access = { endpoints: etcd.endpoints.slice(0, 2) };
    const assess = async () => assessCluster(await readMembers(access, { hash: 'always' }));
    for (const [jobId, asVoter] of [
      ['0000000a', false],
      ['0000000b', true],
    ] as const) {
      await member.stop();
      const context: MemberRecoveryContext = {
        access,
        signal: new AbortController().signal,
        takeFull: async () => ({ key: 'full', revision: 2, location: 'here', captured: 2 }),
        onProgress: async ({ kind }) => {
          if (kind !== 'start') {
            return;
          }
          const { members, facts } = await assess();
          const { id, isLearner } = members.find(({ state }) => state === 'unstarted')!;
          expect(isLearner).toBe(!asVoter);
          const settings = {
            jobId,
            jobDataDir: member.dataDir,
            jobDatabaseBytes: 0,
            jobMemberId: id.toString(16),
            jobClusterId: facts.clusterId.toString(16),
          } as JobSettings;
          await joinVolume(settings);
          await joinVolume(settings);
          await member.spawn();
        },
      };
      await applyMemberRecovery(await planMemberRecovery({ members: [member.name], asVoter }, context), context);
      expect(await assess()).toMatchObject({ equal: { value: 'yes' }, votes: { healthy: 3 } });
      expect(readdirSync(`${member.dataDir}/before-restore-${jobId}`)).toEqual(['member']);
    }
  },
);
