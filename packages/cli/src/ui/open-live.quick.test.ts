import { missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { openLive } from './open-live.ts';

test('a console of one cluster writes to it only with --allow-writes', skipFor(missingServers()), async () => {
  await using etcd = await startEtcd();
  await using opened = new AsyncDisposableStack();
  const accessToWrite = async (allowWrites: boolean) => {
    const context = { signal: new AbortController().signal, opened, storeFlags: [] };
    const live = await openLive({ endpoints: etcd.endpoints, allowWrites }, context);
    return await opened.use(live!.cluster).undoAccess(opened, {});
  };
  await expect(accessToWrite(false)).rejects.toMatchObject({ code: 'WRITES_OFF' });
  await expect(accessToWrite(true)).resolves.toBeDefined();
});
