import { expect, test } from 'vitest';
import type { KeySource } from './key-sources.ts';
import { labelledKeys, type LabelContext } from './select-labels.ts';

const KEY = '/registry/configmaps/shop/a';
const labelled = (app: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { labels: { app } } });
const VALUES = { web: labelled('web'), other: labelled('web2'), encrypted: 'k8s:enc:aescbc:v1:key1:unreadable' };
type Value = keyof typeof VALUES;

function sourceOf(values: readonly Value[]): KeySource {
  return async function* () {
    for (const value of values) yield { key: Buffer.from(KEY), value: async () => Buffer.from(VALUES[value]) };
  };
}

async function outcomeOf(sources: KeySource[], counts: LabelContext['counts']): Promise<string> {
  return await labelledKeys('app=web', { ranges: [{}] }, { sources, counts }).then(
    (keys) => (keys.has(KEY) ? 'selected' : 'left'),
    (error: unknown) => (String(error).includes('encrypted objects cannot be read') ? 'refused' : String(error)),
  );
}

test.for<[Value, Value, string, string]>([
  ['web', 'web', 'selected', 'selected'],
  ['web', 'other', 'selected', 'left'],
  ['web', 'encrypted', 'selected', 'refused'],
  ['other', 'web', 'selected', 'selected'],
  ['other', 'other', 'left', 'left'],
  ['other', 'encrypted', 'refused', 'refused'],
  ['encrypted', 'web', 'refused', 'selected'],
  ['encrypted', 'other', 'refused', 'left'],
])('an object that was %s and then %s is %s by any value, and %s by its last', async ([older, newer, any, last]) => {
  for (const sources of [[sourceOf([older, newer])], [sourceOf([older]), sourceOf([newer])]]) {
    expect([await outcomeOf(sources, 'any'), await outcomeOf(sources, 'last')]).toEqual([any, last]);
  }
});
