import { utimes } from 'node:fs/promises';
import { readWriter, renewStandby, type WriterRecord } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { Mismatch } from './compare-backups.ts';
import type { InitContext } from './init-context.ts';
import { readLeases } from './leases.ts';
import { refuseRunningOriginal } from './refuse-running-original.ts';

type Fields = Partial<WriterRecord>;
interface Scene {
  last?: Fields;
  age?: number;
  /** The record that is written after 40 s. */
  next?: Fields;
  standby?: { host?: string; canCapture?: boolean; ttlMs?: number };
  mismatch?: Mismatch | undefined;
}

const STOPPED = { state: 'ended', graceMs: 120_000 } as const;
const SEEN_AT = '2026-11-20T00:00:00.000Z';

test.for<[string, Scene, string]>([
  ['a running daemon', { next: {} }, 'refused after 40 s'],
  ['a restarting daemon', { last: STOPPED, next: {} }, 'refused after 40 s'],
  ['a standby that takes over', { next: { writer: '2'.repeat(16) } }, 'refused after 40 s'],
  ['a standby that takes over after the lease', { age: 150, standby: {}, next: {} }, 'refused after 40 s'],
  ['a daemon on a new timeline of another etcd', { next: { timeline: 2 } }, 'refused after 40 s'],
  ['a daemon of an etcd with the same ID', { next: { clusterId: '2' } }, 'refused after 40 s'],
  ['a lost host', { age: 100 }, 'accepted after 80 s'],
  ['a lost host and its standby', { age: 100, standby: {} }, 'accepted after 105 s'],
  ['a lost host and a stopped standby', { age: 100, standby: { canCapture: false } }, 'accepted after 80 s'],
  ['a lost host and an expired standby', { age: 100, standby: { ttlMs: 0 } }, 'accepted after 80 s'],
  ['a lost host that had --standby', { age: 100, standby: { host: 'production' } }, 'accepted after 80 s'],
  ['a lost host and a newcomer', { next: { writer: '2'.repeat(16), state: 'claims' } }, 'accepted after 180 s'],
  ['a daemon that is stopped meanwhile', { next: STOPPED }, 'accepted after 160 s'],
  ['an expired lease', { age: 181 }, 'accepted after 0 s'],
  ['a daemon that has just stopped', { last: STOPPED, age: 20, standby: {} }, 'accepted after 100 s'],
  ['a daemon that stopped earlier', { last: STOPPED, age: 121 }, 'accepted after 0 s'],
  ['a daemon whose etcd is down', { next: { seenAt: SEEN_AT } }, 'accepted after 40 s'],
  ['a new daemon without an etcd', { next: { seenAt: new Date(0).toISOString() } }, 'accepted after 40 s'],
  ['a daemon that begins a timeline for it', { next: { clusterId: '2', timeline: 2 } }, 'accepted after 40 s'],
  ['a daemon that has backed it up since', { next: {}, mismatch: undefined }, 'accepted after 40 s'],
])('a restored etcd beside %s', async ([, scene, expected], { signal }) => {
  await using scratch = tempDir();
  const repository = new TestRepository(scratch.path);
  const { store } = repository;
  const startMs = Math.ceil(Date.now() / 1_000) * 1_000 + 60_000;
  let elapsedMs = 0;
  const now = (): number => startMs + elapsedMs;
  const renew = async ({ writer = '1'.repeat(16), ...fields }: Fields, at: Date): Promise<void> => {
    const defaults = { host: 'production', endpoints: ['http://127.0.0.1:1'], ttlMs: 180_000 };
    await repository.addWriter({ ...defaults, seenAt: at.toISOString(), writer, ...fields });
    const { key } = (await readWriter(store, { cluster: 'test', writer }))!;
    await utimes(scratch.file(key), at, at);
  };
  const sleep = async (ms: number): Promise<void> => {
    elapsedMs += ms;
    if (scene.next !== undefined && elapsedMs === 40_000) await renew(scene.next, new Date(now()));
  };
  // The record of a former daemon stays in the repository.
  await renew({ writer: '0'.repeat(16), host: 'former' }, new Date(startMs - 3_600_000));
  await renew({ seenAt: SEEN_AT, ...scene.last }, new Date(startMs - (scene.age ?? 0) * 1_000));
  if (scene.standby !== undefined) {
    const standby = { version: 1, kind: 'standby', host: 'second', member: '1', ttlMs: 600_000 } as const;
    await renewStandby(store, 'test', { ...standby, ...scene.standby }, signal);
  }
  const compareAgain = async () => ({
    mismatch: 'mismatch' in scene ? scene.mismatch : ('diverged' as const),
    timeline: 1,
  });
  const leases = await readLeases(store, 'test', signal);
  const outcome = await refuseRunningOriginal(
    { given: { output: 'json' }, signal } as InitContext,
    { store, name: 'test', clusterId: 2n, timeline: 1, leases, compareAgain },
    { now, sleep },
  ).then(
    () => 'accepted',
    (error: unknown) => (String(error).includes('still runs') ? 'refused' : String(error)),
  );
  expect(`${outcome} after ${elapsedMs / 1_000} s`).toBe(expected);
});
