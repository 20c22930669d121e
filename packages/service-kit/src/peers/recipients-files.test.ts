import { utimesSync, writeFileSync } from 'node:fs';
import { isLocalFailure } from '@etcd-ops/bus';
import { Identities } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { RecipientsFiles } from './recipients-files.ts';

test('only a missing file and an older one with other keys are refused', async () => {
  await using dir = tempDir();
  const path = dir.file('recipients.txt');
  const spec = { encryption: { recipientsFile: path } };
  const write = ({ recipients }: Identities, atSeconds: number): void => {
    writeFileSync(path, `# ${atSeconds}\n${recipients[0]}\n`);
    utimesSync(path, atSeconds, atSeconds);
  };
  const [current, other] = [await Identities.generate(), await Identities.generate()];
  const files = new RecipientsFiles();
  await expect(files.check(spec, [])).rejects.toSatisfy(isLocalFailure);
  write(current, 2_000);
  await files.check(spec, []);
  const peers = [{ machine: 'one', recipients: files.versions }];

  write(other, 1_000);
  await expect(files.check(spec, peers)).rejects.toThrow('different public keys than the newer recipients file on one');
  expect(files.isOutdated(spec, peers)).toBe(true);
  for (const [keys, atSeconds] of [
    [current, 1_000],
    [other, 3_000],
  ] as const) {
    write(keys, atSeconds);
    await files.check(spec, peers);
    expect(files.isOutdated(spec, peers)).toBe(false);
  }
});
