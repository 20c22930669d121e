import { dispatchTask, ensureEventStream, positionKey, positions, removeEventStream, streamFacts } from '@etcd-ops/bus';
import {
  canOpenNewest,
  encodeManifest,
  Identities,
  manifestKey,
  parseObjectKey,
  putDelta,
  readInventory,
  readRecipients,
  repositoryHead,
  SEALED_DIGEST,
  sealDigest,
  type Codec,
  type ObjectStore,
  type Packing,
} from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runDeltaTask } from './delta-task.ts';
import { CLUSTER, deltaTask, EVENT_BYTES, need, proxy, versions, UploaderFixture } from './testing/uploader-fixture.ts';
import { runFull } from './testing/run-full.ts';
import { liveHash, restoredHash } from './testing/restored-hash.ts';
import { writeEvents } from './testing/write-events.ts';

/** Keys used only by these tests. */
const OLD = {
  recipient: 'age1dkz87g2keu3rt4lnx2aga9yjsh7dj7vzqyzczvu074a790d49d5se3pvla',
  identity: 'AGE-SECRET-KEY-1SW7C7HYVELFGJEAFVT4MY24KY9A3XW8H335CACSF4W5WK3K6502QZ0KWRN',
};
const NEW = {
  recipient: 'age16a35vhlreum77j9nqttlpv6j24hwply7daucnzsx46ft3wwh04ase6vuzq',
  identity: 'AGE-SECRET-KEY-1L2GNASPP0VMACJEXP50YHP0RKURAGRLDMRPNCXNS7AJ0HNSPPXMS6N72ET',
};

async function identitiesOf(
  fixture: Pick<UploaderFixture, 'dir'>,
  ...keys: { identity: string }[]
): Promise<Identities> {
  const path = fixture.dir.file('key.txt');
  writeFileSync(path, keys.map(({ identity }) => identity).join('\n'), { mode: 0o600 });
  return await Identities.fromFiles([path]);
}

async function packingFor(recipient: string, codec: Codec = 'none'): Promise<Packing> {
  return { codec, recipients: await readRecipients({ recipients: [recipient] }) };
}

async function storedBytes(fixture: UploaderFixture): Promise<Buffer> {
  const all: Buffer[] = [];
  for (const key of await fixture.keys()) all.push(await fixture.store.get(key, { bytesMax: 2 ** 30 }));
  return Buffer.concat(all);
}

describe('encrypted deltas', () => {
  it('of two uploaders, and of one that crashed after its put, are one object under each key', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 12);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    const packing = await packingFor(OLD.recipient);
    const { store } = fixture;
    const afterPut = proxy<ObjectStore>(store, {
      async put(key, ...rest) {
        const stored = await store.put(key, ...rest);
        if (key.endsWith('.delta.age')) throw new Error('crash');
        return stored;
      },
    });
    await expect(
      runDeltaTask(deltaTask(lastSequence), fixture.taskOptions({ packing, store: afterPut })),
    ).rejects.toThrow('crash');
    const beforeCrash = [...(await fixture.deltas())];
    expect(beforeCrash).toHaveLength(1);
    // During a key rotation, and with another compression library, the content is still the same.
    const others = [packing, await packingFor(NEW.recipient, 'zstd')];
    await Promise.all(
      others.map((other) => runDeltaTask(deltaTask(lastSequence), fixture.taskOptions({ packing: other }))),
    );
    const deltas = await fixture.deltas();
    expect([...deltas.keys()].every((key) => key.endsWith('.delta.age'))).toBe(true);
    expect([...deltas]).toContainEqual(beforeCrash[0]);
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 22 });
    const [timeline] = (await readInventory(store, CLUSTER)).timelines;
    timeline!.deltas.reduce((previous, delta) => (expect(delta.first).toBe(previous.last + 1), delta));
    expect(await repositoryHead(store, CLUSTER)).toMatchObject({ revision: 22, clusterId: 7n });
  });

  it('are not confused with another object under the same key', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 3);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    const packing = await packingFor(OLD.recipient);
    const { store } = fixture;
    const forged = proxy<ObjectStore>(store, {
      put: async (key, body, options) => {
        if (parseObjectKey(key)?.kind !== 'delta') return await store.put(key, body, options);
        return await store.put(key, Buffer.from('age-encryption.org/v1\nforeign'), options);
      },
    });
    // The first writer is another uploader.
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions({ packing, store: forged }));
    await positions(fixture.bus).delete(positionKey(CLUSTER));
    const [key] = [...(await fixture.deltas()).keys()];
    const delta = { bytes: Buffer.alloc(1000), facts: FACTS, contentSha256: 'ab'.repeat(32) };
    await expect(putDelta(store, key!, delta, { recipients: packing.recipients })).rejects.toMatchObject({
      code: 'STORE_EXISTS',
    });
    await store.delete([key!]);
    expect(await putDelta(store, key!, delta, { recipients: packing.recipients })).toMatchObject({
      outcome: 'created',
    });
    expect(await putDelta(store, key!, delta, { recipients: packing.recipients })).toMatchObject({ outcome: 'equal' });
    const other = { ...delta, contentSha256: 'ac'.repeat(32) };
    await expect(putDelta(store, key!, other, { recipients: packing.recipients })).rejects.toMatchObject({
      code: 'STORE_EXISTS',
    });
  });

  it('are never stored unencrypted when there is no valid recipient', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1'], {
      encryption: { recipientsFile: '/nowhere/recipients' },
    });
    await using _uploader = await fixture.startUploader({ taskAttemptsMax: 1 });
    await writeEvents(fixture.bus, 3);
    await dispatchTask(fixture.bus, deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence));
    await eventually(async () => {
      const text = await fixture.context.metrics.text();
      return /tasks_total\{[^}]*kind="delta"[^}]*result="failed"[^}]*\} [1-9]/.test(text);
    });
    expect(await fixture.keys()).toEqual([]);
  });
});

