import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/local-servers';
import { afterAll, expect, test } from 'vitest';
import type { Environment } from '../common/proxy-environment.ts';
import { AZURE_KEY as KEY } from '../testing/imitated-clouds.ts';
import { AzureSettingsSource, type AzureSettings, type AzureSpec } from './azure-settings.ts';

const scratch = tempDir();
afterAll(async () => await scratch.remove());
let folders = 0;

function folder(files: Record<string, string | Buffer>): string {
  const directory = scratch.file(`${folders++}`);
  mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

function sourceOf(spec: Partial<AzureSpec>, environment: Environment = {}): AzureSettingsSource {
  return new AzureSettingsSource({ provider: 'ABS', bucket: 'backups', ...spec }, environment);
}

const ofFolder = async (
  files: Record<string, string | Buffer>,
  environment: Environment = {},
): Promise<AzureSettings> => await sourceOf({ credentials: { directory: folder(files) } }, environment).read();

const WITH_KEY = {
  endpoint: 'https://acme.blob.core.windows.net',
  identity: { kind: 'key', account: 'acme', key: KEY },
};
const POD = {
  AZURE_TENANT_ID: 't',
  AZURE_CLIENT_ID: 'c',
  AZURE_FEDERATED_TOKEN_FILE: '/run/token',
  AZURE_STORAGE_ACCOUNT: 'ofpod',
};

test.for<Record<string, string | Buffer>>([
  { storageAccount: 'acme', storageKey: KEY },
  { storageAccount: '\uFEFFacme\r\n', storageKey: `"${KEY}" \r\n` },
  { 'storageAccount.txt': 'acme', 'storageKey.txt': Buffer.from(`\uFEFF${KEY}\r\n`, 'utf16le') },
  { storageAccount: 'acme', storageKey: `export AZURE_STORAGE_KEY=${KEY}` },
  { 'secret.json': JSON.stringify({ storageAccount: 'acme', storageKey: KEY, bucketName: 'backups' }) },
  {
    connectionString: `DefaultEndpointsProtocol=https;AccountName=acme;AccountKey=${KEY};EndpointSuffix=core.windows.net\n`,
  },
])('a folder with %o gives the key, also in a pod with another identity', async (files) => {
  expect(await ofFolder(files, POD)).toEqual(WITH_KEY);
});

test('values that are still in base64 are refused with the command that decodes them', async () => {
  await expect(ofFolder({ storageAccount: btoa('acme'), storageKey: btoa(KEY) }, POD)).rejects.toMatchObject({
    remedy: expect.stringContaining('`base64 -d`'),
  });
});

test("Gardener's variables and those of Azure's command line give the key", async () => {
  const directory = folder({
    storageAccount: 'acme',
    storageKey: KEY,
    'x.json': JSON.stringify({ storageAccount: 'acme', storageKey: KEY }),
  });
  for (const environment of [
    { AZURE_APPLICATION_CREDENTIALS: directory },
    { AZURE_APPLICATION_CREDENTIALS_JSON: join(directory, 'x.json') },
    { AZURE_STORAGE_ACCOUNT: 'acme', AZURE_STORAGE_KEY: KEY, AZURE_STORAGE_SAS_TOKEN: 'sig=later' },
    { AZURE_STORAGE_CONNECTION_STRING: `AccountName=acme;AccountKey=${KEY}` },
  ]) {
    expect(await sourceOf({}, environment).read()).toEqual(WITH_KEY);
  }
});

test('a workload identity comes from the pod or from a folder, and before a key', async () => {
  const identity = { kind: 'workload', tenantId: 't', clientId: 'c', tokenFile: '/run/token' };
  expect(await sourceOf({}, { ...POD, AZURE_STORAGE_KEY: KEY }).read()).toMatchObject({ identity });
  await expect(ofFolder({ storageAccount: 'acme' }, POD)).rejects.toThrow('No storageKey');
  const AZURE_APPLICATION_CREDENTIALS = folder({ storageAccount: 'acme', storageKey: KEY });
  expect(await sourceOf({}, { ...POD, AZURE_APPLICATION_CREDENTIALS }).read()).toMatchObject({
    identity,
    endpoint: WITH_KEY.endpoint,
  });
  const files = { storageAccount: 'acme', storageKey: KEY, tenantID: 't', clientID: 'c', token: 'a.b.c' };
  expect(await ofFolder(files)).toMatchObject({
    identity: { ...identity, tokenFile: expect.stringMatching(/\d\/token$/) },
  });
});

test.for(['sv=1&sig=a%2B', '?sv=1&sig=a%2B', 'https://acme.blob.core.windows.net/backups?sv=1&sig=a%2B'])(
  'the SAS %s is read',
  async (sasToken) => {
    expect((await ofFolder({ storageAccount: 'acme', sasToken })).identity).toEqual({
      kind: 'sas',
      token: 'sv=1&sig=a%2B',
    });
  },
);

test.for<[Partial<AzureSpec>, Record<string, string>, string, string]>([
  [
    {},
    { storageAccount: 'acme', domain: 'blob.core.chinacloudapi.cn' },
    'https://acme.blob.core.chinacloudapi.cn',
    'acme',
  ],
  [
    { account: 'other' },
    { storageAccount: 'acme', endpoint: 'acme.example.com' },
    'https://other.blob.core.windows.net',
    'other',
  ],
  [
    { endpoint: 'acme.privatelink.blob.core.windows.net/' },
    {},
    'https://acme.privatelink.blob.core.windows.net',
    'acme',
  ],
  [{ endpoint: 'http://127.0.0.1:1' }, { storageAccount: 'acme' }, 'http://127.0.0.1:1/acme', 'acme'],
  [{ endpoint: 'http://azurite:1/acme/' }, {}, 'http://azurite:1/acme', 'acme'],
])('%o with %o is at %s', async ([spec, files, endpoint, account]) => {
  const credentials = { directory: folder({ ...files, storageKey: KEY }) };
  expect(await sourceOf({ ...spec, credentials }).read()).toMatchObject({ endpoint, identity: { account } });
});

test.for<[Record<string, string>, RegExp]>([
  [{ storageKey: KEY }, /storage account .* is not known/],
  [{ accessKeyID: 'a', secretAccessKey: 'secret' }, /storageAccount is missing/],
  [{ storageAccount: 'acme', storageKey: '\n' }, /storageKey must not be empty/],
  [{ storageAccount: 'acme', storageKey: 'secret key' }, /not valid base64/],
  [{ storageAccount: 'Acme-secret', storageKey: KEY }, /3 to 24 lower-case/],
  [{ storageAccount: 'acme', sasToken: 'secret' }, /not a signed query string/],
  [{ storageAccount: 'acme', token: 'secret' }, /needs clientID and tenantID/],
  [{ connectionString: 'UseDevelopmentStorage=true' }, /neither AccountKey nor/],
  [{ storageKey: KEY, endpoint: 'https://acme.blob.core.windows.net?sig=secret' }, /not a plain URL/],
  [
    { storageAccount: 'acme', endpoint: 'http://127.0.0.1:1', token: 't', clientID: 'c', tenantID: 't' },
    /never sent .* without TLS/,
  ],
])('%o is refused with its cause, and without its values', async ([files, cause]) => {
  const { message } = (await ofFolder(files).catch((error: unknown) => error)) as Error;
  expect(message).toMatch(cause);
  expect(message).not.toContain('secret');
});

test('a changed key is read at the next request', async () => {
  const directory = folder({ storageAccount: 'acme', storageKey: btoa('old') });
  const source = sourceOf({ credentials: { directory } });
  await source.read();
  writeFileSync(join(directory, 'storageKey'), KEY);
  expect(await source.read()).toEqual(WITH_KEY);
});
