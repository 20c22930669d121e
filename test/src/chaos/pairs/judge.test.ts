import { describe, expect, test } from 'vitest';
import { findUnrestorable, judgeMoment, judgeNewest } from './judge.ts';
import { Ledger, LONG_STREAM_BYTES, type Fault } from './ledger.ts';

describe('the revisions that are owed once the store is back', () => {
  // After `put` the hosts have the time to store, and after `late` only the time to capture. `bulk` is a large `put`.
  test.each([
    [1, 'disk-tight put late etcd-lost', [1, 2]],
    [1, 'store-refuses put etcd-lost restart', [1]],
    [1, 'store-silent power-cut put compaction', [1]],
    [1, 'disk-tight store-refuses put put etcd-lost', [1, 2]],
    [1, 'store-refuses bulk put etcd-lost', [1, 2]],
    [1, 'store-refuses bulk disk-tight put etcd-lost', [1]],
    [1, 'store-refuses bulk disk-tight put', [1, 2]],
    [1, 'put late host-lost', [1]],
    [3, 'put late host-lost', [1, 2]],
    [3, 'put late etcd-lost host-lost', [1]],
    [3, 'store-refuses put host-lost put compaction put', [3]],
    [3, 'host-lost put store-refuses put compaction', [1, 2]],
    [1, 'store-silent put state-damaged put', [1, 2]],
    [1, 'put store-silent put compaction put state-damaged', [1, 3]],
  ])('on %i hosts, after %s', (hosts, steps, owed) => {
    const ledger = new Ledger(hosts);
    for (const step of steps.split(' ')) {
      if (!['put', 'late', 'bulk'].includes(step)) {
        ledger.noteFault(step as Fault);
        continue;
      }
      const value = 'v'.repeat(step === 'bulk' ? LONG_STREAM_BYTES : 1);
      ledger.noteWrite({ key: 'k', value, revision: ledger.writes.length + 1 });
      if (step === 'late') ledger.allowCapture();
      else ledger.allowStoring();
    }
    ledger.hasStore = true;
    ledger.allowStoring();
    expect(ledger.owed).toEqual(owed);
  });
});

describe('the judge', () => {
  const first = { key: 'a', value: 'old', revision: 1 };
  const second = { key: 'b', value: 'only', revision: 2 };
  const third = { key: 'a', value: 'new', revision: 3 };
  const writes = [first, second, third];
  const rulesOf = (findings: string[]): string => findings.map((finding) => finding.split(':')[0]).join();

  test('finds a gap between two ranges', () => {
    expect(
      findUnrestorable(
        [1, 2, 3, 4, 5],
        [
          { from: 1, to: 2 },
          { from: 4, to: 4 },
        ],
      ),
    ).toEqual([3, 5]);
  });

  test.each([
    ['all writes', [3], { keys: [third, second], output: '' }, ''],
    ['a false report of a loss', [3], { keys: [third, second], output: 'etcd had reached revision 4' }, 'rule 2'],
    ['a missing key', [3], { keys: [third], output: '' }, 'rule 1'],
    ['a wrong value', [3], { keys: [third, { ...second, value: '' }], output: '' }, 'rule 1'],
    ['a needless loss that is told', [3], { keys: [first], output: 'etcd had reached revision 3' }, 'rule 1'],
    [
      'an unavoidable loss that is told',
      [1],
      { keys: [first], output: 'Later changes may still be waiting for upload' },
      '',
    ],
    ['an unavoidable loss in silence', [1], { keys: [first], output: 'The daemon last reported at noon' }, 'rule 2'],
    ['a failure', [1], { output: '' }, 'rule 1'],
  ])('of the newest state: %s', (_, owed, restored, broken) => {
    expect(rulesOf(judgeNewest(writes, owed, restored))).toBe(broken);
  });

  test.each([
    ['its keys', [2], { keys: [first, second], output: '' }, ''],
    ['the keys of another one', [], { keys: [first], output: '' }, 'rule 1'],
    ['a needless refusal', [2], { output: 'Revision 2 cannot be restored' }, 'rule 1'],
    ['an unavoidable refusal', [1, 3], { output: 'Revision 2 cannot be restored' }, ''],
    ['a crash', [1, 3], { output: 'TypeError' }, 'rule 2'],
  ])('of a moment: %s', (_, owed, restored, broken) => {
    expect(rulesOf(judgeMoment(writes, owed, 2, restored))).toBe(broken);
  });
});
