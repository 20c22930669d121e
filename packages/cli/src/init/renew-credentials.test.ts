import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { isEtcdOpsError, orError } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { AzureServer, GcsServer, OssServer, S3Server, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { findCommand } from '../commands/find-command.ts';
import { setCurrentCall } from '../options/call.ts';
import type { InitOptions } from '../options/init-options.ts';
import { chooseOffsite } from './choose-offsite.ts';
import { findLostAccess } from './compare-access.ts';
import { takeGivenSettings } from './given-settings.ts';
import { planMove } from './plan-move.ts';
import { NON_INTERACTIVE } from './questions.ts';
import { reachStore } from './reach-store.ts';
import { removeReceivers } from './remove-receivers.ts';
import { SettingsDraft, type StorePrefix } from './settings-draft.ts';

const account = (id: string) => ({ accessKeyId: id, secretAccessKey: `secret-of-${id}` });
const fileOf = (id: string) => ({ accessKeyID: id, secretAccessKey: `secret-of-${id}` });
const shellOf = (id: string) => ({ AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: `secret-of-${id}` });

let s3: S3Server;
beforeAll(async () => {
  const limited = [
    { ...account('reader'), denied: ['PutObject'] },
    { ...account('stranger'), denied: ['*'] },
  ];
  s3 = await S3Server.start({ accounts: [account('old'), account('new'), ...limited], buckets: ['backups', 'second'] });
});
afterAll(() => s3.close());

interface Scene {
  flags?: string;
  shell?: Record<string, string>;
  serviceVariables?: Record<string, string>;
  saved?: object;
  settings?: Record<string, string>;
  of?: StorePrefix;
  isOwnFile?: true;
  /** No credentials are saved. */
  hasRole?: true;
  /** The off-site store has a copy of the saved key. */
  hasSharedKey?: true;
  isWorkstation?: true;
  answer?: boolean;
}

/** Plans the stores for a host that has saved the key `old`. */
async function repeatInit(scene: Scene) {
  const { flags = '--overwrite', shell = shellOf('new'), saved = fileOf('old'), of = 'store' } = scene;
  await using dir = tempDir();
  mkdirSync(dir.file('config.secrets'));
  const file = dir.file(scene.isOwnFile ? 'own.json' : `config.secrets/${of}-credentials`);
  writeFileSync(file, `${JSON.stringify(saved)}\n`);
  const copy = dir.file('config.secrets/offsite-credentials');
  if (scene.hasSharedKey) writeFileSync(copy, readFileSync(file));
  const webhook = dir.file('config.secrets/notify-url');
  writeFileSync(webhook, 'https://old.invalid\n');
  const settings = {
    notifyUrlFile: webhook,
    ...(of === 'store' ? { bucket: 's3://backups' } : { bucket: dir.path, offsiteBucket: 's3://backups' }),
    [`${of}Endpoint`]: s3.endpoint,
    ...(scene.hasRole ? {} : { [`${of}CredentialsFile`]: file }),
    ...(scene.hasSharedKey && {
      offsiteBucket: 's3://second',
      offsiteEndpoint: s3.endpoint,
      offsiteCredentialsFile: copy,
    }),
    clusterName: 'test',
    ...(scene.isWorkstation ? {} : { standby: 'true' }),
    stateDir: dir.file('state'),
    ...scene.settings,
  };
  const earlier = new Map(Object.entries(settings).map(([key, text]) => [key, [text]]));
  const draft = new SettingsDraft(dir.file('config.yaml'), earlier, dir.path);
  const line = await readCommandLine(await findCommand('init'), flags.split(' '), {});
  if (line.kind === 'help') throw new Error(`${flags} asks for help`);
  setCurrentCall(line);
  const context = {
    given: line.options as InitOptions,
    commands: line.commands,
    environment: shell,
    serviceVariables: scene.serviceVariables,
    draft,
    ask: { ...NON_INTERACTIVE, yesOrNo: async () => scene.answer },
    warnings: [],
    signal: new AbortController().signal,
  };
  takeGivenSettings(context);
  removeReceivers(context);
  const outcome = await orError(async () => {
    const reached = await reachStore(context);
    await using _store = { [Symbol.asyncDispose]: async () => await reached.store.close?.() };
    await chooseOffsite(context, { ...reached, name: 'test' }, undefined);
    await planMove(context, { name: 'test' }, false);
  });
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(saved);
  return {
    ...context,
    file,
    failure: isEtcdOpsError(outcome) ? outcome.message : undefined,
    key: JSON.parse(draft.readSecret(`${of}CredentialsFile`) ?? 'null') as unknown,
    replaced: draft.replaced(),
    notes: draft.notTaken.map(({ en }) => en).join('\n'),
  };
}

test.for<Scene>([
  {},
  { of: 'offsite' },
  { flags: '--role host', answer: true },
  { flags: '--yes', saved: fileOf('withdrawn') },
  { flags: '--overwrite --yes --role host --cluster-name test --config /etc/other.yaml --no-start-service -o json' },
  { flags: '--overwrite --bucket s3://backups --keep-last 9', settings: { keepLast: '9' } },
  { flags: '--overwrite --offsite-bucket s3://backups --notify-url https://old.invalid', of: 'offsite' },
  { flags: '--overwrite --role host --bucket s3://backups --cluster-name test --notify-url https://old.invalid' },
])('a new key is planned as a replacement of the file that a daemon reads: %j', async (scene) => {
  const { of = 'store' } = scene;
  const { draft, file, ...plan } = await repeatInit(scene);
  expect(plan).toMatchObject({
    key: fileOf('new'),
    replaced: [`${of}-credentials-file`],
    notes: '',
    failure: undefined,
  });
  expect(draft.get(`${of}CredentialsFile`)).toBe(file);
});

test.for<[string, Scene]>([
  ['init again with --overwrite', { flags: '--yes' }],
  ['init again with --overwrite', { flags: '--yes', of: 'offsite' }],
  ['init again with --overwrite', { flags: '--role host', answer: false }],
  ['they are temporary', { flags: '--yes', shell: { ...shellOf('new'), AWS_SESSION_TOKEN: 'token' } }],
  ['snapshot.env', { serviceVariables: shellOf('new') }],
  ['and no other setting', { flags: '--overwrite --notify-url https://new.invalid', answer: false }],
])('the saved key stays, and init says "%s": %j', async ([reason, scene]) => {
  const { notes, file, ...plan } = await repeatInit(scene);
  expect(plan).toMatchObject({
    key: fileOf('old'),
    replaced: expect.not.arrayContaining(['store-credentials-file']),
    failure: undefined,
  });
  expect(notes).toContain(`${file} stay in use. The credentials from AWS_ACCESS_KEY_ID differ`);
  expect(notes).toContain(reason);
  expect(notes).not.toContain('secret-of');
});

test.for<[string, Scene]>([
  ['not a complete access key', { shell: { AWS_ACCESS_KEY_ID: 'new' } }],
  ['cannot read backups (STORE_CREDENTIALS)', { shell: { ...shellOf('old'), AWS_SECRET_ACCESS_KEY: 'secret-of-o' } }],
  ['cannot read backups (STORE_DENIED)', { shell: shellOf('stranger') }],
  ['cannot write to backups', { shell: shellOf('reader') }],
  ['cannot write to backups', { shell: shellOf('reader'), of: 'offsite' }],
  ['cannot read gone', { settings: { offsiteBucket: 's3://gone' } }],
  ['they are temporary', { shell: { ...shellOf('new'), AWS_SESSION_TOKEN: 'token' } }],
  ['another server', { shell: { ...shellOf('new'), AWS_ENDPOINT_URL: 'https://other.invalid' } }],
  ['write it into', { isOwnFile: true }],
  ['write it into', { saved: { ...fileOf('old'), region: 'us-east-1' } }],
])('--overwrite fails with "%s", and the saved key stays: %j', async ([reason, scene]) => {
  const { failure, file, key } = await repeatInit(scene);
  expect(key).toEqual(scene.saved ?? fileOf('old'));
  expect(failure).toContain(`AWS_ACCESS_KEY_ID cannot replace those in ${file}`);
  expect(failure).toContain(reason);
  expect(failure).not.toContain('secret-of');
});

test('a key that both stores share is replaced for both, or for neither', async () => {
  await using dir = tempDir();
  writeFileSync(dir.file('new.json'), JSON.stringify(fileOf('new')));
  const flags = `--overwrite --store-credentials-file ${dir.file('new.json')}`;
  const failureOf = async (scene: Scene) => (await repeatInit({ hasSharedKey: true, ...scene })).failure;
  expect((await repeatInit({ hasSharedKey: true })).replaced).toHaveLength(2);
  expect(await failureOf({ flags, shell: {} })).toContain('The off-site store would keep using');
  expect(await failureOf({ flags: `${flags} --offsite-credentials-file ${dir.file('new.json')}` })).toBeUndefined();
  // A new store has its own key, and the old one is not being replaced.
  expect(await failureOf({ flags: '--overwrite --bucket s3://backups/moved' })).toBeUndefined();
});

const NEW_WEBHOOK = '--overwrite --notify-url https://new.invalid';
const SAME_WEBHOOK = '--overwrite --notify-url https://old.invalid';

test.for<Scene>([
  { flags: NEW_WEBHOOK },
  { flags: NEW_WEBHOOK, of: 'offsite' },
  { flags: `${NEW_WEBHOOK} --plan`, answer: true },
  { flags: NEW_WEBHOOK, saved: fileOf('withdrawn') },
  { flags: `${NEW_WEBHOOK} --bucket s3://backups` },
  { flags: '--overwrite --notify-url none' },
  { flags: '--overwrite --heartbeat-url https://added.invalid' },
  { flags: '--overwrite --keep-last 9' },
  { flags: '--overwrite --offsite-bucket s3://second' },
  { flags: '--overwrite --rotate-key /new-key.txt' },
  { flags: '--overwrite --identity-file /new-key.txt' },
  { flags: '--overwrite --control-plane-files' },
  { flags: '--overwrite --role workstation' },
  { flags: SAME_WEBHOOK },
  { flags: SAME_WEBHOOK, of: 'offsite' },
  { flags: SAME_WEBHOOK, saved: fileOf('withdrawn') },
  { flags: `${SAME_WEBHOOK} --role host --cluster-name test` },
  { flags: '--overwrite --heartbeat-url none' },
  { flags: '--overwrite --keep-last 9', settings: { keepLast: '9' } },
  { flags: '--overwrite --store-addressing auto' },
  { flags: '--overwrite --no-control-plane-files' },
  { flags: '--overwrite --identity-file /key.txt', settings: { identityFile: '/key.txt' } },
  { flags: '--overwrite --offsite-bucket s3://second', settings: { offsiteBucket: 's3://second' } },
])('--overwrite with another setting fails, and keeps the saved key: %j', async (scene) => {
  const { key, failure } = await repeatInit(scene);
  expect(key).toEqual(scene.saved ?? fileOf('old'));
  expect(failure).toContain('run init again with --overwrite and no other setting');
});

test.for<Scene>([
  { flags: NEW_WEBHOOK, answer: true },
  { flags: NEW_WEBHOOK, answer: true, of: 'offsite' },
  { flags: `${NEW_WEBHOOK} --bucket s3://second` },
  { flags: `${NEW_WEBHOOK} --offsite-bucket s3://second`, of: 'offsite' },
  { flags: NEW_WEBHOOK, answer: true, hasRole: true },
  { flags: SAME_WEBHOOK, answer: true },
  { hasRole: true },
  { hasRole: true, isWorkstation: true },
  { flags: `${NEW_WEBHOOK} --bucket s3://backups`, hasRole: true, isWorkstation: true },
])('the new key is taken after the question, for another store, or as the only change: %j', async (scene) => {
  expect(await repeatInit(scene)).toMatchObject({ key: fileOf('new'), notes: '' });
});

test.for<Scene>([{ flags: NEW_WEBHOOK }, { flags: SAME_WEBHOOK }, { flags: SAME_WEBHOOK, isWorkstation: true }])(
  'another setting saves no key on a machine that needs none: %j',
  async (scene) => {
    for (const [name, value] of Object.entries(shellOf('new'))) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const { key, notes } = await repeatInit({ ...scene, hasRole: true });
    expect([key, notes]).toEqual([null, expect.stringContaining('are NOT saved')]);
  },
);

test.for<Scene>([{}, { isOwnFile: true }])('the same key gets no word: %j', async (scene) => {
  expect(await repeatInit({ ...scene, shell: shellOf('old') })).toMatchObject({ replaced: [], notes: '' });
});

test('a key that only reads may replace one that cannot write either', async () => {
  const { key } = await repeatInit({ saved: fileOf('withdrawn'), shell: shellOf('reader') });
  expect(key).toEqual(fileOf('reader'));
});

test("keys of another server's bucket of the same name do not replace those that find the backups", async ({
  signal,
}) => {
  await using dir = tempDir();
  const [used, empty] = [
    { provider: 'Local', bucket: dir.file('used') },
    { provider: 'Local', bucket: dir.file('empty') },
  ] as const;
  mkdirSync(empty.bucket);
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }]]));
  await new TestRepository(used.bucket).addFull(dir.file('full'));
  const trial = { cluster: 'test', mayWrite: false, signal };
  expect((await findLostAccess(used, empty, trial))?.en).toBe('they give no access to the backups of test');
  expect(await findLostAccess(used, used, trial)).toBeUndefined();
});

