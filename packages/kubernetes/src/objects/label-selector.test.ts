import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseLabelSelector } from './label-selector.ts';

const LABELS = { app: 'web', 'app.kubernetes.io/part-of': 'shop', rank: '7', empty: '' };

test.each([
  ['app=web', true],
  ['app == web', true],
  ['app=Web', false],
  ['app!=web', false],
  ['tier!=db', true],
  ['app.kubernetes.io/part-of=shop,app=web', true],
  ['app=web,tier=db', false],
  ['app in (api, web),rank', true],
  ['app notin (api,web)', false],
  ['tier notin (db)', true],
  ['tier in (db)', false],
  ['!tier', true],
  ['constructor', false],
  ['empty=', true],
  ['tier=', false],
  ['rank>6,rank<8', true],
  ['app>6', false],
])('%s: %s', (selector, matches) => {
  expect(parseLabelSelector(selector)!(LABELS)).toBe(matches);
});

test.each(['', 'app=web,', 'app:web', 'app=we*', 'app in web', 'app in (a', 'app=a b', 'rank>x', '=web'])(
  '%j is no selector',
  (text) => expect(parseLabelSelector(text)).toBeUndefined(),
);

test('any text is refused, or gives a test that answers', () => {
  const parts = fc.constantFrom('app', 'web', ' in ', ' notin ', '(', ')', ',', '!', '=', '<', '7', ' ', '/');
  fc.assert(
    fc.property(fc.array(parts), (chosen) => {
      expect([undefined, true, false]).toContain(parseLabelSelector(chosen.join(''))?.(LABELS));
    }),
    { seed: 20_261_226, numRuns: 1_000 },
  );
});
