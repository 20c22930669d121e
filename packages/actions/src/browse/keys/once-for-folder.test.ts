import { expect, test } from 'vitest';
import { onceForFolder } from './once-for-folder.ts';

test('asks once for the keys of a folder, and again for each other one', () => {
  const asked: string[] = [];
  const find = onceForFolder((key) => {
    asked.push(String(key));
    return String(key).split('/').slice(0, -1).join('/');
  });
  const keys = ['top', 'a/1', 'a/2', 'a/2/', 'a/2/x', 'a/2/y', 'a/3', 'ab/1', 'b', 'c'];
  const found = keys.map((key) => find(Buffer.from(key)));
  expect(found).toEqual(['', 'a', 'a', 'a/2', 'a/2', 'a/2', 'a', 'ab', '', '']);
  expect(asked).toEqual(['top', 'a/1', 'a/2/', 'a/2/x', 'a/3', 'ab/1', 'b', 'c']);
});
