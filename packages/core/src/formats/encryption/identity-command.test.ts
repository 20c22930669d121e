import { readFileSync, writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { tempDir, type TempDir } from '@etcd-ops/local-servers';
import { generateIdentity } from 'age-encryption';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { commandWords } from './command-words.ts';
import { Identities } from './identities.ts';
import { identitiesOfCommand } from './identity-command.ts';

let scratch: TempDir;
let key: string;
let fingerprints: readonly string[];
let files = 0;

beforeAll(async () => {
  scratch = tempDir();
  key = await generateIdentity();
  ({ fingerprints } = await Identities.fromFiles([fileOf(key)]));
});
afterAll(async () => await scratch.remove());

function fileOf(content: string | Buffer): string {
  const path = scratch.file(`file ${++files}`);
  writeFileSync(path, content);
  return path;
}

const script = (text: string): string => `sh '${fileOf(text)}'`;
const keyFile = (): string => `# created: 2026-11-20\n# public key: age1...\n${key}\n`;
const base64 = (text: string): string => Buffer.from(text).toString('base64');

test.each([
  ['a  b\tc ', ['a', 'b', 'c']],
  [String.raw`a 'b c' "d \"e\" \n" f\ g ''`, ['a', 'b c', String.raw`d "e" \n`, 'f g', '']],
  [`a --x='$HOME | *'y * ~`, ['a', '--x=$HOME | *y', '*', '~']],
  ['a \\\n  b', ['a', 'b']],
  ['["a b", "$c;"]', ['a b', '$c;']],
])('the words of %s', (text, words) => {
  expect(commandWords(text)).toEqual(words);
});

test.each(['a | b', 'a; b', 'a $HOME', 'a $(b)', 'a > b', "a 'b", 'a \\', ' ', '[1]', '["a"', '[]'])(
  '%s is refused',
  (text) => {
    expect(() => commandWords(text)).toThrow(/--identity-command/);
  },
);

test.each<[string, () => string | Buffer]>([
  ['the key alone', () => key],
  ['a key file with Windows line ends', () => `\uFEFF${keyFile().replaceAll('\n', '\r\n')}`],
  ['UTF-16', () => Buffer.from(`\uFEFF${key}\r\n`, 'utf16le')],
  ['Base64, as from aws kms decrypt', () => `${base64(keyFile())}\n`],
  ['Base64 in lines', () => base64(keyFile()).replaceAll(/.{64}/g, '$&\n')],
  [
    'JSON, as from aliyun kms GetSecretValue',
    () => JSON.stringify({ RequestId: 'a-1', SecretData: keyFile(), Stages: ['x'] }),
  ],
  ['Base64 in JSON', () => JSON.stringify({ data: { plaintext: base64(key) }, lease_duration: 0 })],
])('a program may print %s', async (_, output) => {
  const identities = await Identities.from({ command: `cat '${fileOf(output())}'` });
  expect(identities.fingerprints).toEqual(fingerprints);
});

test('it runs once, however many ask, and again only after a failure', async () => {
  const [calls, answer] = [fileOf(''), fileOf('')];
  const command = script(`echo >> '${calls}'; grep AGE '${answer}'`);
  await expect(Identities.from({ command })).rejects.toMatchObject({
    code: 'IDENTITY_COMMAND_FAILED',
    retriable: true,
  });
  writeFileSync(answer, key);
  await Promise.all([Identities.from({ command }), Identities.from({ command })]);
  const both = await Identities.from({ command, files: [fileOf(await generateIdentity())] });
  expect(both.fingerprints).toHaveLength(2);
  expect(readFileSync(calls, 'utf8')).toBe('\n\n');
});

test.each<[string, () => string, RegExp]>([
  [
    'fails after printing the key everywhere',
    () => script(`echo ${key}; echo denied ${key} ${base64(key)} >&2; exit 3`),
    /exited with code 3: denied/,
  ],
  ['prints a damaged key', () => script(`echo ${key.slice(0, -1)}`), /line 1 is not an age identity/],
  ['prints something else', () => script(`echo ${key.slice(15)}`), /contains no age identity/],
  ['prints nothing', () => 'true', /is empty/],
  ['prints without end', () => `yes ${key}`, /printed more than/],
  ['is killed', () => script('kill -9 $$'), /killed by SIGKILL/],
  ['does not exist', () => `/no/such/program --token ${key}`, /was not found/],
  ['is not executable', () => `'${fileOf('')}'`, /cannot be started \(EACCES\)/],
  ['is the key itself', () => key, /a key, not a program/],
])('a program that %s is reported without the key', async (_, command, says) => {
  const error = await Identities.from({ command: command() }).catch((thrown: unknown) => thrown);
  expect((error as Error).message).toMatch(says);
  expect(inspect(error, { depth: 9 })).not.toContain(key.slice(20, 40));
  expect(inspect(error, { depth: 9 })).not.toContain(base64(key).slice(30, 50));
});

test('a program that hangs is ended', async () => {
  await expect(identitiesOfCommand('sleep 600', { timeoutMs: 50 })).rejects.toThrow(/did not finish within/);
});
