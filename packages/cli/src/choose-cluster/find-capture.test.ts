import { readFileSync, writeFileSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { registerDaemon } from '@etcd-ops/daemon';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CapturedBy } from '../store/request-flush.ts';
import { findCapture } from './find-capture.ts';
import type { KnownCluster } from './known-cluster.ts';
import type { Host } from './list-known.ts';

let dir: TempDir;
beforeEach(() => void (dir = tempDir()));
afterEach(() => dir.remove());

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
  const sourceOf = (origin: string) => ({ source: origin.startsWith('-') ? 'flag' : 'variable' }) as never;
  const settings = new Map(Object.entries(origins).map(([name, origin]) => [name, sourceOf(origin)]));
  const target = { options: { ...options }, cluster: cluster as KnownCluster };
  expect(await findCapture(target, { options: GIVEN, settings }, {} as Host)).toEqual(expected);
});

/** Records this process as a daemon that backs up the cluster prod into the folder `backups`, and returns its state directory. */
function register(nats?: { url: string }): string {
  const stateDir = dir.file('state');
  const store = { provider: 'Local', bucket: dir.file('backups') };
  const clusters = [clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: ['etcd.invalid:2379'], store })];
  registerDaemon({ stateDir, nats, clusters }, { XDG_STATE_HOME: dir.path });
  return stateDir;
}

function findByBucket(bucket: string, clusterName: string): Promise<CapturedBy | undefined> {
  const options = { storageProvider: 'Local' as const, bucket: dir.file(bucket), clusterName };
  const service = { settings: dir.file('etc'), state: dir.file('service') };
  const host = { environment: { XDG_STATE_HOME: dir.path }, service, tell: () => {} };
  return findCapture({ options, cluster: undefined }, { options, settings: new Map() }, host);
}

test('a bucket leads to the running daemon that writes this cluster into it, and to no other', async () => {
  expect(await findByBucket('backups', 'prod')).toBeUndefined();
  const stateDir = register();
  expect(await findByBucket('backups', 'prod')).toEqual({ stateDir });
  expect(await findByBucket('backups', 'staging')).toBeUndefined();
  expect(await findByBucket('elsewhere', 'prod')).toBeUndefined();
});

test('a daemon without a private NATS is asked at the one that it uses', async () => {
  const url = 'nats://nats.invalid:4222';
  register({ url });
  expect(await findByBucket('backups', 'prod')).toEqual({ nats: { nats: [url] } });
});

test('a daemon that has ended counts only if it left its private NATS behind', async () => {
  const stateDir = register();
  for (const path of [dir.file('state', 'daemon.json'), dir.file('etcd-ops', 'daemons', `${process.pid}.json`)]) {
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), started: 'at another time' }));
  }
  expect(await findByBucket('backups', 'prod')).toBeUndefined();
  writeFileSync(dir.file('state', 'nats.json'), '{}');
  expect(await findByBucket('backups', 'prod')).toEqual({ stateDir });
});
