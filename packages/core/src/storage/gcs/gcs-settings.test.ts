import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/local-servers';
import { afterAll, expect, test } from 'vitest';
import type { Environment } from '../common/proxy-environment.ts';
import { GcsSettingsSource, type GcsSpec } from './gcs-settings.ts';

const scratch = tempDir();
afterAll(async () => await scratch.remove());
let folders = 0;

function folder(files: Record<string, string | Buffer>): string {
  const directory = scratch.file(`${folders++}`);
  mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

function sourceOf(spec: Partial<GcsSpec>, environment: Environment = {}): GcsSettingsSource {
  return new GcsSettingsSource({ provider: 'GCS', bucket: 'backups', ...spec }, environment);
}

const PEM = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' });
const KEY = { type: 'service_account', client_email: 'a@b.iam.gserviceaccount.com', private_key: PEM };
const KEY_TEXT = JSON.stringify(KEY, undefined, 2);
const FEDERATION = {
  type: 'external_account',
  audience: 'a',
  subject_token_type: 'j',
  token_url: 'u',
  credential_source: { file: '/t' },
};

test.for<Record<string, string | Buffer>>([
  { 'serviceaccount.json': KEY_TEXT, 'other.json': '{}' },
  { 'project-1234.json': `\uFEFF${KEY_TEXT.replaceAll('\n', '\r\n')}` },
  { 'key.json': Buffer.from(`\uFEFF${KEY_TEXT}`, 'utf16le') },
])('folder %# gives the key', async (files) => {
  const settings = await sourceOf({ credentials: { directory: folder(files) } }).read();
  expect(settings).toEqual({ endpoint: 'https://storage.googleapis.com', identity: KEY });
});

test('a key that is still in base64 is refused with the command that decodes it', async () => {
  const source = sourceOf({ credentials: { directory: folder({ 'key.json': btoa(KEY_TEXT) }) } });
  await expect(source.read()).rejects.toMatchObject({ remedy: expect.stringContaining('`base64 -d`') });
});

test("in Gardener's folder a workload identity comes before a key, and the endpoint lies beside them", async () => {
  const directory = folder({
    credentialsConfig: JSON.stringify(FEDERATION),
    'serviceaccount.json': KEY_TEXT,
    storageAPIEndpoint: 'https://storage.me-central2.rep.googleapis.com/storage/v1/\n',
  });
  const endpoint = 'https://storage.me-central2.rep.googleapis.com';
  expect(await sourceOf({ credentials: { directory } }).read()).toEqual({ endpoint, identity: FEDERATION });
  const environment = { GOOGLE_APPLICATION_CREDENTIALS: join(directory, 'serviceaccount.json') };
  expect(await sourceOf({}, environment).read()).toEqual({ endpoint, identity: KEY });
});

test('no token is sent without TLS', async () => {
  const credentials = { directory: folder({ 'key.json': KEY_TEXT }) };
  const anonymous = { endpoint: 'http://127.0.0.1:1', identity: 'anonymous' };
  expect(await sourceOf({ endpoint: 'http://127.0.0.1:1/storage/v1', credentials }).read()).toEqual(anonymous);
  expect(await sourceOf({}, { STORAGE_EMULATOR_HOST: '127.0.0.1:1' }).read()).toEqual(anonymous);
});

test.for<[Record<string, string>, RegExp]>([
  [{ accessKeyID: 'secret' }, /neither credentialsConfig nor serviceaccount.json/],
  [{ 'a.json': KEY_TEXT, 'b.json': KEY_TEXT }, /2 other JSON files/],
  [{ 'a.json': '{"private_key": "secret' }, /not a JSON object/],
  [{ 'a.json': '{"type": "secret"}' }, /is not one of external_account/],
  [{ 'a.json': '{"type": "service_account", "client_email": "secret"}' }, /is missing private_key/],
  [{ 'a.json': JSON.stringify({ ...KEY, private_key: 'secret' }) }, /not a PEM-encoded key/],
  [{ 'a.json': KEY_TEXT, storageAPIEndpoint: 'https://host/secret' }, /not a valid Cloud Storage URL/],
])('folder %# is refused with its cause, and without its values', async ([files, cause]) => {
  const reading = sourceOf({ credentials: { directory: folder(files) } }).read();
  const { message } = (await reading.catch((error: unknown) => error)) as Error;
  expect(message).toMatch(cause);
  expect(message).not.toContain('secret');
});

test('the identity is the same until its file changes, so its token is kept', async () => {
  const file = join(folder({ 'key.json': KEY_TEXT }), 'key.json');
  const source = sourceOf({ credentials: { file } });
  expect((await source.read()).identity).toBe((await source.read()).identity);
  writeFileSync(file, JSON.stringify(FEDERATION));
  expect((await source.read()).identity).toEqual(FEDERATION);
});
