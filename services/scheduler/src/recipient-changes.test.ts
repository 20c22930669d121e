import { clusterSpecSchema, encryptionDigest, type LastDone } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { RecipientChanges } from './recipient-changes.ts';

const PLAIN = clusterSpecSchema.parse({
  version: 1,
  name: 'prod',
  endpoints: ['a:1'],
  store: { provider: 'Local', bucket: '/b' },
});
const encrypted = (...recipients: string[]) => ({ ...PLAIN, encryption: { recipients } });
const doneAt = (minute: number, summary = {}): LastDone => ({
  version: 1,
  taskId: 'x',
  ok: true,
  finishedAt: new Date(minute * 60_000).toISOString(),
  summary,
});

test('a scheduler that starts after the change finds it in the record of the full', () => {
  const full = doneAt(1, { encryptionDigest: encryptionDigest(encrypted('age1a', 'age1b')) });
  const specs = [encrypted('age1b', 'age1a'), encrypted('age1a'), PLAIN];
  expect(specs.map((spec) => new RecipientChanges().isOutdated(spec, full))).toEqual([false, true, true]);
});

test('a full of 0.5 is outdated by a change and not by the upgrade, and one full answers that change', () => {
  const changes = new RecipientChanges();
  changes.noteSpec(encrypted('age1a'), 120_000);
  expect(changes.isOutdated(encrypted('age1a'), doneAt(1))).toBe(false);
  changes.noteSpec(encrypted('age1b'), 600_000);
  expect([1, 1, 9].map((minute) => changes.isOutdated(encrypted('age1b'), doneAt(minute)))).toEqual([
    true,
    true,
    false,
  ]);
});

test('a delta shows a changed file of recipients, and uploaders that disagree repeat that once an hour', () => {
  const changes = new RecipientChanges();
  const note = (kind: 'full' | 'delta', minute: number, recipient: string) =>
    changes.noteResult({ ...doneAt(minute, { recipients: [recipient] }), kind, cluster: 'prod' });
  expect([note('full', 1, 'a'), note('delta', 2, 'a'), note('delta', 3, 'b')]).toEqual([false, false, true]);
  expect(changes.isOutdated(PLAIN, doneAt(1))).toBe(true);
  expect([note('full', 4, 'a'), note('delta', 5, 'b')]).toEqual([false, false]);
  expect(changes.isOutdated(PLAIN, doneAt(4))).toBe(false);
  expect(note('delta', 63, 'b')).toBe(true);
});
