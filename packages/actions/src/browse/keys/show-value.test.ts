import type { HistoryEntry, KeyValue } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { compressed } from '@etcd-ops/kubernetes/testing';
import { searchValues } from './search-keys.ts';
import { isSecretValue } from './secret-keys.ts';
import { describeHistory } from './describe-history.ts';
import { readValue } from './show-value.ts';

const key = Buffer.from('config');
const pairOf = (text: string, revision = 2): KeyValue => ({
  key,
  value: Buffer.from(text),
  createRevision: 2,
  modRevision: revision,
  version: revision - 1,
  lease: 0n,
});

async function* versionsOf(texts: readonly string[]): AsyncGenerator<HistoryEntry> {
  for (const [index, text] of texts.entries()) {
    yield { key, revision: index + 2, put: pairOf(text, index + 2), storedBytes: 1, isTimeClose: false };
  }
}

test('numbers are shown as they are written, and a change of their form is a change', async () => {
  const { json, yaml } = readValue(pairOf('{"a":1.0,"b":[1e3,-0,2.5,12345678901234567890],"c":"1.0"}')).shown;
  expect(json!.replaceAll(/\s/g, '')).toBe('{"a":1.0,"b":[1e3,-0,2.5,12345678901234567890],"c":"1.0"}');
  expect(yaml).toBe('a: 1.0\nb:\n  - 1e3\n  - -0\n  - 2.5\n  - 12345678901234567890\nc: "1.0"\n');
  const { versions } = await describeHistory(versionsOf(['{"a":1.0}', '{"a":1}']), { timeline: 1 });
  expect(versions[0]!.changes).toEqual([{ path: 'a', before: '1.0', after: '1' }]);
});

test('a long history comes in pages, of which the oldest version has its changes, too', async () => {
  const texts = Array.from({ length: 1_700 }, (_, index) => `{"n":${index}}`);
  const page = await describeHistory(versionsOf(texts), { timeline: 1, before: 1_000, limit: 2 });
  expect(page).toMatchObject({
    older: 996,
    versions: [{ revision: 999 }, { revision: 998, changes: [{ before: '995', after: '996' }] }],
  });
  const last = await describeHistory(versionsOf(texts), { timeline: 1, before: 4, limit: 2 });
  expect(last).toMatchObject({ older: 0, versions: [{ revision: 3 }, { action: 'created' }] });
});

test('a compressed object is shown and searched, and a compressed Secret stays secret under any key', async () => {
  const pairs = ['ConfigMap', 'Secret'].map((kind) => ({
    ...pairOf(''),
    key: Buffer.from(kind),
    value: compressed(Buffer.from(JSON.stringify({ kind, apiVersion: 'v1', data: { a: 'needle'.repeat(50) } }))),
  }));
  expect(readValue(pairs[0]!).shown.yaml).toContain('kind: ConfigMap');
  expect(pairs.map(({ value }) => isSecretValue(value))).toEqual([false, true]);
  async function* range() {
    yield* pairs;
  }
  const found = await searchValues({ range }, { text: 'needle', limit: 9, secrets: false });
  expect(found.keys).toEqual(['ConfigMap']);
});

test('a value of any size is whole, and a large copy of a Secret is still recognised', () => {
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', data: { a: 'x'.repeat(3_000_000) } });
  const { shown } = readValue(pairOf(text));
  expect([shown.kind, shown.text === text, shown.hex.length]).toEqual(['Secret', true, 2 * text.length]);
});

test('the YAML of a value quotes what Kubernetes would read as another type', () => {
  expect(readValue(pairOf('{"on":"no","cpu":"100m"}')).shown.yaml).toBe('"on": "no"\ncpu: 100m\n');
});