test('--plan tries no write', async () => {
  expect((await repeatInit({ flags: '--overwrite --plan', shell: shellOf('reader') })).notes).toBe('');
});

test('the refusal of a withdrawn key names its file', async () => {
  const { failure, file } = await repeatInit({ saved: fileOf('withdrawn'), shell: shellOf('withdrawn') });
  expect(failure).toContain(`the credentials come from ${file}`);
});

test('a move with a new key keeps the former one for the copy of the earlier backups', async () => {
  const { key, draft, file, warnings } = await repeatInit({ flags: '--overwrite --bucket s3://second' });
  expect([key, JSON.parse(draft.secrets.get(`${file}.former`)!)]).toEqual([fileOf('new'), fileOf('old')]);
  expect(JSON.stringify(warnings)).toContain(`--store-credentials-file=${file}.former`);
});

test('OSS, Azure and Google get their new keys, too', async () => {
  await using dir = tempDir();
  await using oss = await OssServer.start({
    accounts: [{ accessKeyId: 'new', accessKeySecret: 'b' }],
    buckets: ['backups'],
  });
  await using azure = await AzureServer.start({});
  await using gcs = await GcsServer.start();
  writeFileSync(dir.file('google.json'), '{"private_key_id": "new"}');
  const ofOss = await repeatInit({
    settings: { bucket: 'oss://backups', storeEndpoint: oss.endpoint, storeRegion: 'cn-hangzhou' },
    saved: { accessKeyID: 'old', accessKeySecret: 'a' },
    shell: { OSS_ACCESS_KEY_ID: 'new', OSS_ACCESS_KEY_SECRET: 'b' },
  });
  const ofAzure = await repeatInit({
    settings: { bucket: 'az://backups', storeEndpoint: azure.endpoint, storeAccount: 'account' },
    saved: { storageAccount: 'account', storageKey: btoa('old') },
    shell: { AZURE_STORAGE_KEY: btoa('new') },
  });
  const ofGoogle = await repeatInit({
    settings: { bucket: 'gs://backups', storeEndpoint: gcs.endpoint },
    saved: { private_key_id: 'old' },
    shell: { GOOGLE_APPLICATION_CREDENTIALS: dir.file('google.json') },
  });
  const refused = await Promise.all([
    repeatInit({
      settings: { bucket: 'oss://backups', storeEndpoint: oss.endpoint, storeRegion: 'cn-hangzhou' },
      saved: { accessKeyID: 'new', accessKeySecret: 'b' },
      shell: { OSS_ACCESS_KEY_ID: 'unknown', OSS_ACCESS_KEY_SECRET: 'c' },
    }),
    repeatInit({
      settings: { bucket: 'az://backups', storeEndpoint: azure.endpoint, storeAccount: 'account' },
      saved: { storageAccount: 'account', storageKey: btoa('old') },
      shell: { AZURE_STORAGE_KEY: btoa('new') },
      isOwnFile: true,
    }),
    repeatInit({
      settings: { bucket: 'gs://backups', storeEndpoint: gcs.endpoint },
      saved: { private_key_id: 'old' },
      shell: { GOOGLE_APPLICATION_CREDENTIALS: dir.file('missing.json') },
    }),
  ]);
  for (const { failure } of refused) expect(failure).toContain('cannot replace those in');
  expect([ofOss.key, ofAzure.key, ofGoogle.key]).toEqual([
    { accessKeyID: 'new', accessKeySecret: 'b' },
    { storageKey: btoa('new') },
    { private_key_id: 'new' },
  ]);
});

test.for([
  ['--store-addressing auto', { storeAddressing: 'path' }, 'storeAddressing', 'auto'],
  ['--yes', { storeAddressing: 'path' }, 'storeAddressing', 'path'],
  ['--no-store-insecure-skip-verify', { storeInsecureSkipVerify: 'true' }, 'storeInsecureSkipVerify', 'false'],
  ['--etcd-password-file /new', { etcdPassword: 'old' }, 'etcdPasswordFile', '/new'],
  ['--notify-url-file /new', { notifyUrl: 'https://old.invalid' }, 'notifyUrlFile', '/new'],
] as const)('init %s after %j gives %s the value %s', async ([flags, settings, key, value]) => {
  expect((await repeatInit({ flags, settings, shell: shellOf('old') })).draft.get(key)).toBe(value);
});
