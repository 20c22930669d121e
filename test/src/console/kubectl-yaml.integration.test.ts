import { execFileSync } from 'node:child_process';
import { formatYaml } from '@etcd-ops/actions/yaml';
import { findBinary, missingBinary, tempDir } from '@etcd-ops/test-kit';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

const TEXTS = [
  ...'y Y n no No NO on On off yes true null ~ << = - -- --- ... ? : # * & ! | > % @ ` [ { .inf -.INF .nan'.split(' '),
  ...'0755 089 0o14 0O14 0x1f 0X1F 0b1 0B1 0b-1 1e3 1E+3 1_000 1_e3 +_1 .5 5. 12:30 1:2:3.5 100m 10.0.0.1'.split(' '),
  ...'2026-01-01 2026-1-2 2026-01-01T00:00:00Z 2026-1-2t3:4:5+08:00'.split(' '),
  ...['', ' ', '\n', '\ta\nb', ' a\nb', 'a\n ', 'a\n\n', 'a\r\nb\r\n', 'a\n---\nb', 'a\tb', 'k'.repeat(1_100)],
  ...['a\u0085b', 'a\u2028b', 'a\n\u2029b', '\ufeffa', '\uffff', '\u007f', '\0', '\u00a0', '欢迎 😀'],
];
const PARTS = [
  ...Array.from('019_.:+-eExobyn<=#\'"\\ \t\n\n\r\u0085\u00a0\u2028'),
  '---',
  '😀',
  'a long line with several words in it',
];

test('kubectl and a YAML 1.2 parser read every text as it was, as a value, a field name and a list item', async (context) => {
  const kubectl = findBinary('kubectl', '1');
  if (kubectl === undefined) return context.skip(missingBinary('kubectl'));
  await using scratch = tempDir();
  const random = fc.sample(fc.string({ unit: fc.constantFrom(...PARTS), maxLength: 7 }), { numRuns: 5_000, seed: 1 });
  const spec = [...TEXTS, ...random].map((text) => ({ [text]: text, list: [text] }));
  const input = formatYaml({ apiVersion: 'a.io/v1', kind: 'Oven', metadata: { name: 'a' }, spec });
  // With `--local`, kubectl contacts no server.
  const json = execFileSync(kubectl, ['label', '--local', '-f', '-', '-o', 'json', 'a=b'], {
    input,
    env: { HOME: scratch.path },
    maxBuffer: Infinity,
  });
  expect((JSON.parse(json.toString()) as { spec: unknown }).spec).toEqual(spec);
  expect((parse(input) as { spec: unknown }).spec).toEqual(spec);
});
