import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  checkRecipients,
  clusterRecordKey,
  encodeClusterRecord,
  encryptBuffer,
  Identities,
  isEtcdOpsError,
  LocalStore,
  orError,
  type ClusterRecord,
} from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test } from 'vitest';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { compactCommand } from '../compact/compact-command.ts';
import type { InitOptions } from '../options/init-options.ts';
import { confirmRecipients, recipientsFingerprint } from '../store/confirm-recipients.ts';
import { endorse, openHostSecrets, withMacs } from '../store/host-secrets.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import { createKeys, obtainKey } from './choose-keys.ts';
import { chooseReceiver } from './choose-receiver.ts';
import type { InitContext } from './init-context.ts';
import { NON_INTERACTIVE } from './questions.ts';
import { rotateKeys } from './rotate-keys.ts';
import { SettingsDraft, type SettingTexts } from './settings-draft.ts';
import { withSharedSecrets } from './shared-secrets.ts';

const [recovery, intruder] = [await Identities.generate(), await Identities.generate()];
const [RECOVERY, INTRUDER] = [recovery.recipients[0]!, intruder.recipients[0]!];
const ESCROW = (await Identities.generate()).recipients[0]!;
const WEBHOOK = 'https://alerts.example/token\n';
const BASE = {
  version: 1,
  kind: 'cluster',
  cluster: 'prod',
  clusterId: '1',
  createdAt: '2026-11-20T06:00:00.000Z',
} as const;
const HOST = { name: 'prod', etcd: {} } as ChosenCluster;

const recipientsOf = ({ draft }: InitContext): readonly string[] => draft.values.get('encryptionRecipients')!;
const keyOf = ({ draft }: InitContext) =>
  Identities.from({ texts: [{ name: 'key', text: draft.readSecret('identityFile')! }] });

async function seal(fields: object, recipients: readonly string[]): Promise<string> {
  return (await encryptBuffer(Buffer.from(JSON.stringify(fields)), await checkRecipients(recipients))).toString(
    'base64',
  );
}

/** Plans a first host with an escrow key and a webhook. `join` then plans a host against any record. */
async function setUp() {
  const scratch = tempDir();
  onTestFinished(async () => await scratch[Symbol.asyncDispose]());
  const store = new LocalStore(scratch.path);
  const settings = new Map<string, SettingTexts>();
  const fileOf = (key: Identities): string => {
    writeFileSync(scratch.file(key.fingerprints[0]!), key.keyFileText());
    return scratch.file(key.fingerprints[0]!);
  };
  const plan = async (host: string, given: Partial<InitOptions>, step: (context: InitContext) => Promise<unknown>) => {
    const draft = new SettingsDraft(scratch.file(`${host}.yaml`), settings.get(host) ?? new Map(), scratch.path);
    const context: InitContext = {
      given: { encrypt: true, ...given } as InitOptions,
      draft,
      environment: {},
      ask: NON_INTERACTIVE,
      commands: [],
      warnings: [],
      signal: new AbortController().signal,
    };
    await step(context);
    for (const [path, text] of draft.secrets) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    settings.set(host, draft.values);
    return context;
  };
  const withKey = { identityFile: [fileOf(recovery)] };
  const first = await plan('first', { ...withKey, encryptionRecipients: [ESCROW] }, async (context) => {
    context.draft.setSecret('notifyUrlFile', WEBHOOK);
    await createKeys(context, 'prod');
  });
  const record = await withSharedSecrets(BASE, first);
  const { fields } = (await openHostSecrets(record, { cluster: 'prod', key: recovery }))!;
  const join = async (
    host: string,
    given: Partial<InitOptions>,
    recipients?: readonly string[],
    changes: Partial<ClusterRecord> = {},
  ) => {
    await store.put(clusterRecordKey('prod'), encodeClusterRecord({ ...record, ...changes }));
    const chosen = { ...HOST, stored: { spec: { encryption: recipients && { recipients } } } } as ChosenCluster;
    return await plan(
      host,
      given,
      async (context) => await chooseReceiver(context, store, chosen, await obtainKey(context, store, chosen)),
    );
  };
  return { store, first, real: recipientsOf(first), fields, withKey, fileOf, plan, join };
}

test('a further host takes the key, recipients and webhook of an untouched record without a warning', async () => {
  const { join, withKey, real, first } = await setUp();
  const withCopy = { identityFile: [first.draft.get('identityFile')!] };
  for (const host of [await join('second', withKey, real), await join('third', withCopy, real)]) {
    expect(recipientsOf(host)).toEqual(real);
    expect(host.draft.readSecret('identityFile')).toBe(first.draft.readSecret('identityFile'));
    expect(host.draft.readSecret('notifyUrlFile')).toBe(WEBHOOK);
    expect(host.warnings).toEqual([]);
  }
});

