import { expect, test } from 'vitest';
import { parseManifest } from './read-pods.ts';

test.for(['', '---\n', '--- # end\n# image: etcd\n', '---\nkind: Service\n'])('a manifest may end with %j', (end) => {
  expect(parseManifest(`---\nkind: Pod\n${end}`)).toEqual({ kind: 'Pod' });
});

test('a damaged manifest is skipped', () => {
  expect(parseManifest('kind: [Pod\n')).toBeUndefined();
});