const FACTS = {
  clusterId: 7n,
  timeline: 1,
  epoch: '00'.repeat(16),
  codec: 'none',
  firstRevision: 11,
  lastRevision: 13,
  rowCount: 3,
  rowBytes: 100,
  firstObservedMs: 0,
  lastObservedMs: 0,
  lastRevisionDigest: 'cd'.repeat(32),
  lastRevisionRows: 1,
  bytes: 1000,
  sha256: '00'.repeat(32),
} as const;

describe.each(versions.length === 0 ? ['none'] : versions)('an encrypted repository of etcd %s', (version) => {
  it('continues after a lost bus and a key rotation without needing a key, and restores with both keys', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints, {
      snapshots: { codec: 'zstd' },
      encryption: { recipientsFile: 'set-below' },
    });
    const recipientsFile = fixture.dir.file('recipients.txt');
    writeFileSync(recipientsFile, OLD.recipient);
    await fixture.changeSpec({ encryption: { recipientsFile } });
    await using _uploader = await fixture.startUploader();
    let watcher = await fixture.spawnWatcher();
    try {
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls.length === 1);
      for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `key-marker-${index}`, `value-marker-${index}`);
      await eventually(async () => (await fixture.capturedRevision()) === 6);
      await fixture.flush(6);
      await watcher.kill();
      await removeEventStream(fixture.bus, CLUSTER);
      await ensureEventStream(fixture.bus, CLUSTER, { bytesMax: EVENT_BYTES });
      await positions(fixture.bus).delete(positionKey(CLUSTER));
      // From here on a new key is used; existing objects stay unchanged.
      writeFileSync(recipientsFile, `# rotated\n${NEW.recipient}\n`);
      for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `key-marker-b${index}`, 'value-marker');
      watcher = await fixture.spawnWatcher();
      await eventually(async () => (await fixture.capturedRevision()) === 11);
      await fixture.flush(11);
      const witness = await liveHash(etcd);
      const inventory = await readInventory(fixture.store, CLUSTER);
      expect(inventory).toMatchObject({ foreign: [], incomplete: [], damaged: [] });
      // Continuity is verified with a digest that cannot be computed without the rows.
      expect(inventory.timelines).toHaveLength(1);
      const [timeline] = inventory.timelines;
      expect(timeline!.fulls.every(({ manifest }) => manifest.encryption?.format === 'age')).toBe(true);
      expect(timeline!.deltas.every(({ encryption }) => encryption === 'age')).toBe(true);
      const stored = await storedBytes(fixture);
      for (const secret of ['key-marker', 'value-marker']) expect(stored.includes(secret)).toBe(false);

      const both = await identitiesOf(fixture, OLD, NEW);
      expect(await restoredHash(fixture, witness, both)).toBe(witness.hash);
      expect(await canOpenNewest(fixture.store, CLUSTER, both)).toMatchObject({ opens: true, encrypted: true });
      for (const one of [OLD, NEW]) {
        const identities = await identitiesOf(fixture, one);
        await expect(restoredHash(fixture, witness, identities)).rejects.toMatchObject({ code: 'IDENTITY_MISSING' });
        expect(await canOpenNewest(fixture.store, CLUSTER, identities)).toMatchObject({
          opens: false,
          reason: expect.stringContaining((one === OLD ? NEW : OLD).recipient.slice(0, 20)),
        });
      }
      await expect(restoredHash(fixture, witness)).rejects.toMatchObject({ code: 'IDENTITY_MISSING' });
    } finally {
      await watcher.kill();
    }
  });

  it('compares the next full with a sealed digest, and detects a fork from it alone', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    await using fixture = await UploaderFixture.open(etcd.endpoints, {
      snapshots: { deltaPeriodMs: 0 },
      encryption: { recipients: [OLD.recipient] },
    });
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const { store } = fixture;
    for (let count = 0; count < 2; count++) await runFull(fixture, cluster);
    const [timeline] = (await readInventory(store, CLUSTER)).timelines;
    expect(timeline!.fulls.map(({ manifest }) => manifest.proof)).toEqual([undefined, { kind: 'edge' }]);
    for (const { key, manifest } of timeline!.fulls) {
      expect(manifest.lastRevisionDigest).toMatch(SEALED_DIGEST);
      // This simulates a diverged history.
      const other = { ...manifest, lastRevisionDigest: await sealDigest('ab'.repeat(32)) };
      await store.delete([manifestKey(key)]);
      await store.put(manifestKey(key), encodeManifest(other));
    }
    await runFull(fixture, cluster);
    const { timelines } = await readInventory(store, CLUSTER);
    expect(timelines.map(({ timeline: number, fulls }) => [number, fulls.length])).toEqual([
      [1, 2],
      [2, 1],
    ]);
  });
});
