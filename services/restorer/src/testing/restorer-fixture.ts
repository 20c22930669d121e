import { callApi, statusAnswerSchema } from '@etcd-ops/bus';
import { BoltFile, encodeManifest, fullKey, manifestKey, readStoreInfo, type FullManifest } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { eventually, findBinary, missingBinary, type TestEtcd } from '@etcd-ops/test-kit';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createRestorerService } from '../service.ts';
import { restorerSettings } from '../settings.ts';

export const CLUSTER = 'prod.eu';

/** The fixture of a service, with a folder into which restorers may write. */
export class RestorerFixture extends ServiceFixture {
  readonly root = this.dir.file('root');

  /** Starts no restorer, for tests whose restorers are processes of their own. */
  static async openWithoutRestorer(endpoints = ['127.0.0.1:1'], name = CLUSTER): Promise<RestorerFixture> {
    const fixture = new RestorerFixture(await ServiceFixture.startParts({ spec: { name, endpoints } }));
    mkdirSync(fixture.root);
    return fixture;
  }

  static async open(endpoints?: string[], name?: string, given: object = {}): Promise<RestorerFixture> {
    const fixture = await RestorerFixture.openWithoutRestorer(endpoints, name);
    const settings = restorerSettings.parse({ restoreRoots: [fixture.root], ...given });
    fixture.owned.use(await fixture.run(createRestorerService(await fixture.createContext('restorer'), settings)));
    await eventually(() => callApi(fixture.bus, 'status', {}, { answer: statusAnswerSchema }));
    return fixture;
  }
}

/** Uploads a full snapshot in the same form as the uploader does. */
export async function storeFull(fixture: RestorerFixture, etcd: TestEtcd): Promise<FullManifest> {
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  const member = await cluster.pickForSnapshot();
  const blobs: Buffer[] = [];
  for await (const blob of member.snapshot()) blobs.push(blob);
  const bytes = Buffer.concat(blobs);
  const { version, memberId, clusterId } = await member.status();
  const path = fixture.dir.file('taken.db');
  await writeFile(path, bytes);
  using file = BoltFile.open(path);
  const { revision, compactRevision, lastRevisionDigest, lastRevisionRows } = readStoreInfo(file);
  const createdAtMs = Date.now();
  const sha256 = createHash('sha256').update(bytes).digest('hex');
  const manifest: FullManifest = {
    version: 1,
    kind: 'full',
    cluster: CLUSTER,
    timeline: 1,
    revision,
    compactRevision,
    lastRevisionDigest,
    lastRevisionRows,
    clusterId: clusterId.toString(16),
    memberId: memberId.toString(16),
    etcdVersion: version,
    createdAt: new Date(createdAtMs).toISOString(),
    finishedAt: new Date(createdAtMs).toISOString(),
    codec: 'none',
    plainBytes: bytes.length,
    plainSha256: sha256,
    storedBytes: bytes.length,
    storedSha256: sha256,
    cause: 'request',
  };
  const key = fullKey({ cluster: CLUSTER, timeline: 1, revision, createdAtMs, codec: 'none' });
  await fixture.store.put(key, bytes);
  await fixture.store.put(manifestKey(key), encodeManifest(manifest));
  return manifest;
}

export const need = (ctx: { skip: (reason: string) => void }, ...programs: ('etcd' | 'nats-server')[]): void => {
  for (const program of programs) if (findBinary(program) === undefined) ctx.skip(missingBinary(program));
};
