import { expect, test } from 'vitest';
import { basePathOf, withoutBase } from './base-path.ts';

test('a request means the same whether the proxy has removed the path of the console or not', () => {
  const base = basePathOf('https://ops.example/tools/etcd/');
  const paths = ['/tools/etcd', '/tools/etcd?x', '/tools/etcd/api/v1/fleet', '/api/v1/fleet', '/tools/etcd-other'];
  expect(paths.map((path) => withoutBase(path, base))).toEqual([
    '/',
    '/?x',
    '/api/v1/fleet',
    '/api/v1/fleet',
    '/tools/etcd-other',
  ]);
  expect(['/api/v1/fleet', '/api/api/v1/fleet'].map((path) => withoutBase(path, '/api'))).toEqual([
    '/api/v1/fleet',
    '/api/v1/fleet',
  ]);
  expect([basePathOf(undefined), basePathOf('https://ops.example')]).toEqual(['', '']);
});
