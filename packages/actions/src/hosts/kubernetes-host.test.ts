import { copyFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { inspectDataDir, isEtcdOpsError, orError } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { newClusterId, type HostAction } from '@etcd-ops/health/recovery';
import { ModelEtcd, outcomeOf, peerUrlOf, type Scenario } from '../members/testing/model-etcd.ts';
import {
  CLUSTER_ID,
  filesOf,
  historyOf,
  lockDatabase,
  sampleBackups,
  sampleDataDir,
} from '../restore/testing/sample-backups.ts';
import { applyRebuild } from './apply-rebuild.ts';
import { buildData, copyOf } from './build-data.ts';
import { fetchData } from './copy-data.ts';
import { lockHost } from './host-lock.ts';
import { stopEtcd, stopKubernetes } from './host-services.ts';
import { HostSite } from './host-site.ts';
import type { HostsContext } from './hosts-request.ts';
import { inspectHost, type HostEtcd, type HostFacts } from './inspect/inspect-host.ts';
import { examineHost, type MemberHost } from './member-host.ts';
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
    renameSync(join(host.dataDir, 'member', 'wal'), host.walDir);
    const backups = await sampleBackups(scratch.file('backups'), 'an alarm');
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
    const common = { ssh: ['m1'], initialCluster: `m1=${peerUrlOf(1)}`, targetFlags: [], timeoutMs: 60_000 };
    return planRebuild({ ...common, action, isPreview, wanted: { to: { kind: 'latest' } } }, context);
  }

  /** Returns the data and the pods that each step has found, and those at the end. */
  async function recover(action: HostAction): Promise<string[]> {
    using etcd = Object.assign(new ModelEtcd([{}]), { revision: LIVE_REVISION });
    host.runPods(etcd);
    await using planned = await plan(action);
    etcd.clusterId = newClusterId(planned.record);
    const seen: string[] = [];
    const observe = (step: string): number => seen.push(`${step}: ${historyOf(host.dataDir)} ${host.pods()}`.trim());
    const onProgress: HostsContext['onProgress'] = (event) => {
      if ('text' in event && event.text.en.startsWith('[')) observe(planned.steps[seen.length]!);
    };
    const { raisedTo } = await applyRebuild(planned, { ...context, onProgress });
    expect(raisedTo).toBeGreaterThan(LIVE_REVISION);
    observe('end');
    expect(await inspectDataDir(host)).toMatchObject({ facts: { clusterId: etcd.clusterId } });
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
      `read-disks: abcd ${ALL}`,
      `build: abcd ${ALL}`,
      `prepare: abcd ${ALL}`,
      `stop-kubernetes: abcd ${ALL}`,
      'stop-etcd: abcd etcd',
      'swap: abcd',
      'start-etcd: abcdef',
      'await-members: abcdef etcd',
      'start-kubernetes: abcdef etcd',
      `compare: abcdef ${ALL}`,
      `end: abcdef ${ALL}`,
    ]);
    expect(host.askedWith).toEqual(Array.from({ length: 4 }, () => 'etcd api'));
  });

  test('a copy of a manifest is refused in the plan', async () => {
    const copy = `${host.manifest}.bak`;
    copyFileSync(host.manifest, copy);
    await expect(plan('cluster', true).finally(() => rmSync(copy))).rejects.toThrow(
      'etcd.yaml.bak define the same pod',
    );
  });

  test('a copied manifest of the API server is only a warning', async () => {
    const original = host.manifest.replace('etcd.yaml', 'api.yaml');
    copyFileSync(original, `${original}.bak`);
    await using planned = await plan('cluster', true).finally(() => rmSync(`${original}.bak`));
    expect(planned.notes).toMatchObject([{ en: expect.stringContaining('api.yaml.bak define the same pod') }]);
  });

  test('etcd does not count as stopped while its database is locked', async () => {
    using _ = lockDatabase(host.dataDir);
    using lock = await lockHost(host.shell);
    const examination = { holder: lock.holder, tls: undefined, signal: context.signal };
    const member = await examineHost(host.shell, await inspectHost(host.shell), examination);
    await expect(stopEtcd(member)).rejects.toThrow('an etcd still runs');
  });

  test('a host of which etcd could not start, or would leave the others, is refused', async () => {
    const facts = await inspectHost(host.shell);
    const etcd = facts.etcd!;
    const withEtcd = (changes: Partial<HostEtcd>): HostFacts => ({ ...facts, etcd: { ...etcd, ...changes } });
    const runBy = (program: string) => withEtcd({ service: { ...etcd.service, kind: 'unit', words: [program] } });
    for (const [seen, reason] of [
      [{ ...facts, isKubeletRunning: false }, 'the kubelet is not running'],
      [{ ...facts, way: 'container' }, 'runs in a container'],
      [withEtcd({ flags: new Map([['force-new-cluster', 'true']]) }), 'sets force-new-cluster'],
      [withEtcd({ dataDir: '/data/$(NAME)' }), 'cannot be determined from its settings'],
      [withEtcd({ walDir: undefined }), 'cannot be determined from its settings'],
      [withEtcd({ walDir: `${etcd.dataDir}/member/log` }), 'cannot be determined from its settings'],
      [withEtcd({ tls: { server: {}, peer: { keyFile: scratch.file('key') } } }), 'key, which is missing'],
      [runBy(scratch.file('etcd')), 'etcd is missing'],
      [runBy(host.shell.write('bin/start', '#!/bin/sh\n')), 'by a script'],
    ] as const) {
      const examined = examineHost(host.shell, seen, { holder: undefined, tls: undefined, signal: context.signal });
      await expect(examined).rejects.toThrow(reason);
    }
  });

  test('a host is not taken for that of a member with another address', async () => {
    await using site = new HostSite({ ssh: ['m1', 'm2=m1'], timeoutMs: 0, isPreview: true }, context);
    await site.enter([]);
    expect(await site.locate({ name: 'm2', peerUrls: [peerUrlOf(2)] })).toMatchObject({
      failure: { code: 'HOST_FAILED' },
    });
    expect(await site.locate({ name: 'm1', peerUrls: [peerUrlOf(2)] })).toMatchObject({
      failure: { code: 'HOST_FAILED' },
    });
    expect(site.hosts).toHaveLength(1);
  });

  describe('with a plan', () => {
    let planned: RebuildPlan;
    beforeAll(async () => {
      using _ = new ModelEtcd([{}]);
      planned = await plan('cluster', true);
      await planned[Symbol.asyncDispose]();
    });

    test.for<[disks: string[], named: string[], outcome: string]>([
      [['abcde', 'abcdef'], [], 'abcdef'],
      [['abc'], [], 'abcd'],
      [['abXdef'], [], 'abcd'],
      [['abcde', 'abcdX'], [], 'PROOF_FAILED'],
      [['abcde'], ['abcdX'], 'abcdX'],
      [['abcdef'], ['abc'], 'abcdef'],
      [[], ['abXdef'], 'DATA_DIR_BROKEN'],
    ])('the disks %j and the named directories %j give %s', async ([disks, named, outcome]) => {
      await using here = tempDir();
      const fromDataDirs = await Promise.all(named.map((history) => sampleDataDir(here.file(history), history)));
      const quorum: RebuildPlan = {
        ...planned,
        hosts: disks.map(() => ({ ...planned.hosts[0]! })),
        record: { ...planned.record, action: 'quorum', previousId: CLUSTER_ID.toString(16) },
        request: { ...planned.request, fromDataDirs },
      };
      for (const [index, one] of quorum.hosts.entries()) {
        await sampleDataDir(copyOf(one, quorum, here.path), disks[index]!);
      }
      const built = await orError(() => buildData(quorum, here.path, context));
      expect(isEtcdOpsError(built) ? built.code : historyOf(here.file('new'))).toBe(outcome);
    });

    test('an API server without its controllers is awaited, too', async () => {
      const { facts, ...member } = planned.hosts[0]!;
      const services = facts.services.filter(({ words }) => words[0] === 'kube-apiserver');
      const change = vi.fn<MemberHost['change']>().mockResolvedValue('');
      await stopKubernetes({ ...member, facts: { ...facts, services }, change });
      expect(change).toHaveBeenLastCalledWith(expect.stringMatching(/^end_pods/), { names: 'kube-apiserver' });
    });

    test('the copy of a disk has its separate log', async () => {
      await using copy = tempDir();
      await fetchData(planned.hosts[0]!, copy.path, { signal: context.signal, onBytes: () => undefined });
      expect(filesOf(copy.file('member', 'wal'))).toEqual(filesOf(host.walDir));
      expect(filesOf(copy.file('member', 'snap'))).toEqual(filesOf(join(host.dataDir, 'member', 'snap')));
    });

    test('an undo asks for the data from before the first attempt, and starts nothing on a host that had none', async () => {
      const scripts: string[] = [];
      const change = async (script: string, values: Record<string, unknown> = {}): Promise<string> => {
        scripts.push(script.replace('$kept', String(values['kept'])));
        return '';
      };
      const undo = {
        hosts: [{ ...planned.hosts[0]!, change }],
        record: { ...planned.record, action: 'undo' as const, keptAs: 'first' },
      };
      await applyRebuild(
        { ...planned, ...undo, steps: ['put-back', 'start-etcd', 'await-members', 'start-kubernetes'] },
        context,
      );
      expect(scripts.filter((script) => /^(?:start_|put_back)/.test(script))).toEqual(['put_back "first" "$token"']);
    });

    const placeholder = { name: '', host: 4, isLearner: true, state: 'lost' } as const;
    const SCENARIOS: Record<string, Scenario> = {
      'equal members take a write, and one that was left out gets a placeholder': [[{}, {}], 'write, add m4', 'done'],
      'the placeholder of an earlier call is made anew': [[{}, {}, placeholder], 'remove m4, write, add m4', 'done'],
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

    test.for(Object.entries(SCENARIOS))('at the end, %s', async ([, [members, calls, outcome, event]]) => {
      using etcd = Object.assign(new ModelEtcd(members), { clusterId: newClusterId(planned.record) });
      event?.(etcd);
      const hosts = etcd.voters.map(() => ({ ...planned.hosts[0]!, change: async () => '' }));
      const record = { ...planned.record, absent: [{ name: 'm4', peerUrls: [peerUrlOf(4)] }] };
      const found = await outcomeOf(() => applyRebuild({ ...planned, hosts, record, steps: ['compare'] }, context));
      expect([etcd.calls.join(', '), found]).toEqual([calls, outcome]);
    });
  });
});
