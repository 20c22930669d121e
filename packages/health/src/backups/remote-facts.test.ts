import { LocalStore, noticesKey, type WriterEntry } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readRemoteFacts } from './remote-facts.ts';

const BEGAN_MS = Date.UTC(2026, 10, 20);
const at = (seconds: number): string => new Date(BEGAN_MS + seconds * 1_000).toISOString();

// A workstation that cannot reach etcd advises `recover quorum` only for an `alertedOutage`.
test.for([
  ['is over if etcd has answered since', 99, { isOfRecovery: false }, undefined],
  ['lasts if etcd was last seen at its beginning', 2, { isOfRecovery: false }, { isOfRecovery: false }],
  ['lasts if etcd has fallen silent again', 50, { isOfRecovery: false }, { isOfRecovery: false }],
  ['lasts while a recovery is unfinished', 99, { isOfRecovery: true }, { isOfRecovery: true }],
  ['is over, whatever its advice says', 99, { isOfRecovery: false, command: ['--resume'] }, undefined],
  ['is over if 0.11 has recorded no recovery', 99, {}, undefined],
  ['lasts if 0.11 has recorded a recovery', 99, { command: ['recover', 'quorum', '--resume'] }, { isOfRecovery: true }],
] as const)('an outage that a stopped daemon has left open %s', async ([, seenSeconds, fields, expected]) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  const texts = { key: 'prod/etcd-unreachable', message: '', manual: '', command: ['recover', 'quorum'], ...fields };
  const alert = { id: 'etcd-unreachable', severity: 'critical', beganAt: at(0), extent: [], sentTo: [], ...texts };
  await store.put(noticesKey('prod', 1), Buffer.from(JSON.stringify({ version: 1, notices: [alert] })));
  const writer = { modifiedAtMs: Date.parse(at(100)), record: { state: 'ended', seenAt: at(seenSeconds) } };
  const { alertedOutage } = await readRemoteFacts(store, 'prod', [writer as WriterEntry]);
  expect(alertedOutage).toEqual(expected && { since: at(0), ...expected });
});
