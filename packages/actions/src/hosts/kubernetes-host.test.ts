import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ModelEtcd, outcomeOf, peerUrlOf, type Course } from '../members/testing/model-etcd.ts';
import { CLUSTER_ID, historyOf, sampleBackups, sampleDataDir } from '../restore/testing/sample-backups.ts';
import { applyRebuild } from './apply-rebuild.ts';
import { newClusterId } from './host-record.ts';
import type { HostAction } from './host-steps.ts';
import type { HostsContext } from './hosts-request.ts';
import { planRebuild, type RebuildPlan } from './plan-rebuild.ts';
import { missingHostPrograms } from './testing/folder-host.ts';
import { startKubeadmHost, type KubeadmHost } from './testing/kubeadm-host.ts';

const ALL = 'etcd api controller scheduler';
/** Clients have seen it, and no bump from the backups alone reaches it. */
const LIVE_REVISION = 1e14;

describe('a host of kubeadm', skipFor(missingHostPrograms()), () => {
  const scratch = tempDir();
  let host: KubeadmHost;
  let context: HostsContext;

  beforeAll(async () => {
    host = await startKubeadmHost(scratch.file('host'));
    await sampleDataDir(host.dataDir, 'abcdef');
    const backups = await sampleBackups(scratch.file('backups'));
    context = {
      signal: new AbortController().signal,
      credentials: {},
      tempDir: scratch.path,
      openBackups: async () => backups,
      connect: async () => host.shell,
      onProgress: () => undefined,
    };
  });
  afterAll(async () => {
    await host[Symbol.asyncDispose]();
    await scratch.remove();
  });

  function plan(action: HostAction, isPreview = false): Promise<RebuildPlan> {
    const common = { ssh: ['m1'], initialCluster: `m1=${peerUrlOf(1)}`, wish: [], timeoutMs: 60_000 };
    return planRebuild({ ...common, action, isPreview, wanted: { to: { kind: 'latest' } } }, context);
  }

  /** Returns the data and the pods that each step has found, and those at the end. */
  async function recover(action: HostAction): Promise<string[]> {
    using etcd = Object.assign(new ModelEtcd([{}]), { revision: LIVE_REVISION });
    host.runPods(etcd);
    await using planned = await plan(action);
    etcd.clusterId = action === 'undo' ? CLUSTER_ID : newClusterId(planned.record);
    const seen: string[] = [];
    const look = (step: string): number => seen.push(`${step}: ${historyOf(host.dataDir)} ${host.pods()}`.trim());
    const onProgress: HostsContext['onProgress'] = (event) => {
      if ('text' in event && event.text.en.startsWith('[')) look(planned.steps[seen.length]!);
    };
    const { raisedTo } = await applyRebuild(planned, { ...context, onProgress });
    if (action !== 'undo') expect(raisedTo).toBeGreaterThan(LIVE_REVISION);
    look('end');
    return seen;
  }

  test('no pod runs while the data changes, and no controller before its API server is ready', async () => {
    expect(await recover('cluster')).toEqual([
      `build: abcdef ${ALL}`,
      `prepare: abcdef ${ALL}`,
      `stop-kubernetes: abcdef ${ALL}`,
      'stop-etcd: abcdef etcd',
      'swap: abcdef',
      'start-etcd: abcd',
      'await-members: abcd etcd',
      'start-kubernetes: abcd etcd',
      `compare: abcd ${ALL}`,
      `end: abcd ${ALL}`,
    ]);
    expect(await recover('undo')).toEqual([
      `stop-kubernetes: abcd ${ALL}`,
      'stop-etcd: abcd etcd',
      'put-back: abcd',
      'start-etcd: abcdef',
      'await-members: abcdef etcd',
      'start-kubernetes: abcdef etcd',
      `end: abcdef ${ALL}`,
    ]);
    expect(host.askedWith).toEqual(Array.from({ length: 4 }, () => 'etcd api'));
  });

  describe('at the end of a recovery', () => {
    let planned: RebuildPlan;
    beforeAll(async () => {
      using _ = new ModelEtcd([{}]);
      planned = await plan('cluster', true);
      await planned[Symbol.asyncDispose]();
    });

    const reminder = { name: '', host: 4, isLearner: true, state: 'lost' } as const;
    const COURSES: Record<string, Course> = {
      'equal members take a write, and one that was left out gets a reminder': [[{}, {}], 'write, add m4', 'done'],
      'the reminder of an earlier call is made anew': [[{}, {}, reminder], 'remove m4, write, add m4', 'done'],
      'members that differ are a failure': [[{}, { data: 2 }], '', 'PROOF_FAILED'],
      'a member without a hash is no success': [[{}, { hashFailure: 'ETCD_TIMEOUT' }], '', 'ETCD_UNREACHABLE'],
      'a user who may not compare is no success': [[{}, { hashFailure: 'ETCD_AUTH' }], '', 'ETCD_UNREACHABLE'],
      'a member that has stopped is no success': [[{}, {}, { state: 'lost' }], '', 'ETCD_UNREACHABLE'],
      'the old cluster is no success': [[{}, {}], '', 'DATA_DIR_IN_USE', (etcd) => (etcd.clusterId = CLUSTER_ID)],
      'a cluster that takes no write is no success': [
        [{}, {}],
        '',
        'ETCD_FAILED',
        (etcd) => etcd.alarms.push({ memberId: 1n, kind: 'NOSPACE' }),
      ],
    };

    test.for(Object.entries(COURSES))('%s', async ([, [members, calls, outcome, event]]) => {
      using etcd = Object.assign(new ModelEtcd(members), { clusterId: newClusterId(planned.record) });
      event?.(etcd);
      const hosts = etcd.voters.map(() => ({ ...planned.hosts[0]!, change: async () => '' }));
      const record = { ...planned.record, absent: [{ name: 'm4', peerUrls: [peerUrlOf(4)] }] };
      const found = await outcomeOf(() => applyRebuild({ ...planned, hosts, record, steps: ['compare'] }, context));
      expect([etcd.calls.join(', '), found]).toEqual([calls, outcome]);
    });
  });
});
