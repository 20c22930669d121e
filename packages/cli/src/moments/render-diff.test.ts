import { expect, test } from 'vitest';
import { compressed } from '@etcd-ops/kubernetes/testing';
import { diffValues } from './render-diff.ts';

test.each([
  { before: 'a\nb\nc', after: 'a\nc\nd', lines: ['  a', '- b', '  c', '+ d'] },
  { before: 'abc', after: 'abc\n', lines: ['  abc', String.raw`- \ No newline at end of value`] },
  { before: '{"a":1}', after: '{"a": 1}', lines: ['- {"a":1}', '+ {"a": 1}'] },
  { before: undefined, after: 'new', lines: ['+ new'] },
  { before: 'old', after: undefined, lines: ['- old'] },
  {
    before: '{"id":12345678901234567890,"on":true}',
    after: '{"id":12345678901234567890,"on":false}',
    lines: ['  {', '    "id": 12345678901234567890,', '-   "on": true', '+   "on": false', '  }'],
  },
  { before: '\0\u0001', after: '', lines: [String.raw`- \x00\x01`] },
  {
    // As an API server stores a custom object.
    before:
      '{"apiVersion":"a.io/v1","kind":"Oven","metadata":{"managedFields":[{"manager":"x"}],"name":"web"},"spec":{"heat":1}}\n',
    after:
      '{"apiVersion":"a.io/v1","kind":"Oven","metadata":{"managedFields":[{"manager":"y"}],"name":"web"},"spec":{"heat":2}}\n',
    lines: [
      '  apiVersion: a.io/v1',
      '  kind: Oven',
      '  metadata:',
      '    name: web',
      '  spec:',
      '-   heat: 1',
      '+   heat: 2',
    ],
  },
])('$before -> $after', async ({ before, after, lines }) => {
  const bytes = (text: string | undefined): Buffer | undefined => (text === undefined ? undefined : Buffer.from(text));
  expect(await diffValues(bytes(before), bytes(after))).toEqual(lines);
});

test('built-in objects of Kubernetes, which are binary, are compared as YAML', async () => {
  // A Namespace: the envelope of its type, and a message of metadata and status.
  const namespace = (phase: string): Buffer => {
    const message = field(1, field(1, Buffer.from('shop'))) + field(3, field(1, Buffer.from(phase)));
    const type = field(1, Buffer.from('v1')) + field(2, Buffer.from('Namespace'));
    return Buffer.from(`k8s\0${field(1, type)}${field(2, message)}`);
  };
  const lines = await diffValues(namespace('Active'), namespace('Terminating'));
  expect(lines).toContain('    name: shop');
  expect(lines.filter((line) => !line.startsWith('  '))).toEqual(['-   phase: Active', '+   phase: Terminating']);
});

/** A field of a protobuf message with less than 128 bytes. */
function field(number: number, content: Buffer | string): string {
  return String.fromCharCode(number * 8 + 2, content.length) + content.toString();
}

test('one changed line of a long value is shown as one change', async () => {
  const lines = Array.from({ length: 5_000 }, (_, index) => `line ${index}`);
  const changed = await diffValues(Buffer.from(lines.join('\n')), Buffer.from(lines.with(2_500, 'new').join('\n')));
  expect(changed.filter((line) => !line.startsWith('  '))).toEqual(['- line 2500', '+ new']);
});

test('compressed objects are compared by their fields, and a damaged one names the cause', async () => {
  const [old, fresh] = [1, 2].map((size) => compressed(Buffer.from(`{"kind":"A","apiVersion":"v1","size":${size}}`)));
  expect(await diffValues(old, fresh)).toEqual(expect.arrayContaining(['- size: 1', '+ size: 2']));
  expect((await diffValues(undefined, fresh!.subarray(0, -1)))[0]).toMatch(/checksum does not match/);
});
