import { writeFile } from 'node:fs/promises';
import { rootCertificates } from 'node:tls';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readStoreCertificates } from './store-certificates.ts';

test('a file of certificates that was read before is used with its new content', async () => {
  await using folder = tempDir();
  const path = folder.file('ca.pem');
  for (const certificate of rootCertificates.slice(0, 2)) {
    await writeFile(path, certificate);
    const expected = certificate.replaceAll('\n', '');
    expect((await readStoreCertificates(path)).replaceAll('\n', '')).toBe(expected);
    expect((await readStoreCertificates(path)).replaceAll('\n', '')).toBe(expected);
  }
  await writeFile(path, '');
  await expect(readStoreCertificates(path)).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});
