import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { Identities } from '../../formats/encryption/identities.ts';
import { checkRecipients, type Recipients } from '../../formats/encryption/recipients.ts';
import type { FullEntry } from '../../repository/inventory.ts';
import { hostFilesKey } from '../../repository/keys/host-files-key.ts';
import { parseObjectKey } from '../../repository/keys/object-key.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { putFull, SAMPLE_CLUSTER } from '../../repository/testing/repository-samples.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { copyRepository } from '../copy/copy-repository.ts';
import { applyCollection } from '../retention/apply-collection.ts';
import { planCollection } from '../retention/collect.ts';
import { retentionPolicyOf } from '../retention/policy.ts';
import { FullFollower } from './follow-fulls.ts';
import type { HostFile } from './host-file.ts';
import { carryHostFiles, chooseHostFiles, fetchHostFiles, sealHostFiles } from './store-host-files.ts';

let home = '';
let stores = 0;
let store: LocalStore;
let recipients: Recipients;
let identities: Identities;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'host-files-'));
  const identity = await generateIdentity();
  await writeFile(join(home, 'key.txt'), identity);
  recipients = await checkRecipients([await identityToRecipient(identity)]);
  identities = await Identities.fromFiles([join(home, 'key.txt')]);
});
afterAll(async () => await rm(home, { recursive: true, force: true }));

const newStore = (): LocalStore => new LocalStore(join(home, String(stores++)));

beforeEach(async () => {
  store = newStore();
  for (const revision of [10, 20, 30]) await putFull(store, { revision });
});

async function fulls(of = store): Promise<FullEntry[]> {
  return (await readInventory(of, SAMPLE_CLUSTER)).timelines.flatMap((timeline) => timeline.fulls);
}

async function put(full: FullEntry, host: string, content = 'secret'): Promise<void> {
  const file = { path: Buffer.from('etc/x'), type: 'file', mode: 0o600, uid: 0, gid: 0, mtime: 1 } as const;
  const files: HostFile[] = [{ ...file, content: Buffer.from(content) }];
  await store.put(hostFilesKey({ cluster: SAMPLE_CLUSTER, ...full, host }), await sealHostFiles(files, recipients));
}

/** `revision host` of each set. */
async function sets(of = store): Promise<string[]> {
  return (await fulls(of)).flatMap(({ hostFiles = [], revision }) =>
    hostFiles.map(({ host }) => `${revision} ${host}`),
  );
}

async function collect(maxBackups: number): Promise<string[]> {
  const policy = retentionPolicyOf({ maxBackups });
  const options = {
    store,
    cluster: SAMPLE_CLUSTER,
    policy,
    orphanGraceMs: 0,
    graceMs: 0,
    now: () => Date.now() + 5_000,
  };
  const { report } = { report: await applyCollection(await planCollection(options), options) };
  return report.removed.flatMap(({ keys }) => keys).filter((key) => parseObjectKey(key)?.kind === 'host-files');
}

test('the files of each host are found beside their full, and opened with their own key only', async () => {
  const [first, second] = await fulls();
  await put(first!, 'cp1', 'old');
  await put(second!, 'cp1', 'new');
  await put(second!, 'cp2.example.com');
  const inventory = await readInventory(store, SAMPLE_CLUSTER);
  expect(inventory).toMatchObject({ foreign: [], damaged: [], incomplete: [] });
  expect(await sets()).toEqual(['10 cp1', '20 cp1', '20 cp2.example.com']);
  const newest = chooseHostFiles(inventory, 'cp1', { kind: 'latest' });
  expect((await fetchHostFiles(store, newest, identities))[0]!.content!.toString()).toBe('new');
  await expect(fetchHostFiles(store, newest, undefined)).rejects.toMatchObject({ code: 'IDENTITY_MISSING' });
  expect(chooseHostFiles(inventory, 'cp1', { kind: 'revision', revision: 19 }).revision).toBe(10);
  expect(() => chooseHostFiles(inventory, 'cp3', { kind: 'latest' })).toThrow(
    'no files of the host cp3. They contain files only of cp1, cp2.example.com',
  );
});