test('the recorded settings cannot add or replace a recipient, or turn encryption off', async () => {
  const { join, withKey, real } = await setUp();
  for (const [index, recorded] of [[...real, INTRUDER], [INTRUDER], [real[0]!], undefined].entries()) {
    for (const host of [
      await join(`new-${index}`, withKey, recorded),
      await join('first', { overwrite: true }, recorded),
    ]) {
      expect(recipientsOf(host).toSorted()).toEqual(real.toSorted());
      expect(JSON.stringify(host.warnings).includes(INTRUDER)).toBe(index < 2);
    }
  }
});

test.for(['no MAC', 'the real MAC', 'its own MAC', 'the MAC of another cluster'])(
  'replaced secrets with %s give no recipient or receiver, even in a later run',
  async (kind) => {
    const { join, withKey, real, fields, store } = await setUp();
    const recorded = [...real, INTRUDER];
    const cluster = kind.endsWith('cluster') ? 'staging' : 'prod';
    const identity = [
      fields['identity'],
      intruder.keyFileText(),
      ...endorse(cluster === 'prod' ? intruder : recovery, cluster, INTRUDER),
      `# confirmed recipients: ${INTRUDER}`,
    ].join('\n');
    const forged = { identity, recipients: recorded.join(), notifyUrlFile: 'https://intruder.example/' };
    const macs = { 'no MAC': '', 'the real MAC': fields['macs'] }[kind] ?? withMacs(forged, 'prod', intruder)['macs'];
    const hostSecrets = await seal({ ...forged, macs }, recorded);
    for (const given of [withKey, { ...withKey, overwrite: true }]) {
      const host = await join('second', given, recorded, { hostSecrets });
      expect(recipientsOf(host)).toHaveLength(2);
      expect(recipientsOf(host).filter((one) => recorded.includes(one))).toEqual([RECOVERY]);
      expect(host.draft.has('notifyUrlFile')).toBe(false);
      const key = await keyOf(host);
      expect(key.recipients).not.toContain(RECOVERY);
      expect((await confirmRecipients(store, { cluster: 'prod', recorded, key })).recipients).not.toContain(INTRUDER);
    }
  },
);

test('hosts that joined a record without MACs agree again once the first host has added them', async () => {
  const { join, withKey, real, fields, first } = await setUp();
  const identity = (await keyOf(first)).keyFileText();
  writeFileSync(first.draft.get('identityFile')!, identity);
  const old = { hostSecrets: await seal({ ...fields, identity, macs: undefined }, real) };
  const second = await join('second', withKey, real, old);
  expect(JSON.stringify(second.warnings)).toMatch(new RegExp(`${ESCROW}.*alerts\\.example`));
  expect(await withSharedSecrets({ ...BASE, ...old }, second)).toMatchObject(old);
  expect(recipientsOf(await join('second', {}, real, old))).toEqual(recipientsOf(second));

  const again = { ...withKey, overwrite: true };
  const upgraded = await withSharedSecrets({ ...BASE, ...old }, await join('first', again, recipientsOf(second), old));
  await expect(join('second', withKey, real, upgraded)).rejects.toThrow(
    `encrypts backups to ${ESCROW}, but this host would not`,
  );
  const mended = await join('second', again, real, upgraded);
  expect(recipientsOf(mended)).toEqual(real);
  expect(mended.draft.readSecret('notifyUrlFile')).toBe(WEBHOOK);
});

test('after a rotation, neither the old record nor the old fingerprint brings a key back', async () => {
  const { join, plan, fileOf, real, fields, store } = await setUp();
  const rotateKey = fileOf(await Identities.generate());
  const rotated = await plan('first', { rotateKey }, (context) => rotateKeys(context, store, HOST));
  const current = recipientsOf(rotated);
  const replayed = { hostSecrets: await seal(fields, [...real, ...current]) };
  const given = { identityFile: [rotateKey], fingerprint: recipientsFingerprint('prod', real) };
  expect(recipientsOf(await join('second', given, real, replayed))).toEqual(current);
  expect(recipientsOf(await join('first', { overwrite: true }, real, replayed))).toEqual(current);
  const key = await keyOf(rotated);
  expect((await confirmRecipients(store, { cluster: 'prod', recorded: real, key })).recipients).toEqual(current);
});

test('a host without a key takes what the fingerprint or a flag confirms', async () => {
  const { join, real } = await setUp();
  const [given, silent] = [{ fingerprint: recipientsFingerprint('prod', real) }, { hostsNotify: false }];
  await expect(join('second', given, [...real, INTRUDER], silent)).rejects.toThrow('cannot be confirmed');
  await expect(join('second', given, undefined, silent)).rejects.toThrow('cannot be confirmed');
  expect(recipientsOf(await join('second', given, real, silent))).toEqual(real);
  const named = await join('third', { encryptionRecipients: [RECOVERY] }, [...real, INTRUDER], silent);
  expect(recipientsOf(named)).toEqual([RECOVERY]);
});

