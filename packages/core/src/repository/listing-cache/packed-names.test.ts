import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ObjectInfo } from '../../storage/common/object-store.ts';
import { PackedNames } from './packed-names.ts';

const keyOf = (number: number): string => `d/${String(number).padStart(5, '0')}`;

test('holds the same as an array whose end is replaced', () => {
  const steps = fc.array(fc.tuple(fc.nat(900), fc.nat(600), fc.nat(900)), { maxLength: 5 });
  const property = fc.property(steps, (given) => {
    const names = new PackedNames();
    let model: ObjectInfo[] = [];
    for (const [step, [after, length, asked]] of given.entries()) {
      const added = Array.from({ length }, (_, index) => ({
        key: keyOf(after + 1 + index),
        bytes: index,
        modifiedAtMs: step,
      }));
      names.replaceAfter(keyOf(after), added);
      model = [...model.filter(({ key }) => key <= keyOf(after)), ...added];
      expect(names.after(keyOf(asked))).toEqual(model.filter(({ key }) => key > keyOf(asked)));
      expect(names.find(keyOf(asked))).toEqual(model.find(({ key }) => key === keyOf(asked)));
      expect(names.last().slice(-256)).toEqual(model.slice(-256));
    }
  });
  fc.assert(property, { numRuns: 40 });
});
