import { copyFileSync, globSync, readFileSync, rmSync } from 'node:fs';
import { EtcdOpsError } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { SNAPSHOT_FILE } from '@etcd-ops/health/recovery';
import { ModelEtcd } from '../members/testing/model-etcd.ts';
import { JOIN_MARK } from './host-functions.ts';
import type { HostsContext } from './hosts-request.ts';
import { applyReplacement, planReplacement } from './replace-member.ts';
import { missingHostPrograms } from './testing/folder-host.ts';
import { startKubeadmHost } from './testing/kubeadm-host.ts';

test(
  'a replacement keeps a snapshot until it ends, moves the data of its member alone, and starts its API server last',
  skipFor(missingHostPrograms()),
  async ({ signal }) => {
    await using scratch = tempDir();
    await using sound = await startKubeadmHost(scratch.file('m1'), 1);
    await using lost = await startKubeadmHost(scratch.file('m3'), 3);
    using etcd = new ModelEtcd([{}, {}, { state: 'lost' }]);
    for (const host of [sound, lost]) {
      host.shell.write('var/lib/etcd/member/snap/db', 'old');
      host.runPods(etcd);
    }
    const manifest = readFileSync(lost.manifest, 'utf8');
    const silent = new EtcdOpsError('HOST_UNREACHABLE', { message: 'It is silent' });
    const context: HostsContext = {
      signal,
      credentials: {},
      openBackups: () => Promise.reject(new EtcdOpsError('NO_BACKUP', { message: 'There is none' })),
      connect: async (name) => [sound, lost].find(({ shell }) => shell.label === name)?.shell ?? Promise.reject(silent),
      onProgress: () => undefined,
    };
    const seen: string[] = [];
    const observe = (call: string): number => {
      const files = globSync([`*${SNAPSHOT_FILE}`, '*/var/lib/etcd/member*'], { cwd: scratch.path }).toSorted();
      const names = files.map((path) => path.replace(/\/.*\//, ':').replace(/-\d.*/, ''));
      return seen.push(`${call}: ${names.join(' ')}, ${lost.pods()}`);
    };
    etcd.onCall = observe;

    const request = { ssh: ['m1'], members: ['m3'], hash: 'auto' as const, timeoutMs: 60_000 };
    // A copied manifest matters only on the host whose etcd is stopped.
    for (const host of [sound, lost]) {
      copyFileSync(host.manifest, `${host.manifest}.bak`);
    }
    await expect(planReplacement({ ...request, isPreview: true }, context)).rejects.toThrow(/^m3: .* the same pod/);
    rmSync(`${lost.manifest}.bak`);
    await using plan = await planReplacement(request, context);
    await applyReplacement(plan, context);
    observe('end');
    expect(seen).toEqual([
      'remove m3: m1:before-member.db m1:member m3:member, etcd api controller scheduler',
      'add m3: m1:before-member.db m1:member m3:member, etcd api controller scheduler',
      'start m3: m1:before-member.db m1:member m3:member.lost, etcd',
      'promote m3: m1:before-member.db m1:member m3:member.lost, etcd',
      'end: m1:member m3:member.lost, etcd api controller scheduler',
    ]);
    expect(lost.startedWith).toEqual([expect.stringContaining(JOIN_MARK), manifest]);
    expect(sound.startedWith).toHaveLength(1);
  },
);
