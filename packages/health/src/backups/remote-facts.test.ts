import { LocalStore, noticesKey, type WriterEntry } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readRemoteFacts } from './remote-facts.ts';

const BEGAN_MS = Date.UTC(2026, 10, 20);
const at = (seconds: number): string => new Date(BEGAN_MS + seconds * 1_000).toISOString();

// A workstation that cannot reach etcd advises `recover quorum` only for an `alertedOutage`.
test.for([
  ['is over if etcd has answered since', 99, [], false],
  ['lasts if etcd was last seen at its beginning', 2, [], true],
  ['lasts if etcd has fallen silent again', 50, [], true],
  ['lasts while a recovery is unfinished', 99, ['--resume'], true],
] as const)('an outage that a stopped daemon has left open %s', async ([, seenSeconds, flags, isOutage]) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  const texts = { key: 'prod/etcd-unreachable', message: '', manual: '', command: ['recover', 'quorum', ...flags] };
  const alert = { id: 'etcd-unreachable', severity: 'critical', beganAt: at(0), extent: [], sentTo: [], ...texts };
  await store.put(noticesKey('prod', 1), Buffer.from(JSON.stringify({ version: 1, notices: [alert] })));
  const writer = { modifiedAtMs: Date.parse(at(100)), record: { state: 'ended', seenAt: at(seenSeconds) } };
  const { alertedOutage } = await readRemoteFacts(store, 'prod', [writer as WriterEntry]);
  expect(alertedOutage?.since).toBe(isOutage ? at(0) : undefined);
});
