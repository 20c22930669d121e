import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { Identities } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostFilesBackup, type HostFilesOptions } from './host-files.ts';

/** Made with `age-keygen` for this test only. */
const BACKUP = 'age1dkz87g2keu3rt4lnx2aga9yjsh7dj7vzqyzczvu074a790d49d5se3pvla';
const SERVICE = 'age16a35vhlreum77j9nqttlpv6j24hwply7daucnzsx46ft3wwh04ase6vuzq';
const SERVICE_KEY = 'AGE-SECRET-KEY-1L2GNASPP0VMACJEXP50YHP0RKURAGRLDMRPNCXNS7AJ0HNSPPXMS6N72ET';
const OWN = 'age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg';
let home = '';

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'host-files-'));
  await writeFile(join(home, 'key.txt'), SERVICE_KEY);
});
afterAll(async () => await rm(home, { recursive: true, force: true }));

async function open(options: HostFilesOptions): Promise<HostFilesBackup | undefined> {
  const store = { provider: 'Local', bucket: home };
  const encryption = { recipients: [BACKUP] };
  const spec = { version: 1, name: 'prod', endpoints: ['http://127.0.0.1:1'], store, encryption };
  const logger = createLogger({ level: 'silent', name: 'test' });
  const identities = await Identities.fromFiles([join(home, 'key.txt')]);
  return await HostFilesBackup.open(options, { cluster: clusterSpecSchema.parse(spec), identities, logger });
}

test('files are backed up only to recipients whose keys no service holds', async () => {
  const withFiles = [join(home, 'key.txt')];
  expect(await open({})).toBeUndefined();
  expect(await open({ withFiles, filesRecipients: [OWN] })).toBeInstanceOf(HostFilesBackup);
  const refused = [
    [{}, '--with-files needs --files-recipients'],
    [{ filesRecipients: [OWN, BACKUP] }, 'is also a recipient of the etcd backups'],
    [{ filesRecipients: [SERVICE] }, '--identity-file gives its private key to the backup services'],
    [{ filesRecipients: [OWN], filesHost: 'x'.repeat(65) }, 'has more than 64 bytes'],
  ] as const;
  for (const [options, message] of refused) {
    const opened = open({ withFiles, ...options } as HostFilesOptions);
    await expect(opened).rejects.toMatchObject({ code: 'CONFIG_INVALID', message: expect.stringContaining(message) });
  }
  const missing = open({ withFiles: [join(home, 'missing')], filesRecipients: [OWN] });
  await expect(missing).resolves.toBeInstanceOf(HostFilesBackup);
});
