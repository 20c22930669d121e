import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { readReceipt, writeReceipt } from '../../formats/datadir/receipt.ts';
import { finishKilledRestore } from './finish-killed.ts';
import { MARKER } from './stage-marker.ts';

/** Each member has the data of a request, which has appeared or still waits beside its place. */
test.for<[members: string[], isFinished: boolean]>([
  [['own appeared', 'own appeared'], true],
  [['own appeared', 'own waits'], true],
  [['own waits', 'own waits'], false],
  [['own appeared', 'other waits'], false],
  [['own appeared', 'other appeared'], false],
  [['other appeared', 'own waits'], false],
])('a killed restore that has left %j is finished: %s', async ([states, isFinished]) => {
  await using home = tempDir();
  const members = states.map((_, index) => ({ member: `m${index}`, dataDir: home.file(`m${index}`) }));
  for (const [index, { dataDir }] of members.entries()) {
    const [id, state] = states[index]!.split(' ');
    const content = state === 'waits' ? join(`${dataDir}.part`, 'content') : dataDir;
    mkdirSync(join(content, 'member'), { recursive: true });
    await writeReceipt(content, { id: id!, result: { of: id } });
    if (state === 'waits') writeFileSync(join(`${dataDir}.part`, MARKER), '{}');
  }
  const before = readdirSync(home.path, { recursive: true });

  expect(await finishKilledRestore(members, 'own')).toEqual(isFinished ? { of: 'own' } : undefined);
  if (!isFinished) return expect(readdirSync(home.path, { recursive: true })).toEqual(before);
  expect(readdirSync(home.path)).toEqual(['m0', 'm1']);
  expect(await readReceipt(members[1]!.dataDir)).toMatchObject({ id: 'own' });
});
