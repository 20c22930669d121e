import { writeFileSync } from 'node:fs';
import { LocalStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findCapture } from '../target/find-capture.ts';
import type { KnownCluster } from '../target/known-cluster.ts';
import type { Host } from '../target/list-known.ts';
import { flushCaptured, growingBackups } from './flush-captured.ts';
import type { CapturedBy } from './request-flush.ts';

test('a daemon that has stopped leaves nothing to flush, unlike one that has died', async () => {
  await using dir = tempDir();
  const flush = (capturedBy?: CapturedBy) => {
    const options = { clusterName: 'prod', ...(capturedBy && { capturedBy }) };
    return growingBackups(new LocalStore(dir.path), options).flush({ kind: 'latest' });
  };
  for (const capturedBy of [undefined, {}, { stateDir: dir.path }]) expect(await flush(capturedBy)).toBeUndefined();
  writeFileSync(dir.file('nats.json'), '{}');
  expect(await flush({ stateDir: dir.path })).toMatchObject({ unreachable: dir.path });
});

test('a fleet that cannot be asked is named', async () => {
  await using dir = tempDir();
  // The missing file ends the attempt before anything is dialled.
  const nats = { nats: ['nats://nats.invalid:4222'], natsCreds: dir.file('missing.creds') };
  expect(await flushCaptured({ capturedBy: { nats }, clusterName: 'prod' }, {})).toMatchObject({
    unreachable: 'NATS',
    reason: expect.stringContaining('missing.creds'),
  });
});

const [GIVEN, KNOWN] = [{ nats: ['given'] }, { nats: ['known'] }];
const DAEMON = { stateDir: '/state' };

test.for<[string, object, object, Record<string, string>, CapturedBy | undefined]>([
  ['the daemon of the cluster', {}, DAEMON, {}, DAEMON],
  ['the NATS of its daemon', {}, { ...DAEMON, nats: KNOWN }, { nats: '--nats' }, { nats: KNOWN }],
  ['its fleet', {}, { fleet: KNOWN }, {}, { nats: KNOWN }],
  ['a typed NATS beside a bucket', {}, DAEMON, { nats: '--nats', bucket: '--bucket' }, { nats: GIVEN }],
  ['the NATS of a variable', {}, DAEMON, { nats: 'ETCD_OPS_NATS' }, { nats: GIVEN }],
  ['no NATS of a variable beside a bucket', {}, DAEMON, { nats: 'ETCD_OPS_NATS', bucket: '--bucket' }, DAEMON],
  ['nobody for a destination', { destination: 'far' }, DAEMON, {}, undefined],
  ['nobody for an earlier version of the store', { storeAsOf: 1 }, DAEMON, {}, undefined],
])('a flush asks %s', async ([, options, cluster, origins, expected]) => {
  const used = new Map(Object.entries(origins).map(([name, origin]) => [name, { origin } as never]));
  const target = { options: { ...options }, cluster: cluster as KnownCluster };
  expect(await findCapture(target, { options: GIVEN, used }, {} as Host)).toEqual(expected);
});
