import { expect, test } from 'vitest';
import { mainNamespace } from './count-activity.ts';

test('a deletion is named after a namespace, although a few other keys went with it', () => {
  const of = (deletes: Record<string, number>): string | undefined => mainNamespace(new Map(Object.entries(deletes)));
  expect(of({ '': 2, pay: 1, shop: 39 })).toBe('shop');
  expect(of({ pay: 20, shop: 22 })).toBeUndefined();
  expect(of({ '': 40, shop: 2 })).toBeUndefined();
});
