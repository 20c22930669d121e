import { comparePages, KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { SkippedChanges } from './skipped-changes.ts';

const VALUES = ['a', 'b', 'c', undefined];
/** A key for each combination of its values: at the target, at the source after the skips, and at the source now. */
const KEYS = VALUES.flatMap((target) =>
  VALUES.flatMap((skipped) => VALUES.map((now) => ({ key: `${target} ${skipped} ${now}`, target, skipped, now }))),
);

function etcdOf(side: 'target' | 'skipped' | 'now'): MemoryEtcd {
  const etcd = new MemoryEtcd();
  const writes = KEYS.map(({ key, [side]: value }) => ({
    key: Buffer.from(key),
    value: value === undefined ? value : Buffer.from(value),
    lease: 0n,
  }));
  etcd.commit(writes);
  return etcd;
}

test('a copy leaves a skipped change out exactly until the source changes that key again', async () => {
  const comparedWith = (side: 'skipped' | 'now') => ({
    keys: etcdOf('target').keys,
    mapping: new KeyMapping('', ''),
    signal: new AbortController().signal,
    moment: {
      async *range() {
        yield* etcdOf(side).pairs();
      },
    },
  });
  const changes = await SkippedChanges.find(comparedWith('skipped'));
  const written: string[] = [];
  for await (const page of changes.without(comparePages(comparedWith('now')))) {
    written.push(...page.map(({ key }) => String(key)));
  }
  const due = KEYS.filter(({ target, skipped, now }) => now !== skipped && now !== target);
  expect(written).toEqual(due.map(({ key }) => key));
});