test('hosts whose names begin alike get their own files, of the newest full up to the moment', async () => {
  const hosts = ['cp1', 'cp10', 'cp1.example.com', 'old-cp1'];
  for (const full of await fulls()) for (const host of hosts) await put(full, host);
  const inventory = await readInventory(store, SAMPLE_CLUSTER);
  for (const host of hosts) {
    expect(chooseHostFiles(inventory, host, { kind: 'revision', revision: 20 })).toMatchObject({ host, revision: 20 });
  }
  expect(() => chooseHostFiles(inventory, 'cp', { kind: 'latest' })).toThrow('no files of the host cp. They');
});

test('they are removed with their full, neither earlier nor later', async () => {
  for (const full of await fulls()) await put(full, 'cp1');
  expect(await collect(2)).toHaveLength(1);
  expect(await sets()).toEqual(['20 cp1', '30 cp1']);
  // An older version deletes only the full snapshot, because it does not recognise the host files that belong to the snapshot.
  const [oldest] = await fulls();
  await store.delete([`${oldest!.key}.json`]);
  expect((await readInventory(store, SAMPLE_CLUSTER)).strayHostFiles).toBeUndefined();
  await store.delete([oldest!.key]);
  expect((await readInventory(store, SAMPLE_CLUSTER)).strayHostFiles).toHaveLength(1);
  expect(await collect(2)).toEqual(oldest!.hostFiles!.map(({ key }) => key));
  expect(await sets()).toEqual(['30 cp1']);
});

test('the newest files of a host that is down stay, with their full, until it stores others', async () => {
  const [oldest, middle, newest] = await fulls();
  await put(oldest!, 'cp1');
  await put(oldest!, 'cp2');
  await put(middle!, 'cp1');
  await put(newest!, 'cp1');
  const options = { store, cluster: SAMPLE_CLUSTER, policy: retentionPolicyOf({ maxBackups: 1 }), orphanGraceMs: 0 };
  const { plan } = await planCollection({ ...options, graceMs: 0, now: Date.now });
  const kept = plan.keep.find(({ keys }) => keys.includes(oldest!.key));
  expect(kept).toMatchObject({ code: 'host-files', reason: 'has the newest files of cp2' });
  expect(await collect(1)).toHaveLength(1);
  expect(await sets()).toEqual(['10 cp1', '10 cp2', '30 cp1']);
  await put(newest!, 'cp2');
  expect(await collect(1)).toHaveLength(2);
  expect(await sets()).toEqual(['30 cp1', '30 cp2']);
});

test('they are copied with their full, also those that came later', async () => {
  const [, , newest] = await fulls();
  await put(newest!, 'cp1');
  const target = newStore();
  const copy = { source: store, target, cluster: SAMPLE_CLUSTER };
  await copyRepository(copy);
  expect(await sets(target)).toEqual(['30 cp1']);
  await put(newest!, 'cp2');
  expect((await copyRepository(copy)).copied.objects).toBe(1);
  expect(await sets(target)).toEqual(['30 cp1', '30 cp2']);
});

test('a full that takes the place of another gets its files', async () => {
  const [, , newest] = await fulls();
  await put(newest!, 'cp1');
  const { key } = await putFull(store, { revision: 35 });
  await carryHostFiles(store, (await fulls())[2]!, key);
  expect(await sets()).toEqual(['30 cp1', '35 cp1']);
});

test('each new full is noticed once, also on a new timeline', async () => {
  const follower = new FullFollower(store, SAMPLE_CLUSTER);
  expect(await follower.newest()).toMatchObject({ revision: 30, hosts: [] });
  await put((await fulls()).at(-1)!, 'cp1');
  expect(await follower.newest()).toMatchObject({ revision: 30, hosts: ['cp1'] });
  await putFull(store, { revision: 40 });
  expect(await follower.newest()).toMatchObject({ revision: 40, hosts: [] });
  await putFull(store, { revision: 15, timeline: 3 });
  expect(await follower.newest()).toMatchObject({ timeline: 3, revision: 15, hosts: [] });
  expect(await new FullFollower(newStore(), SAMPLE_CLUSTER).newest()).toBeUndefined();
});
