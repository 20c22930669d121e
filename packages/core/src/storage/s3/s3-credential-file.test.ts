import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { readSelectedProfile } from '../store-environment.ts';
import { s3CredentialFiles } from './s3-credential-file.ts';

const [ID, SECRET] = ['AKIAEXAMPLE', 'se/cr+et#1='];
const KEYS = { accessKeyID: ID, secretAccessKey: SECRET };
const profile = (name: string, id = ID): string =>
  `[${name}]\naws_access_key_id = ${id}\naws_secret_access_key=${SECRET}\n`;

async function read(content: string | Buffer) {
  await using scratch = tempDir();
  writeFileSync(scratch.file('keys'), content);
  return await s3CredentialFiles({ file: scratch.file('keys') }, {}).read();
}

test.each([
  ['the default profile', profile('other', 'x') + profile('default')],
  ['the only profile', profile('profile backups')],
  ['a remote of rclone', `[store]\ntype = s3\naccess_key_id = ${ID}\nsecret_access_key = ${SECRET}\n`],
  ["Amazon's CSV", `Access key ID,Secret access key\n${ID},${SECRET}\n`],
  ['a spreadsheet', `Keys\n\nPassword;Access key ID;Secret access key\n"a;""b";${ID};"${SECRET}"\n;;\n`],
  ['cells that end with a line break', `Access key ID,Secret access key\n"${ID}\n","${SECRET}\n"\n`],
  ['wrapped headers and notes', `"Access\nkey ID",Note,Secret access key\n${ID},"one\ntwo,3,4",${SECRET}\n`],
  ['a title with a stray quote', `"Keys\nAccess key ID,Secret access key\n"${ID}","${SECRET}"\n`],
  ['tabs around empty cells', `Note\tAccess key ID\tUser\tSecret access key\n\t"${ID}"\t\t${SECRET}\n`],
  ['spaces around quoted cells', `Note, Access key ID, Secret access key\n "a, b" , "${ID}" , ${SECRET}\n`],
  ['a Markdown table', `| Access key ID | Secret access key |\n| ${ID} | ${SECRET} |\n`],
  ['create-access-key', JSON.stringify({ AccessKey: { AccessKeyId: ID, SecretAccessKey: SECRET } })],
  ["MinIO's download", JSON.stringify({ url: 'http://console.invalid', accessKey: ID, secretKey: SECRET })],
  ["the SDK's spelling", JSON.stringify({ accessKeyId: ID, secretAccessKey: SECRET })],
  ['JSON from a wiki', ['```json', '// backups', JSON.stringify(KEYS), '```'].join('\n')],
  ['an environment file', `# AWS_ACCESS_KEY_ID=old\nAWS_ACCESS_KEY_ID=${ID} # new\nAWS_SECRET_ACCESS_KEY=${SECRET}`],
  ['shells', `export AWS_ACCESS_KEY_ID='${ID}';\n$Env:AWS_SECRET_ACCESS_KEY = "${SECRET}"\n`],
  ['labelled lines', `Access Key: ${ID}\nSecret Key: ${SECRET}\n`],
])('reads the keys of %s, also as Windows saves them', async (_, text) => {
  expect(await read(text)).toEqual(KEYS);
  expect(await read(Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le'))).toEqual(KEYS);
});

test.each([
  ['comments', `# \xB1\xB8\xB7\xDD\nAWS_ACCESS_KEY_ID=${ID} # Z\xFCrich\nAWS_SECRET_ACCESS_KEY=${SECRET}\n`],
  ['comments in a profile', `; Z\xFCrich\n${profile('default')}`],
  ['a title and other columns', `\xB1\xB8\n\xD3\xC3,Access key ID,Secret access key\nJos\xE9,${ID},${SECRET}\n`],
])('%s may be in a code page', async (_, text) => {
  expect(await read(Buffer.from(text, 'latin1'))).toEqual(KEYS);
});

test('a key that really contains U+FFFD can be written in JSON', async () => {
  const text = JSON.stringify({ ...KEYS, sseCustomerKey: 'a?' }).replace('?', '\\ufffd');
  expect(await read(text)).toMatchObject({ sseCustomerKey: 'a\uFFFD' });
});

test('the token, the region and the endpoint come with the keys, except under foreign names in our own form', async () => {
  const more = 'aws_session_token = t\nregion = r\nendpoint_url = http://s3.invalid\n';
  expect(await read(profile('default') + more)).toEqual({
    ...KEYS,
    sessionToken: 't',
    region: 'r',
    endpoint: 'http://s3.invalid',
  });
  expect(await read(JSON.stringify({ ...KEYS, Endpoint: 'http://s3.invalid' }))).not.toHaveProperty('endpoint');
});

test('AWS_PROFILE selects a profile', async () => {
  await using scratch = tempDir();
  writeFileSync(scratch.file('keys'), profile('default', 'x') + profile('backups'));
  expect(await readSelectedProfile(scratch.file('keys'), { AWS_PROFILE: 'backups' })).toEqual(KEYS);
  expect(await readSelectedProfile(scratch.file('keys'), { AWS_PROFILE: 'default' })).toBeUndefined();
});

test.each([
  ['several access keys: a, b', profile('a') + profile('b', 'x')],
  ['several access keys: #2, #3', `Access key ID,Secret access key\n${ID},${SECRET}\nx,y`],
  ['several access keys: #2, #3', `Access key ID,Secret access key,Note\n${ID},${SECRET},"old\nx,y,new`],
  ['two values for secretAccessKey', `AWS_SECRET_ACCESS_KEY=${SECRET}\nAWS_SECRET_ACCESS_KEY=x`],
  ['a role to assume', `${profile('source')}[default]\nrole_arn = arn\nsource_profile = source`],
  ['the value of secretAccessKey is neither', `Access key ID,Secret access key\n${ID},${SECRET}\xE9\n`],
  ['the value of sseCustomerKey is neither', JSON.stringify({ ...KEYS, sseCustomerKey: `${SECRET}\xE9` })],
  ['line 4: it is neither', `${profile('default')}\xA0endpoint_url = http://s3.invalid\n`],
  ['not JSON', `{"secretKey": "${SECRET}`],
  ['no access key', SECRET],
])('a refusal says "%s", and quotes no secret', async (cause, text) => {
  const failure = await read(Buffer.from(text, 'latin1')).catch((error: unknown) => error);
  expect(failure).toMatchObject({ code: 'STORE_CREDENTIALS', message: expect.stringContaining(cause) });
  expect(inspect(failure)).not.toContain(SECRET);
});
