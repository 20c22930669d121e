import { expect, test } from 'vitest';
import { distinctWarnings, newWarnings, Warning } from './warnings.ts';

const damaged = new Warning('damagedNotUsed', { key: 'a', problem: 'cut' });
const reordered = new Warning('damagedNotUsed', { problem: 'cut', key: 'a' });
const other = new Warning('damagedNotUsed', { key: 'b', problem: 'cut' });

test('warnings with the same id and facts count as one, in the place of the first', () => {
  expect(distinctWarnings([damaged, other], [reordered])).toEqual([damaged, other]);
  expect(newWarnings([reordered, other], [damaged])).toEqual([other]);
});

test('an undefined fact counts as absent', () => {
  const facts = { names: ['a'], save: 'export' };
  const both = [new Warning('v2KeysLost', facts), new Warning('v2KeysLost', { ...facts, host: undefined })];
  expect(distinctWarnings(both)).toHaveLength(1);
});

test('the English text does not identify a warning', () => {
  const both = ['甲', '乙'].map((problemZh) => new Warning('wouldBeRefused', { problem: 'full', problemZh }));
  expect(distinctWarnings(both)).toHaveLength(2);
});
