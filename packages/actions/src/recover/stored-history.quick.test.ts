import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BoltFile, decodeRevisionKey, hashKV, readLeases } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { etcdVersions, missingBinary, skipFor, startEtcd, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { DirectoryStates } from './directory-states.ts';
import { describeSalvage } from './directory-texts.ts';

const LAST = 40;
const [EARLY_LEASE, LATE_LEASE] = [7n, 8n];

// The value of each put names its revision, except for two that repeat earlier puts.
describe(
  'a log that has lost all up to revision 10',
  skipFor(etcdVersions().length === 0 ? missingBinary('etcd') : undefined),
  () => {
    let scratch: TempDir;

    beforeAll(async () => {
      scratch = tempDir();
      await using etcd = await startEtcd({ dataDir: scratch.file('data') });
      const send = async (path: string, body: object) =>
        await (await fetch(`${etcd.endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })).text();
      for (let revision = 2; revision <= LAST; revision++) {
        const written = { 30: 7, 31: 8 }[revision] ?? revision;
        const lease = String({ 35: EARLY_LEASE, 36: LATE_LEASE }[revision] ?? 0);
        const put = { key: btoa(`key-${written % 4}`), value: btoa(`value-${written}-`), lease };
        await send('kv/txn', { success: [{ request_put: put }] });
        if (revision === 3) await etcd.etcdctl('snapshot', 'save', scratch.file('full'));
        if (revision === 5) await send('lease/grant', { ID: String(EARLY_LEASE), TTL: 900 });
        if (revision === 10) await send('lease/grant', { ID: String(LATE_LEASE), TTL: 900 });
      }
      await etcd.etcdctl('snapshot', 'save', scratch.file('sound'));
      await etcd.kill();
      rmSync(scratch.file('data', 'member', 'snap', 'db'));
      const walDir = scratch.file('data', 'member', 'wal');
      const wal = join(
        walDir,
        readdirSync(walDir).find((name) => name.endsWith('.wal'))!,
      );
      const bytes = readFileSync(wal).subarray(0, 1 << 16);
      writeFileSync(wal, bytes.fill(0xff, 0, bytes.indexOf('value-10-')));
    });
    afterAll(() => scratch.remove());

    /** With `forged`, the backups have another value in that revision. */
    async function statesWithDeltasTo(end: number, forged?: number): Promise<DirectoryStates> {
      const repository = new TestRepository(scratch.file(`backups-${end}`));
      await repository.addFull(scratch.file('full'));
      using sound = BoltFile.open(scratch.file('sound'));
      const cursor = sound.bucket('key')!.cursor();
      const rows = [];
      for (let found = cursor.first(); found; found = cursor.next()) {
        rows.push({ ...decodeRevisionKey(cursor.key), value: Buffer.from(cursor.value) });
      }
      for (const { main, value } of rows) if (main === forged) value.write('VALUE', value.indexOf('value'));
      await repository.addDelta(rows.filter(({ main }) => main > 3 && main <= end));
      const backups = { kind: 'repository', store: repository.store, inventory: await repository.inventory() } as const;
      return new DirectoryStates(backups, { signal: new AbortController().signal, tempDir: scratch.path });
    }

    test.for([13, 31, LAST])('continues deltas that end at %i', async (end) => {
      await using states = await statesWithDeltasTo(end);
      const { state, salvage } = await states.salvage({ dataDir: scratch.file('data') });
      using found = BoltFile.open(state!.database);
      using sound = BoltFile.open(scratch.file('sound'));
      expect(await hashKV(found)).toEqual(await hashKV(sound));
      expect([...readLeases(found).values()].map(({ ttlSeconds }) => ttlSeconds)).toEqual([60, 900]);
      expect(describeSalvage('data', salvage).map(({ en }) => en)).toEqual([
        expect.stringContaining(`was salvaged up to revision ${LAST}, from the backups, which end at revision ${end}`),
        expect.stringContaining('applied up to its last entry'),
        expect.stringContaining('uses 1 lease whose grant is not recorded'),
      ]);
    });

    test('does not continue deltas whose last revision it would write differently', async () => {
      await using states = await statesWithDeltasTo(20, 20);
      expect((await states.salvage({ dataDir: scratch.file('data') })).state).toBeUndefined();
    });

    test.for([8, 9])('does not continue deltas that end at %i, although it repeats two of their puts', async (end) => {
      await using states = await statesWithDeltasTo(end);
      expect(await states.salvage({ dataDir: scratch.file('data') })).toMatchObject({
        state: undefined,
        salvage: { mayBeStored: true, missing: { unappliedWrites: 30 } },
      });
    });
  },
);
