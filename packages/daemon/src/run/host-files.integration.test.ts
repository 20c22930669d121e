import { writeFile } from 'node:fs/promises';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { Identities, openStore, readInventory } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { FenceFiles } from '@etcd-ops/writer';
import { HostFilesAlert } from './host-files-alert.ts';
import { HostFilesBackup } from './host-files.ts';
import { startDaemon } from './start-daemon.ts';

const WAIT = { timeoutMs: 120_000 };

test('a host stores none of its files until its fence is lifted', skipFor(missingServers()), async () => {
  await using dir = tempDir();
  await using etcd = await startEtcd();
  const store = { provider: 'Local', bucket: dir.file('store') };
  const cluster = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: etcd.endpoints, store });
  const logger = createLogger({ level: 'silent', name: 'test' });
  const readFull = async () => (await readInventory(await openStore(cluster.store), 'prod')).timelines[0]?.fulls.at(-1);
  const http = { host: '127.0.0.1', port: 0 };
  await using daemon = await startDaemon({
    stateDir: dir.file('active'),
    clusters: [cluster],
    services: 'capture',
    restoreRoots: [],
    logger,
    http,
  });
  await eventually(async () => (await readFull()) !== undefined, WAIT);
  await daemon.stop();

  const fenceFiles = new FenceFiles(dir.path, cluster);
  await fenceFiles.fence({ reason: 'cloned', host: 'cp1', at: new Date().toISOString() });
  const looks = vi.spyOn(fenceFiles, 'readFencing');
  await writeFile(dir.file('ca.crt'), 'of the clone');
  using files = await HostFilesBackup.open(
    { withFiles: [dir.file('ca.crt')], filesRecipients: [...(await Identities.generate()).recipients] },
    { cluster, identities: undefined, logger, fenceFiles },
  );
  void files!.follow(new HostFilesAlert('prod', dir.path), { pollPeriodMs: 20 });
  // The second look shows that a whole poll has ended.
  await eventually(() => looks.mock.calls.length > 1, WAIT);
  expect((await readFull())?.hostFiles).toBeUndefined();
  await fenceFiles.release();
  await eventually(async () => (await readFull())?.hostFiles?.length === 1, WAIT);
});
