import { writeFileSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { FullFollower } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { createLogger } from '@etcd-ops/service-kit';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { FenceFiles } from '@etcd-ops/writer';
import type { HostFilesAlert } from './host-files-alert.ts';
import { HostFilesBackup } from './host-files.ts';

const RECIPIENT = 'age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg';

test("files are stored only beside a full of this host's own etcd", skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using other = await startEtcd();
  for (const [name, server] of Object.entries({ own: etcd, other })) {
    await server.etcdctl('put', 'key', name);
    await server.etcdctl('snapshot', 'save', scratch.file(name));
  }
  await etcd.etcdctl('put', 'key', 'after the full');
  const { endpoints } = etcd;
  using member = new EtcdMember(etcd.endpoint, { endpoints });
  const ownId = (await member.linearizableRead()).clusterId.toString(16);
  writeFileSync(scratch.file('ca.key'), 'key');
  const options = { withFiles: [scratch.file('ca.key')], filesHost: 'cp1', filesRecipients: [RECIPIENT] };
  const logger = createLogger({ level: 'silent', name: 'test' });

  const hostsAfterPoll = async ({ full = 'own', clusterId = ownId, isFenced = false }) => {
    await using home = tempDir();
    const store = { provider: 'Local', bucket: home.file('backups') };
    const repository = new TestRepository(store.bucket);
    await repository.addFull(scratch.file(full), { manifest: { clusterId } });
    const cluster = clusterSpecSchema.parse({ version: 1, name: 'test', endpoints, store });
    const fenceFiles = new FenceFiles(home.path, cluster);
    if (isFenced) await fenceFiles.fence({ reason: 'cloned', host: 'origin', at: new Date().toISOString() });
    const backup = (await HostFilesBackup.open(options, { cluster, identities: undefined, logger, fenceFiles }))!;
    // A poll ends by clearing a raised alert. This fake alert then stops the backup, so exactly one poll runs.
    const alert = {
      isRaised: true,
      clear: () => backup[Symbol.dispose](),
      raise: (error: Error) => Promise.reject(error),
    };
    await backup.follow(alert as unknown as HostFilesAlert);
    return (await new FullFollower(repository.store, 'test').newest())!.hosts;
  };

  expect({
    own: await hostsAfterPoll({}),
    otherCluster: await hostsAfterPoll({ clusterId: 'abc' }),
    otherHistory: await hostsAfterPoll({ full: 'other' }),
    fenced: await hostsAfterPoll({ isFenced: true }),
  }).toEqual({ own: ['cp1'], otherCluster: [], otherHistory: [], fenced: [] });
});
