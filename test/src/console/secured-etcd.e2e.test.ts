import { writeFileSync } from 'node:fs';
import type {
  Cluster,
  LiveChanges,
  LiveState,
  LiveValue,
  LiveWriteAnswer,
  Problem,
  TreePage,
} from '@etcd-ops/http-api';
import { createAuthority, eventually, missingServers, startEtcd, tempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startUi } from './start-ui.ts';

const WAIT = { timeoutMs: 60_000 };
/** No number, which could also be part of a port or a time. */
const NEW_VALUE = 'unlimited';

test('etcd-ops ui reaches an etcd that asks for client certificates and passwords, with each user for its own work', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  const authority = createAuthority(scratch.path, 'etcd');
  await using etcd = await startEtcd({ tls: { ...authority.issue('server'), clientCertAuth: true } });
  await addUsers(etcd);
  const passwordFile = (name: string, password: string): string => {
    writeFileSync(scratch.file(name), `${password}\n`, { mode: 0o600 });
    return scratch.file(name);
  };
  const { caFile, certFile, keyFile } = authority.issue('operator');
  await using ui = await startUi(
    ...['--endpoints', etcd.endpoint, '--cacert', caFile, '--cert', certFile, '--key', keyFile],
    ...['--etcd-username', 'ann', '--etcd-password-file', passwordFile('ann', 'liest')],
    ...['--write-username', 'bob', '--write-password-file', passwordFile('bob', 'schreibt')],
  );
  const { ask, send } = ui;

  const { clusters } = await ask<{ clusters: [Cluster] }>('clusters');
  const live = `clusters/${encodeURIComponent(clusters[0].name)}/live`;
  expect(await ask<LiveState>(live)).toMatchObject({ state: 'live', canWrite: true, endpoints: [etcd.endpoint] });
  // Ann may not read all keys, so she begins at those of her role.
  expect((await ask<TreePage>(`${live}/tree`)).items).toMatchObject([{ name: 'app/' }]);
  const before = await ask<LiveValue>(`${live}/value?key=app/limit`);
  expect(before.value).toMatchObject({ text: '100' });
  expect(await ask<Problem>(`${live}/value?key=other`)).toMatchObject({ code: 'ETCD_AUTH', status: 403 });

  const changes = (await send(`${live}/watch?prefix=app/`)).body!.pipeThrough(new TextDecoderStream()).getReader();
  await changes.read();
  const expected = before.value!.modRevision;
  const change = { key: 'app/limit', expect: expected, put: { text: NEW_VALUE } };
  expect(await ask<LiveWriteAnswer>(`${live}/writes`, { changes: [change] })).toMatchObject({ outcome: 'done' });
  let seen = '';
  while (!seen.includes(NEW_VALUE)) seen += (await changes.read()).value ?? '';
  const events = [...seen.matchAll(/^data: (.*)$/gm)].map(([, data = '']) => JSON.parse(data) as LiveChanges);
  expect(events.at(-1)?.changes).toMatchObject([{ key: 'app/limit', action: 'changed' }]);
  await changes.cancel();

  // Users of etcd need its role root, which neither has.
  expect(await ask<Problem>(`${live}/users`)).toMatchObject({ code: 'ETCD_AUTH', status: 403 });
  // A restarted etcd has forgotten all logins.
  await etcd.restart();
  await eventually(async () => expect((await send(`${live}/value?key=app/limit`)).status).toBe(200), WAIT);
  expect(ui.errors()).not.toMatch(new RegExp(`liest|schreibt|${NEW_VALUE}`));
});

/** Ann reads the keys below `app/`, Bob writes them, and neither may anything else. */
async function addUsers(etcd: TestEtcd): Promise<void> {
  await etcd.etcdctl('put', 'app/limit', '100');
  for (const line of [
    'user add root:geheim',
    'user grant-role root root',
    'role add reader',
    'role grant-permission reader read app/ --prefix=true',
    'user add ann:liest',
    'user grant-role ann reader',
    'role add writer',
    'role grant-permission writer readwrite app/ --prefix=true',
    'user add bob:schreibt',
    'user grant-role bob writer',
    'auth enable',
  ]) {
    await etcd.etcdctl(...line.split(' '));
  }
}
