import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CredentialFiles } from './credential-files.ts';

const ID = 'LTAI5tSample';
const SECRET = 'abcDEF0123+/=ghi';
const KEYS = { accessKeyID: ID, accessKeySecret: SECRET };

async function read(files: Record<string, string | Buffer>): Promise<Readonly<Record<string, string>>> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'etcd-ops-credentials-'));
  for (const [name, value] of Object.entries(files)) await writeFile(join(folder.path, name), value);
  return await new CredentialFiles({ directory: folder.path }).read();
}

const each = (write: (value: string, name: string) => string | Buffer): Record<string, string | Buffer> =>
  Object.fromEntries(Object.entries(KEYS).map(([name, value]) => [name, write(value, name)]));

test.each([
  ['with a line end', each((value) => `${value}\r\n`)],
  ['in quotes', each((value) => `"${value}"\n`)],
  ['as PowerShell writes them', each((value) => Buffer.from(`\uFEFF${value}\r\n`, 'utf16le'))],
  ['below a comment in a code page', each((value) => Buffer.from(`# \xB1\xB8\xB7\xDD\n${value}\n`, 'latin1'))],
  ['behind export', each((value, name) => `export ${name.toUpperCase()}='${value}'`)],
  [
    'out of a file of settings',
    { accessKeyID: `ALIBABA_CLOUD_ACCESS_KEY_ID=${ID}`, accessKeySecret: `accessKeySecret: ${SECRET}` },
  ],
  ['below a comment', each((value) => `# of the backups\n\n${value}\n`)],
  ['as Notepad names them', { 'accessKeyID.txt': ID, 'accessKeySecret.txt': SECRET }],
])('keys %s', async (_, files) => {
  expect(await read(files)).toEqual(KEYS);
});

test('secrets that resemble another format are unchanged', async () => {
  const secrets = ['#abc', 'id=abc', "it's", 'YWJj', 'a: b=c'];
  for (const secretAccessKey of secrets) {
    expect(await read({ accessKeyID: 'minioadmin', secretAccessKey })).toMatchObject({ secretAccessKey });
  }
});

test('reads an endpoint with comments, and certificates', async () => {
  const trustedCaCert = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  const endpoint = '# minio\nhttp://10.0.0.1:9000 # the new one\n';
  expect(await read({ endpoint, trustedCaCert: `${trustedCaCert}\n` })).toEqual({
    endpoint: 'http://10.0.0.1:9000',
    trustedCaCert,
  });
});

test.each(['geh\xE9im', '#geh\xE9im'])('the secret %j in a code page is refused without being quoted', async (text) => {
  await expect(read({ accessKeyID: ID, accessKeySecret: Buffer.from(text, 'latin1') })).rejects.toMatchObject({
    code: 'STORE_CREDENTIALS',
    message: expect.stringMatching(/accessKeySecret, the value of accessKeySecret is neither valid UTF-8 nor UTF-16$/),
  });
});

test('an encryption key in UTF-16 without a byte-order mark is refused, and is not read as another key', async () => {
  await expect(read({ ...KEYS, sseCustomerKey: Buffer.from('0123456789abcdef', 'utf16le') })).rejects.toMatchObject({
    code: 'STORE_CREDENTIALS',
    message: expect.stringContaining('sseCustomerKey, line 1: it contains a zero byte'),
    remedy: expect.stringContaining('iconv -f UTF-16LE -t UTF-8'),
  });
});

test('a full-width letter in the id is named, because it would fail like a broken network', () => {
  const files = new CredentialFiles({ file: 'keys.json' });
  expect(() => files.require({ accessKeyID: 'ｔest' }, ['accessKeyID'])).toThrow(
    /accessKeyID contains the character U\+FF54/,
  );
});
