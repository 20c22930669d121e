import assert from 'node:assert/strict';
import type { ManualSite } from './manual-site.ts';
import { bitnamiEtcd, membersOf } from './product-etcds.ts';
import { quietTime, runTask } from './story-steps.ts';

/** Keys are deleted; then two members lose their volumes and stay down. */
export async function plainStatefulSet(site: ManualSite): Promise<void> {
  const next = site.page('deploy/examples/statefulset/README.md').whole();
  await next();
  const etcd = await site.etcdOf('shop');
  await etcd('etcdctl put /orders/1001 paid; etcdctl put /orders/1002 shipped; etcdctl del --prefix /orders/');
  assert.match(await runTask(site, next, 'shop', 'undelete-orders'), /1001\npaid\n.*1002\nshipped/);

  await etcd('etcdctl put /orders/1003 new');
  await site.untilStored('shop/etcdbackups/etcd', 1, 6);
  await site.kubelet.loseVolumes('shop', ['etcd-1', 'etcd-2'], 'stay down');
  assert.match(await runTask(site, next, 'shop', 'restore'), /1003\nnew/);
}

/** Routes are deleted; a wrong change is made; then all members lose their volumes, and start again empty. */
export async function apisix(site: ManualSite): Promise<void> {
  const next = site.page('deploy/examples/apisix/README.md').whole();
  await site.run('kubectl create namespace apisix');
  const compaction = { ETCD_AUTO_COMPACTION_MODE: 'periodic', ETCD_AUTO_COMPACTION_RETENTION: '1h' };
  await site.installEtcd('apisix', [bitnamiEtcd('apisix', { image: 'bitnamilegacy/etcd:latest' }, compaction)]);
  const etcd = await site.etcdOf('apisix');
  const route = (id: string): string => `etcdctl put /apisix/routes/${id} '{"uri":"/${id}/*","upstream_id":"shop"}'`;
  const upstream = (host: string): string => `etcdctl put /apisix/upstreams/shop '{"nodes":{"${host}:80":1}}'`;
  // APISIX marks each of its folders with such a key.
  await etcd('for folder in routes upstreams consumers ssls; do etcdctl put /apisix/$folder/ init_dir; done');
  await etcd([upstream('shop.shop'), route('cart'), route('search')].join(';'));
  await next();

  await etcd('etcdctl del /apisix/routes/cart; etcdctl del /apisix/routes/search');
  assert.match(await runTask(site, next, 'apisix', 'undelete-routes'), /routes\/cart\n+.*routes\/search/);

  const WHEN = await quietTime();
  await etcd([upstream('shop.staging'), route('debug')].join(';'));
  assert.match(await runTask(site, next, 'apisix', 'rollback', { WHEN }), /shop\.shop/);

  await site.untilStored('apisix/etcdbackups/etcd', 1, 14);
  await site.kubelet.loseVolumes('apisix', membersOf('apisix'), 'start');
  await site.untilStored('apisix/etcdbackups/etcd', 2);
  assert.match(await runTask(site, next, 'apisix', 'restore'), /routes\/cart\n+.*routes\/search/);
}

/** All members lose their volumes, and start again empty. */
export async function milvus(site: ManualSite): Promise<void> {
  const next = site.page('deploy/examples/milvus/README.md').whole();
  await site.run('kubectl create namespace milvus');
  const lifecycle = { preStop: { exec: { command: ['/opt/bitnami/scripts/etcd/prestop.sh'] } } };
  const settings = {
    ETCD_AUTO_COMPACTION_MODE: 'revision',
    ETCD_AUTO_COMPACTION_RETENTION: '1000',
    ETCD_QUOTA_BACKEND_BYTES: '4294967296',
  };
  await site.installEtcd('milvus', [bitnamiEtcd('milvus', { image: 'milvusdb/etcd:3.5.25-r1', lifecycle }, settings)]);
  const etcd = await site.etcdOf('milvus');
  await etcd('etcdctl put by-dev/meta/root-coord/database/collection-info/1/4510 books');
  await next();
  await etcd('for id in 4511 4512 4513; do etcdctl put by-dev/meta/datacoord-meta/s/4510/1/$id flushed; done');
  await site.untilStored('milvus/etcdbackups/etcd', 1, 5);
  await site.kubelet.loseVolumes('milvus', membersOf('milvus'), 'start');
  await site.untilStored('milvus/etcdbackups/etcd', 2);
  assert.match(await runTask(site, next, 'milvus', 'restore'), /4513/);
}
