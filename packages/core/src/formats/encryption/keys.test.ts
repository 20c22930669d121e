import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { generateHybridIdentity, identityToRecipient } from 'age-encryption';
import { afterAll, describe, expect, test } from 'vitest';
import { identitiesOf, SAMPLE_KEYS, sampleIdentities } from './testing/encryption-samples.ts';
import { Identities } from './identities.ts';
import { checkRecipients, FINGERPRINT, readRecipients } from './recipients.ts';
import { digestFits, plainDigest, SEALED_DIGEST, sealDigest } from './sealed-digest.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcd-ops-keys-test-'));
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

function fileOf(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

describe('recipients', () => {
  test('come from the configuration and a file, each once, with fingerprints that can be found in a key file', async () => {
    const [a, b] = SAMPLE_KEYS.map(({ recipient }) => recipient);
    const recipientsFile = fileOf('recipients', `# of the house\n\n${b}\n  ${a}  \n`);
    const { texts, fingerprints } = await readRecipients({ recipients: [a!], recipientsFile });
    expect(texts).toEqual([a, b]);
    expect(fingerprints).toEqual([a!.slice(0, 20), b!.slice(0, 20)]);
    for (const fingerprint of fingerprints) expect(fingerprint).toMatch(FINGERPRINT);
  });

  test.each([
    ['nothing', [], /no recipient/],
    ['a typing error', [`${SAMPLE_KEYS[0].recipient.slice(0, -1)}q`], /not an age recipient/],
    ['half of one', [SAMPLE_KEYS[0].recipient.slice(0, 30)], /not an age recipient/],
    ['an SSH key', ['ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI'], /SSH key/],
    ['a plugin', ['age1yubikey1qwt50d05nh5vutpdzmlg5wn80xq5negm4uj9ghv0snvdd3yysf5yw3rhl3t'], /plugin/],
    ['nonsense', ['nonsense'], /not an age recipient/],
  ])('%s is refused', async (_, given, rule) => {
    await expect(checkRecipients(given)).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
    await expect(checkRecipients(given)).rejects.toThrow(rule);
  });

  test('a secret key among them is refused and not quoted', async () => {
    const failure: unknown = await checkRecipients([SAMPLE_KEYS[0].identity]).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: 'CONFIG_INVALID' });
    expect(inspect(failure)).not.toContain(SAMPLE_KEYS[0].identity.slice(20, 40));
  });

  test('a missing file never leads to unencrypted backups', async () => {
    await expect(readRecipients({ recipientsFile: join(directory, 'missing') })).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
    });
    await expect(readRecipients({ recipientsFile: fileOf('empty', '# empty\n') })).rejects.toThrow(/no recipient/);
  });

  test('a new identity is post-quantum only beside a recipient that is', async () => {
    const hybrid = await identityToRecipient(await generateHybridIdentity());
    for (const beside of [[], [SAMPLE_KEYS[0].recipient], [hybrid]]) {
      const { recipients } = await Identities.generate({ beside });
      expect(recipients[0]!.startsWith('age1pq1')).toBe(beside.includes(hybrid));
    }
  });

  test('post-quantum recipients cannot be mixed with others', async () => {
    const hybrid = await identityToRecipient(await generateHybridIdentity());
    await expect(checkRecipients([hybrid, SAMPLE_KEYS[0].recipient])).rejects.toThrow(/mixed/);
    expect((await checkRecipients([hybrid])).fingerprints[0]).toMatch(FINGERPRINT);
  });
});

test('key files may be in UTF-16, as PowerShell writes them', async () => {
  const [{ identity, recipient }] = SAMPLE_KEYS;
  const path = fileOf('utf16', '');
  writeFileSync(path, `\uFEFF${recipient}\r\n`, 'utf16le');
  expect((await readRecipients({ recipientsFile: path })).texts).toEqual([recipient]);
  writeFileSync(path, `\uFEFF# a key\r\n${identity}\r\n`, 'utf16le');
  expect((await Identities.fromFiles([path])).fingerprints).toEqual([recipient.slice(0, 20)]);
});

test('a code page is accepted in the comments of a key file, and a damaged key is never skipped', async () => {
  const [a, b] = SAMPLE_KEYS;
  const path = fileOf('latin1', '');
  writeFileSync(path, `# Z\xFCrich\n${a.identity} # \xB1\xB8\n`, 'latin1');
  expect((await Identities.fromFiles([path])).recipients).toEqual([a.recipient]);
  writeFileSync(path, `${a.identity}\n${b.identity.replace('SECRET', 'S\xC9CRET')}\n`, 'latin1');
  await expect(Identities.fromFiles([path])).rejects.toThrow('line 2: it is neither valid UTF-8 nor UTF-16');
});

