import { randomBytes } from 'node:crypto';
import {
  eventually,
  faultProxy,
  missingAzurite,
  missingFakeGcs,
  missingServers,
  skipFor,
  startAzurite,
  startEtcd,
  startFakeGcs,
  tempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { runCli, startCli } from '../fixture/index.ts';

interface Emulator extends AsyncDisposable {
  endpoint: string;
  credentials?: string;
}

const CLOUDS = [
  { name: 'Azurite', scheme: 'az', missing: missingAzurite(), start: startAzurite },
  { name: 'fake-gcs-server', scheme: 'gs', missing: missingFakeGcs(), start: startFakeGcs },
];

async function succeeds(...args: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runCli(args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function stateOf(etcd: TestEtcd): Promise<{ revision: number; hash: number }> {
  const [{ HashKV }] = JSON.parse(await etcd.etcdctl('endpoint', 'hashkv', '-w', 'json')) as [
    { HashKV: { header: { revision: number }; hash: number } },
  ];
  return { revision: HashKV.header.revision, hash: HashKV.hash };
}

for (const { name, scheme, missing, start } of CLOUDS) {
  describe(`${name}, through the command`, skipFor(missingServers() ?? missing), () => {
    test('backups outlast an outage, restore exactly, and travel through the layout of Gardener', async () => {
      await using scratch = tempDir();
      await using emulator: Emulator = await start(['backups', 'gardener']);
      await using etcd = await startEtcd();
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
      // The full is larger than one part.
      for (let index = 0; index < 6; index++) {
        const body = JSON.stringify({ key: btoa(`large-${index}`), value: randomBytes(1_000_000).toString('base64') });
        expect((await fetch(`${etcd.endpoint}/v3/kv/put`, { method: 'POST', body })).ok).toBe(true);
      }

      const capture = [
        '--endpoints',
        etcd.endpoint,
        '--delta-snapshot-period=200ms',
        '--state-dir',
        scratch.file('state'),
      ];
      await using daemon = startCli(['snapshot', ...at(proxy.url), ...capture]);
      const before = await stateOf(etcd);
      await eventually(async () => expect(await restorableTo()).toBe(before.revision), { timeoutMs: 120_000 });
      proxy.faults.refuse = true;
      proxy.cut();
      await etcd.etcdctl('put', 'during', 'the outage');
      await etcd.etcdctl('del', 'large-3');
      const during = await stateOf(etcd);
      const refused = await runCli(['list', ...at(proxy.url)]);
      expect(refused).toMatchObject({ exitCode: 9, stderr: expect.stringContaining('STORE_UNREACHABLE') });
      expect(await restorableTo()).toBe(before.revision);
      proxy.faults.refuse = false;
      await eventually(async () => expect(await restorableTo()).toBe(during.revision), { timeoutMs: 120_000 });
      await etcd.etcdctl('put', 'the-last', 'of-all');
      daemon.child.kill('SIGTERM');
      const stopped = await daemon.result;
      expect(stopped.exitCode, stopped.stderr).toBe(0);

      const expectExact = async (where: string[], dataDir: string): Promise<void> => {
        await succeeds('restore', ...where, '--data-dir', dataDir);
        await using restored = await startEtcd({ dataDir, name: 'default' });
        expect(await stateOf(restored)).toEqual(await stateOf(etcd));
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
