import { expect, test } from 'vitest';
import { isSecretValue } from './secret-keys.ts';

/** The beginning of an object as API servers store it. */
function protobufOf(kind: string): Buffer {
  const names = Buffer.concat([Buffer.from('\n\u0002v1\u0012'), Buffer.of(kind.length), Buffer.from(kind)]);
  return Buffer.concat([Buffer.from('k8s\0\n'), Buffer.of(names.length), names, Buffer.from('\u0012\0')]);
}

test.each([
  ['a stored Secret', protobufOf('Secret'), true],
  ['a stored Service', protobufOf('Service'), false],
  ['a Secret as JSON', Buffer.from('{"apiVersion":"v1","kind":"Secret","data":{}}'), true],
  ['a list with a Secret', Buffer.from('{"kind":"List","items":[{"kind": "Secret"}]}'), true],
  ['a text about one', Buffer.from('{"kind":"ConfigMap","data":{"about":"Secret"}}'), false],
  ['an empty value', Buffer.alloc(0), false],
] as const)('recognizes Secrets by their value: %s', (_name, value, expected) => {
  expect(isSecretValue(value)).toBe(expected);
});