test.for([
  ['the recovery key', recovery, 'joined'],
  ['another key', intruder, 'IDENTITY_MISSING'],
  ['no key', undefined, 'IDENTITY_MISSING'],
] as const)('before the first backup, a further host is tried with %s', async ([, key, expected]) => {
  const { store, plan, join, withKey, fileOf, real } = await setUp();
  await join('second', withKey, real);
  const chosen = {
    ...HOST,
    lacksBackup: true,
    stored: { spec: { encryption: { recipients: real } } },
  } as ChosenCluster;
  const given = key === undefined ? {} : { identityFile: [fileOf(key)] };
  const outcome = await orError(() => plan('third', given, (context) => obtainKey(context, store, chosen)));
  expect(isEtcdOpsError(outcome) ? outcome.code : 'joined').toBe(expected);
});

test.for([
  [
    { encryption: { recipientsFile: '/etc/recipients' } },
    'read their public keys (recipients) from the file /etc/recipients',
  ],
  [undefined, 'does not record their public keys'],
] as const)('a host does not guess the recipients of the recorded settings %j', async ([spec, message]) => {
  const { store, plan, withKey } = await setUp();
  const chosen = { ...HOST, stored: { spec } } as ChosenCluster;
  await expect(plan('second', withKey, (context) => obtainKey(context, store, chosen))).rejects.toThrow(message);
});

test('a key must open the newest backup, and the recovery key stays on a host only if no other does', async () => {
  const { plan, withKey, fileOf } = await setUp();
  await using backups = await forkedBackups();
  await typeCommand(compactCommand, '--encryption-recipients', RECOVERY, ...backups.flags);
  const chosen = {
    ...HOST,
    name: 'test',
    stored: { spec: { encryption: { recipients: [RECOVERY] } } },
  } as ChosenCluster;
  const obtain = (context: InitContext) => obtainKey(context, backups.repository.store, chosen);
  await expect(plan('first', {}, obtain)).rejects.toThrow('cannot decrypt the newest');
  await expect(plan('second', { identityFile: [fileOf(intruder)] }, obtain)).rejects.toThrow(
    'cannot decrypt the newest',
  );
  const host = await plan('second', withKey, obtain);
  expect((await keyOf(host)).recipients).toContain(RECOVERY);
  expect(JSON.stringify(host.warnings)).toContain('the key that you provided is saved on this machine');
});

test('a rotation takes one unused key, may be repeated, and needs a host with recipients', async () => {
  const { plan, fileOf, store, real } = await setUp();
  const rotate = (rotateKey: string, host = 'first', chosen = HOST) =>
    plan(host, { rotateKey }, (context) => rotateKeys(context, store, chosen));
  const next = await Identities.generate();
  const path = fileOf(next);
  writeFileSync(`${path}.both`, `${next.keyFileText()}\n${intruder.keyFileText()}`);
  await expect(rotate(`${path}.both`)).rejects.toThrow('exactly one key');
  await expect(rotate(fileOf(recovery))).rejects.toThrow('not in use yet');
  await expect(rotate(path, 'new')).rejects.toThrow('only works on a host');
  await expect(rotate(path, 'first', { name: 'prod' })).rejects.toThrow('only works on a host');
  const rotated = recipientsOf(await rotate(path));
  expect(rotated).toEqual([expect.any(String), ...next.recipients]);
  expect(rotated.filter((one) => real.includes(one))).toEqual([]);
  expect(recipientsOf(await rotate(path))).toEqual(rotated);
});

test('a move names the file of the recovery key only while backups are encrypted to it', async () => {
  const { plan, fileOf, store } = await setUp();
  const path = fileOf(recovery);
  const move = async () => await createKeys(await plan('first', { recoveryKeyFile: path }, async () => {}), 'prod');
  expect(await move()).toEqual({ path });
  await plan('first', { rotateKey: fileOf(await Identities.generate()) }, (context) =>
    rotateKeys(context, store, HOST),
  );
  expect(await move()).toBeUndefined();
});

test('a webhook that is set to none neither returns from the bucket nor is demanded', async () => {
  const { join, real, withKey } = await setUp();
  const kept = await join('first', { heartbeatUrl: 'none' }, real);
  expect(kept.draft.readSecret('notifyUrlFile')).toBe(WEBHOOK);

  const removed = await join('first', { notifyUrl: 'none' }, real);
  expect(removed.draft.replaced()).toEqual(['notify-url-file']);
  expect(removed.warnings.map(({ en }) => en)).toEqual([expect.stringContaining('No alerts will be sent')]);
  const record = await withSharedSecrets({ ...BASE, hostsNotify: true }, removed);
  for (const host of [await join('first', {}, real, record), await join('second', withKey, real, record)]) {
    expect(host.draft.has('notifyUrlFile')).toBe(false);
  }
});

test.for([
  ['--notify-url', 'notifyUrlFile'],
  ['--heartbeat-url', 'heartbeatUrlFile'],
] as const)('a malformed %s is refused under that name, and not quoted', async ([flag, key]) => {
  const { first, store } = await setUp();
  first.draft.setSecret(key, 'alerts.example/token');
  await expect(chooseReceiver(first, store, HOST, undefined)).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: `${flag} contains no http or https URL`,
  });
});
