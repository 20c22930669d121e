import { utimes } from 'node:fs/promises';
import { LocalStore } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { startEtcd, type TempDir } from '@etcd-ops/test-kit';
import { CLUSTER, putDeltas, putFull } from '../restore/recorded-history.ts';

/** Markup for names and values, which a page must display as plain text. */
export const MARKUP = '<img src=x onerror="document.title=1">';
export const RIGHT_TO_LEFT = 'config/\u202Egnp.exe';
export const BINARY = Buffer.from([0x00, 0xff, 0x2f, 0x80]);

const MINUTE_MS = 60_000;
const KINDS = ['configmaps', 'secrets', 'services/specs', 'deployments'] as const;
const OBJECTS = 6;

export interface ShopRepository {
  bucket: string;
  cluster: string;
  /** The path of a plain etcd snapshot of the final state. */
  snapshot: string;
  /** When the full snapshot was taken. The deletion came 38 minutes and 41 seconds later, and the last change after 50 minutes. */
  fullMs: number;
  /** The last revision at which the namespace was whole. */
  before: number;
  newest: number;
  /** Returns the time at which a revision after the full snapshot was captured. */
  timeOf: (revision: number) => number;
}

/**
 * Creates a repository with a full snapshot and 50 minutes of deltas. After 38 minutes of ordinary changes, the namespace `shop` is
 * deleted.
 */
export async function shopRepository(scratch: TempDir): Promise<ShopRepository> {
  await using etcd = await startEtcd();
  using keys = new EtcdKeys({ endpoints: etcd.endpoints });
  const put = async (pairs: readonly (readonly [string | Buffer, string | Buffer])[]): Promise<void> => {
    const names = pairs.map(([key]) => Buffer.from(key));
    const known = new Map(
      (await keys.read(names)).map(({ key, modRevision }) => [key.toString('latin1'), modRevision]),
    );
    const puts = pairs.map(([, value], index) => {
      const key = names[index]!;
      return { key, value: Buffer.from(value), lease: 0n, expectedModRevision: known.get(key.toString('latin1')) ?? 0 };
    });
    expectDone(await keys.putAll(puts));
  };
  const revision = async (): Promise<number> => {
    const status = JSON.parse(await etcd.etcdctl('endpoint', 'status', '-w', 'json')) as {
      Status: { header: { revision: number } };
    }[];
    return status[0]!.Status.header.revision;
  };
  for (const namespace of ['default', 'pay', 'shop']) {
    await put([[`/registry/namespaces/${namespace}`, objectOf('Namespace', namespace, {})]]);
    for (const kind of KINDS) await put(objectsOf(kind, namespace));
  }
  await put([
    ['config/limits', '{"requests": 100, "note": "欢迎光临", "big": 12345678901234567890}'],
    ['config/motd', 'Welcome\nto the shop\n'],
    [MARKUP, MARKUP],
    [RIGHT_TO_LEFT, 'abc'],
    [BINARY, BINARY],
  ]);
  const fullMs = Math.floor(Date.now() / MINUTE_MS - 55) * MINUTE_MS;
  const [first, second] = [scratch.file('first.db'), scratch.file('second.db')];
  await etcd.etcdctl('snapshot', 'save', first);
  const after = await revision();
  for (let change = 0; change < 60; change++) {
    await put([[`config/counter-${change % 5}`, `value ${change}`]]);
  }
  await put([
    ['/registry/deployments/shop/web-1', deployment('shop', 'web-1', { replicas: 6, image: 'shop/web:2.14.1' })],
  ]);
  await put([['config/limits', '{"requests": 250, "note": "欢迎光临", "big": 12345678901234567890}']]);
  const before = await revision();
  // As Kubernetes does: the namespace is marked, emptied, and removed last.
  const marked = { name: 'shop', uid: 'Namespace-undefined-shop', deletionTimestamp: '2026-01-01T00:00:00Z' };
  await put([['/registry/namespaces/shop', objectOf('Namespace', 'shop', { metadata: marked })]]);
  for (const kind of KINDS) await etcd.etcdctl('del', '--prefix', `/registry/${kind}/shop/`);
  await etcd.etcdctl('del', '/registry/namespaces/shop');
  const gone = await revision();
  for (let change = 0; change < 20; change++) await put([[`config/counter-${change % 5}`, `later ${change}`]]);
  await put([['config/limits', '{"requests": 300, "note": "欢迎光临", "big": 12345678901234567890}']]);
  await etcd.etcdctl('snapshot', 'save', second);
  const newest = await revision();

  const bucket = scratch.file('bak');
  const store = new LocalStore(bucket);
  await utimes(first, fullMs / 1_000, fullMs / 1_000);
  await putFull(store, first, { etcdVersion: etcd.version });
  const timeOf = (wanted: number): number => {
    if (wanted <= before) return fullMs + Math.round(((wanted - after) / (before - after)) * 38 * MINUTE_MS);
    if (wanted <= gone) return fullMs + 38 * MINUTE_MS + 41_000 + (wanted - before) * 500;
    return fullMs + 39 * MINUTE_MS + Math.round(((wanted - gone) / (newest - gone)) * 11 * MINUTE_MS);
  };
  await putDeltas(store, second, { after, revisionsEach: 25, timeOf });
  return { bucket, cluster: CLUSTER, snapshot: second, fullMs, before, newest, timeOf };
}

function expectDone(outcome: string): void {
  if (outcome !== 'done') throw new Error(`the keys were not written: ${outcome}`);
}

function objectsOf(kind: (typeof KINDS)[number], namespace: string): [string, string][] {
  return Array.from({ length: OBJECTS }, (_, index) => {
    const name = `web-${index + 1}`;
    const key = `/registry/${kind}/${namespace}/${name}`;
    if (kind === 'deployments') return [key, deployment(namespace, name, { replicas: 4, image: 'shop/web:2.13.9' })];
    if (kind === 'configmaps') return [key, objectOf('ConfigMap', name, { data: { greeting: '欢迎光临' } }, namespace)];
    if (kind === 'secrets') return [key, objectOf('Secret', name, { data: { password: 'cMOkc3M=' } }, namespace)];
    return [key, objectOf('Service', name, { spec: { ports: [{ port: 80 }] } }, namespace)];
  });
}

function deployment(namespace: string, name: string, { replicas, image }: { replicas: number; image: string }): string {
  const containers = [{ name: 'app', image, env: [{ name: 'DB_POOL', value: String(replicas * 10) }] }];
  return objectOf('Deployment', name, { spec: { replicas, template: { spec: { containers } } } }, namespace);
}

function objectOf(kind: string, name: string, fields: object, namespace?: string): string {
  const metadata = { name, ...(namespace === undefined ? {} : { namespace }), uid: `${kind}-${namespace}-${name}` };
  return JSON.stringify({ apiVersion: kind === 'Deployment' ? 'apps/v1' : 'v1', kind, metadata, ...fields });
}
