import { randomBytes } from 'node:crypto';
import {
  faultProxy,
  missingAzurite,
  missingFakeGcs,
  missingServers,
  skipFor,
  startAzurite,
  startEtcd,
  startFakeGcs,
  tempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, runCli, runCliOk, startDaemon } from '../fixture/index.ts';

interface Emulator extends AsyncDisposable {
  endpoint: string;
  credentials?: string;
}

const CLOUDS = [
  { name: 'Azurite', scheme: 'az', missing: missingAzurite(), start: startAzurite },
  { name: 'fake-gcs-server', scheme: 'gs', missing: missingFakeGcs(), start: startFakeGcs },
];

const succeeds = (...args: string[]): Promise<unknown> => runCliOk(args);

for (const { name, scheme, missing, start } of CLOUDS) {
  describe(`${name}, through the command`, skipFor(missingServers() ?? missing), () => {
    test('backups outlast an outage, restore exactly, and travel through the layout of Gardener', async () => {
      await using scratch = tempDir();
      await using emulator: Emulator = await start(['backups', 'gardener']);
      await using etcd = await startEtcd();
      const keys = new Keys(etcd);
      await using proxy = await faultProxy(emulator.endpoint);
      const access = emulator.credentials === undefined ? [] : ['--store-credentials-dir', emulator.credentials];
      const at = (endpoint: string, cluster = 'prod'): string[] => [
        `--bucket=${scheme}://backups`,
        `--cluster-name=${cluster}`,
        `--store-endpoint=${endpoint}`,
        ...access,
      ];
      const direct = at(emulator.endpoint);
      const restorableTo = async (): Promise<number> => {
        const { stdout } = await runCli(['list', ...direct, '-o', 'json']);
        return (JSON.parse(stdout || '{}') as { restorable?: { to: number }[] }).restorable?.at(-1)?.to ?? 0;
      };
      // Make the full snapshot larger than one part of a multipart upload.
      for (let index = 0; index < 6; index++) {
        await keys.put(`large-${index}`, randomBytes(1_000_000));
      }

      const stateDir = scratch.file('state');
      const capture = ['--endpoints', etcd.endpoint, '--state-dir', stateDir];
      await using daemon = await startDaemon([...at(proxy.url), ...capture], { stateDir });
      const before = await keys.revision();
      proxy.faults.refuse = true;
      proxy.cut();
      await keys.put('during', 'the outage');
      const during = await keys.delete('large-3');
      const storing = daemon.tasks.store(during);
      const refused = await runCli(['list', ...at(proxy.url)]);
      expect(refused).toMatchObject({ exitCode: 9, stderr: expect.stringContaining('STORE_UNREACHABLE') });
      expect(await restorableTo()).toBe(before);
      proxy.faults.refuse = false;
      await storing;
      expect(await restorableTo()).toBe(during);
      await keys.put('the-last', 'of-all');
      const stopped = await daemon.stop();
      expect(stopped.exitCode, stopped.stderr).toBe(0);

      const expectExact = async (where: string[], dataDir: string): Promise<void> => {
        await succeeds('restore', '--no-bump', ...where, '--data-dir', dataDir);
        await using restored = await startEtcd({ dataDir, name: 'default' });
        expect(await new Keys(restored).hashKV()).toEqual(await keys.hashKV());
      };
      await expectExact(direct, scratch.file('restored'));

      const gardener = `${scheme}://gardener`;
      await succeeds('export', '--layout=gardener', ...direct, '--to-bucket', gardener, '--to-cluster-name=etcd-main');
      await succeeds(
        'import',
        ...at(emulator.endpoint, 'imported'),
        '--from-bucket',
        gardener,
        '--from-cluster-name=etcd-main',
      );
      await expectExact(at(emulator.endpoint, 'imported'), scratch.file('imported'));
    });
  });
}
