import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { restoreRequestSchema } from '@etcd-ops/bus';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { eventually, findBinary, freePorts, missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { listOldRestores, removeExpired } from './old-restores.ts';
import { taskOfRequest } from './restore-request.ts';
import { runRestoreTask } from './restore-task.ts';

const DAY_MS = 86_400_000;
const run = promisify(execFile);

async function restorerIn(dir: ReturnType<typeof tempDir>, signal: AbortSignal) {
  const repository = new TestRepository(dir.file('bucket'));
  // A real etcd opens this database, and bbolt refuses a file as small as the model's usual pages make it.
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]), { pageSize: 4096 });
  await repository.addFull(dir.file('full'));
  mkdirSync(dir.file('root'));
  return async (name: string, fields: object = {}, expiryMs = 3 * DAY_MS) => {
    const request = restoreRequestSchema.parse({ cluster: 'test', dataDir: dir.file(`root/${name}`), ...fields });
    const openSource = async () => ({ store: repository.store });
    const options = { roots: [dir.file('root')], openSource, expiryMs, context: { signal, progress: () => {} } };
    return (await runRestoreTask(taskOfRequest(request, 'id-1', 0), options)).summary;
  };
}

async function runEtcd(dataDir: string, peerUrl: string): Promise<AsyncDisposable & { url: string }> {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const flags = ['--listen-peer-urls', peerUrl, '--listen-client-urls', url, '--advertise-client-urls', url];
  const child = spawn(findBinary('etcd')!, ['--data-dir', dataDir, ...flags], { stdio: 'ignore' });
  const exit = once(child, 'exit');
  return {
    url,
    async [Symbol.asyncDispose]() {
      child.kill();
      await exit;
    },
  };
}

async function servesKey({ url }: { url: string }): Promise<void> {
  const request = { method: 'POST', body: JSON.stringify({ key: btoa('b') }) };
  await eventually(async () => (await (await fetch(`${url}/v3/kv/range`, request)).text()).includes('"count":"1"'));
}

test(
  'only untouched restores expire, and the printed commands remove the rest',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using dir = tempDir();
    const restore = await restorerIn(dir, signal);
    const restoreRoots = [dir.file('root')];
    const peerUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    const initialCluster = `default=${peerUrl}`;
    await restore('test-0123abcd/{name}', { allMembers: true, initialCluster });
    await restore('file', { snapshotFile: true });
    await restore("it's earlier", {}, 0);
    await restore('used', { initialCluster });
    await restore('shared');
    writeFileSync(dir.file('root/shared/notes'), '');
    const expireAfter = async (days: number): Promise<string[]> => {
      await removeExpired(
        restoreRoots,
        new Date(Date.now() + days * DAY_MS),
        createLogger({ level: 'silent', name: 'test' }),
      );
      return readdirSync(dir.file('root')).toSorted();
    };
    expect(await listOldRestores({ restoreRoots }, Date.now())).toEqual({});
    expect(await expireAfter(2)).toHaveLength(5);
    await run('cp', ['-a', dir.file('root/used'), dir.file('root/copy')]);
    const kept = ['copy', "it's earlier", 'shared', 'used'];
    {
      await using etcd = await runEtcd(dir.file('root/used'), peerUrl);
      await servesKey(etcd);
      expect(await expireAfter(4)).toEqual(kept);
    }
    expect(await expireAfter(4)).toEqual(kept);
    expect(readdirSync(dir.file('root/shared'))).toEqual(['notes']);

    const { oldRestores } = await listOldRestores({ restoreRoots, restoreShell: 'env' }, Date.now() + 2 * DAY_MS);
    for (const { command = 'true' } of oldRestores!.largest) await run('sh', ['-c', command]);
    expect(await expireAfter(4)).toEqual(['shared', 'used']);
  },
);
