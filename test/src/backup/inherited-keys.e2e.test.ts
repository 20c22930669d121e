import { rmSync, writeFileSync } from 'node:fs';
import { askFleetPage } from '@etcd-ops/bus';
import { clusterRecordKey, LocalStore, readClusterRecord } from '@etcd-ops/core';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { AGE_KEY, Keys, runCli, runCliOk, startDaemon } from '../fixture/index.ts';

const SECRET = 'value-in-plain-text';
const RECORD = clusterRecordKey('prod');

async function startSite() {
  await using owned = new AsyncDisposableStack();
  const scratch = owned.use(tempDir());
  const etcd = owned.use(await startEtcd());
  const store = new LocalStore(scratch.file('store'));
  const repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
  const stateDir = scratch.file('state');
  const keys = new Keys(etcd);
  await keys.put('secret', SECRET);
  const readable = async (): Promise<string[]> => {
    const found: string[] = [];
    for await (const { key } of store.list('prod/')) {
      // A running daemon may delete a record after it was listed.
      if ((await store.get(key).catch(() => undefined))?.includes(SECRET)) found.push(key);
    }
    return found;
  };
  const flags = [...repository, '--endpoints', etcd.endpoint, '--state-dir', stateDir];
  const kept = owned.move();
  return {
    scratch,
    store,
    keys,
    repository,
    stateDir,
    flags,
    readable,
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

test('writers without keys keep a repository encrypted until --no-encrypt', skipFor(missingServers()), async () => {
  await using site = await startSite();
  const { scratch, store, keys, repository, stateDir, flags, readable } = site;
  const once = ['snapshot', '--once', ...flags];
  writeFileSync(scratch.file('recipients'), AGE_KEY.recipient);
  await runCliOk([...once, '--encryption-recipients-file', scratch.file('recipients')]);
  // The other writers run as on hosts that do not have the file.
  rmSync(scratch.file('recipients'));
  await keys.put('secret', `${SECRET} 2`);
  expect((await runCliOk(once)).stderr).toContain(AGE_KEY.recipient);

  const sound = await store.get(RECORD);
  await store.put(RECORD, Buffer.from('damaged'));
  {
    await using daemon = await startDaemon(flags, { stateDir, withoutFull: true });
    // The upload fails, and succeeds by itself once the record can be read.
    await Promise.all([
      daemon.tasks.store(await keys.put('secret', `${SECRET} 3`)),
      daemon.printed('RECIPIENTS_UNKNOWN').then(() => store.put(RECORD, sound)),
    ]);
    // The daemon replaces a record that is lost, with the keys that it had.
    await store.delete([RECORD]);
    await daemon.tasks.store(await keys.put('secret', `${SECRET} 4`));
    await eventually(async () => {
      await askFleetPage(daemon.tasks.bus, { after: undefined, confirm: true });
      expect((await readClusterRecord(store, 'prod'))?.spec?.['encryption']).toEqual({
        recipients: [AGE_KEY.recipient],
      });
    });
  }
  writeFileSync(scratch.file('key'), AGE_KEY.identity);
  const read = await runCliOk(['get', 'secret', ...repository, '--identity-file', scratch.file('key')]);
  expect(read.stdout).toContain(`${SECRET} 4`);
  expect(await readable()).toEqual([]);

  await runCliOk([...once, '--no-encrypt']);
  expect(await readable()).toHaveLength(1);
  await runCliOk(once);
  expect(await readable()).toHaveLength(2);
});

test('a required choice stops only a new repository', skipFor(missingServers()), async () => {
  await using site = await startSite();
  const flags = [...site.flags, '--require-encryption-choice'];
  const refused = await runCli(['snapshot', ...flags]);
  expect([refused.exitCode, refused.stderr]).toEqual([2, expect.stringContaining('ETCD_OPS_ENCRYPT=false')]);
  expect(await site.readable()).toEqual([]);
  await runCliOk(['snapshot', '--once', ...site.flags]);
  await runCliOk(['snapshot', '--once', ...flags]);
  expect((await runCli(['snapshot', '--once', ...site.flags, '--encrypt'])).exitCode).toBe(2);
  expect(await site.readable()).toHaveLength(2);
});