describe('identities', () => {
  test('are read from one or several key files of age-keygen', async () => {
    const [a, b] = SAMPLE_KEYS;
    const first = fileOf('a.key', `# created: 2026-11-20T06:00:00Z\n# public key: ${a.recipient}\n${a.identity}\n`);
    const second = fileOf('b.key', `${b.identity}\r\n`);
    const { fingerprints } = await Identities.fromFiles([first, second]);
    expect(fingerprints).toEqual([a.recipient.slice(0, 20), b.recipient.slice(0, 20)]);
  });

  const { identity: key, recipient } = SAMPLE_KEYS[0];
  test.each([
    ['joined to its comment', `# public key: ${recipient}${key}`],
    ['in JSON', JSON.stringify({ notes: `# public key: ${recipient}\n${key}\n` })],
    ['in a note', `Paste AGE-SECRET-KEY-1... when asked.\n\`\`\`\n${key}\n\`\`\`\nKeep it safe`],
    ['wrapped in a quoted mail', `> ${key.slice(0, 11)}\n> ${key.slice(11, 60)}\n> ${key.slice(60)}\nRegards`],
    ['typed from paper', key.toLowerCase().replaceAll('0', 'o').replaceAll('-', '–').replaceAll(/.{6}/g, '$& ')],
    ['below one that is commented out', `# ${SAMPLE_KEYS[1].identity}\n${key}`],
  ])('a key is found %s', async (_, text) => {
    expect((await identitiesOf(text)).keyFileText()).toBe(`# public key: ${recipient}\n${key}\n`);
  });

  test('a post-quantum key and another are found on one line', async () => {
    const hybrid = await Identities.generate({ beside: ['age1pq1'] });
    expect(hybrid.keyFileText()).toContain('-PQ-');
    const { recipients } = await identitiesOf(hybrid.keyFileText().replaceAll('\n', '') + key);
    expect(recipients).toEqual([...hybrid.recipients, recipient]);
  });

  test('are never printed', async () => {
    const identities = await sampleIdentities(0);
    const shown = `${inspect(identities, { depth: 9, showHidden: true })} ${JSON.stringify(identities)}`;
    expect(shown).not.toContain('AGE-SECRET-KEY');
  });

  test.each([
    ['an SSH key', '-----BEGIN OPENSSH PRIVATE KEY-----\nb3Blbn\n', /SSH key/],
    ['an encrypted key file', 'age-encryption.org/v1\n-> scrypt x 18\n', /itself encrypted/],
    ['an armored one', '-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n', /itself encrypted/],
    ['a plugin', 'AGE-PLUGIN-YUBIKEY-1QYQSZQGPQYQSZ', /plugin/],
    ['a typing error', `${SAMPLE_KEYS[0].identity.slice(0, -1)}Q`, /line 1 is not an age identity/],
    ['a cut key beside a whole one', `\n${key.slice(0, 50)}\n${key}`, /line 2 .*checksum/],
    ['nothing', '# empty\n', /no private key/],
  ])('%s is refused', async (_, text, rule) => {
    const failure: unknown = await identitiesOf(text).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: 'CONFIG_INVALID', message: expect.stringMatching(rule) });
    expect(inspect(failure)).not.toContain(SAMPLE_KEYS[0].identity.slice(20, 40));
  });
});

describe('sealed digests', () => {
  const digest = 'ab'.repeat(32);

  test('match only their own digest; two seals of one digest differ', async () => {
    const [one, other] = [await sealDigest(digest), await sealDigest(digest)];
    expect(one).toMatch(SEALED_DIGEST);
    expect(one).not.toBe(other);
    for (const sealed of [one, other]) {
      expect(sealed).not.toContain(digest);
      expect(digestFits(sealed, digest)).toBe(true);
      expect(digestFits(sealed, 'ac'.repeat(32))).toBe(false);
      expect(plainDigest(sealed)).toBeNull();
    }
  });

  test('a plain digest is compared directly', () => {
    expect(digestFits(digest, digest)).toBe(true);
    expect(digestFits(digest, 'ac'.repeat(32))).toBe(false);
    expect(plainDigest(digest)).toBe(digest);
    expect(plainDigest(null)).toBeNull();
  });

  test('a digest with an excessive cost never matches', () => {
    expect(digestFits(`scrypt:31:${'0'.repeat(32)}:${'0'.repeat(64)}`, digest)).toBe(false);
  });
});
