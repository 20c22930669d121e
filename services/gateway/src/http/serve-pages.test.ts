import { mkdir, writeFile } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { tempDir } from '@etcd-ops/test-kit';
import fastify from 'fastify';
import { expect, test } from 'vitest';
import { acceptsGzip } from './accepts-gzip.ts';
import { servePages } from './serve-pages.ts';

test('pages are compressed, and browsers keep only files whose names change with their content', async () => {
  await using scratch = tempDir();
  const code = 'console.log(1);'.repeat(1_000);
  await mkdir(scratch.file('assets'));
  await writeFile(scratch.file('index.html'), '<!doctype html><title>etcd-ops</title>');
  await writeFile(scratch.file('assets/index-CMbxO_b_.js'), code);
  await using app = fastify();
  app.addHook('onRequest', async (_request, reply) => void reply.header('cache-control', 'no-store'));
  await servePages(app, scratch.path, ['/api/v1/session?']);
  const get = async (url: string, encoding: string) =>
    await app.inject({ url, headers: { 'accept-encoding': encoding } });
  const page = await get('/', 'gzip, br');
  expect(page.headers).toMatchObject({ 'cache-control': 'no-store', 'content-encoding': 'gzip' });
  expect(gunzipSync(page.rawPayload).toString()).toContain('<title>');
  expect(page.headers.link).toBe('<./api/v1/session?>; rel=preload; as=fetch; crossorigin');
  const compressed = await get('/assets/index-CMbxO_b_.js', 'gzip');
  expect(compressed.headers.link).toBeUndefined();
  expect(compressed.headers['cache-control']).toBe('private, max-age=31536000, immutable');
  expect(compressed.rawPayload.length).toBeLessThan(1_000);
  expect(gunzipSync(compressed.rawPayload).toString()).toBe(code);
  // Its name stands for its content, which is compressed only once.
  await writeFile(scratch.file('assets/index-CMbxO_b_.js'), 'other');
  expect((await get('/assets/index-CMbxO_b_.js', 'gzip')).rawPayload).toEqual(compressed.rawPayload);
  expect((await get('/assets/index-CMbxO_b_.js', 'identity')).body).toBe('other');
  expect((await get('/assets/gone-CMbxO_b_.js', 'gzip')).statusCode).toBe(404);
});

test.for([
  ['gzip', true],
  ['br, GZIP;q=0.5', true],
  ['gzip; q=0, br', false],
  ['br', false],
  [undefined, false],
] as const)('accept-encoding %s: %s', ([accepted, expected]) => {
  const headers = accepted === undefined ? {} : { 'accept-encoding': accepted };
  expect(acceptsGzip({ headers })).toBe(expected);
});
