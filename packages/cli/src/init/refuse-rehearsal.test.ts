import { utimes } from 'node:fs/promises';
import { hostname } from 'node:os';
import { writerKey, type WriterRecord } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { InitContext } from './init-context.ts';
import { refuseRehearsal } from './refuse-rehearsal.ts';
import { SettingsDraft } from './settings-draft.ts';

type Fields = Partial<WriterRecord>;
const START_MS = Date.UTC(2026, 10, 20);
const NEW_ID = { writer: '2'.repeat(16) };

test.for<[string, { last: Fields; age?: number; next?: Fields }, string]>([
  ['a crashed daemon with a waiting successor', { last: {}, next: {} }, 'refused after 150 s'],
  ['a stopped daemon with a waiting successor', { last: { state: 'ended' }, next: {} }, 'refused after 150 s'],
  ['a successor with another id', { last: {}, next: NEW_ID }, 'refused after 150 s'],
  ['a lost host', { last: {} }, 'accepted after 245 s'],
  ['a host that was lost five minutes ago', { last: {}, age: 300 }, 'accepted after 0 s'],
  ['the stopped daemon of this host', { last: { state: 'ended', host: hostname() } }, 'accepted after 0 s'],
  [
    'a stopped daemon of a remote etcd',
    { last: { state: 'ended', endpoints: ['etcd.invalid:1'] } },
    'accepted after 0 s',
  ],
])('init of a restored etcd beside %s', async ([, { last, age = 0, next }, expected], { signal }) => {
  await using scratch = tempDir();
  const repository = new TestRepository(scratch.path);
  const endpoints = ['http://127.0.0.1:1'];
  let elapsedMs = 0;
  const renew = async ({ writer = '1'.repeat(16), ...fields }: Fields, at: Date): Promise<void> => {
    await repository.addWriter({
      host: 'production',
      endpoints,
      ttlMs: 180_000,
      seenAt: at.toISOString(),
      writer,
      ...fields,
    });
    await utimes(scratch.file(writerKey({ cluster: 'test', writer })), at, at);
  };
  const now = (): number => START_MS + elapsedMs;
  const sleep = async (ms: number): Promise<void> => {
    elapsedMs += ms;
    if (next !== undefined && elapsedMs >= 150_000) await renew(next, new Date(now()));
  };
  await renew(last, new Date(START_MS - age * 1_000));
  const draft = new SettingsDraft(scratch.file('config.yaml'), new Map(), scratch.path);
  draft.set('endpoints', endpoints);
  draft.set('bucket', [scratch.path]);
  const context = { draft, given: { output: 'json' }, signal } as InitContext;
  const outcome = await refuseRehearsal(
    context,
    repository.store,
    { name: 'test', clusterId: 2n },
    { now, sleep },
  ).then(
    () => 'accepted',
    (error: unknown) => (String(error).includes('this etcd is a copy') ? 'refused' : String(error)),
  );
  expect(`${outcome} after ${elapsedMs / 1_000} s`).toBe(expected);
});
