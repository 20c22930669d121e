import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { TestEtcd } from '@etcd-ops/test-kit';
import { startKubernetes, type TestKubernetes } from '../../kubernetes/start-kubernetes.ts';
import { ADVERTISED, type ManualSite } from './manual-site.ts';
import { hostOf, membersOf, tlsEtcd } from './product-etcds.ts';
import { addCertificates, etcdctlVariables, quietTime, runTask, secretOfFiles } from './story-steps.ts';

const NAMESPACE = 'kamaji-system';
const BACKUP = `${NAMESPACE}/etcdbackups/kamaji-etcd`;

/** A real API server is the tenant, with an etcd user for its prefix. It deletes a namespace, and makes a wrong change; then etcd is lost. */
export async function kamaji(site: ManualSite): Promise<void> {
  const next = site.page('deploy/examples/kamaji/README.md').whole();
  const authority = await addCertificates(site, NAMESPACE, 'kamaji-etcd-certs');
  const root = authority.issue('root');
  await site.apply(NAMESPACE, [
    secretOfFiles('kamaji-etcd-root-client-certs', { 'tls.crt': root.certFile, 'tls.key': root.keyFile }),
  ]);
  await site.installEtcd(NAMESPACE, [tlsEtcd(NAMESPACE, 'kamaji-etcd-certs')]);
  const etcd = await site.etcdOf(NAMESPACE, etcdctlVariables(root));
  await etcd(`for name in root tenant-a; do
    etcdctl user add --no-password $name; etcdctl role add $name; etcdctl user grant-role $name $name
  done; etcdctl role grant-permission tenant-a readwrite --prefix /tenant-a/; etcdctl auth enable`);

  const tls = authority.issue('tenant-a');
  const startTenant = async (controllers: boolean): Promise<TestKubernetes> => {
    const shared = { endpoint: `https://${hostOf(NAMESPACE, 'kamaji-etcd-0')}:2379` } as TestEtcd;
    const flags = [ADVERTISED, '--etcd-prefix=/tenant-a', '--etcd-compaction-interval=0'];
    const started = await startKubernetes({ etcd: shared, tls, controllers, flags });
    await site.write('tenant-a.conf', readFileSync(started.kubeconfig, 'utf8'));
    return started;
  };
  const asTenant = (script: string) => site.run(`set -e; ${script}`, { KUBECONFIG: 'tenant-a.conf' });

  await using first = await startTenant(true);
  await asTenant('kubectl create namespace shop; kubectl -n shop create configmap prices --from-literal=tea=4');
  await next();
  await asTenant('kubectl delete namespace shop');
  assert.match(await runTask(site, next, NAMESPACE, 'undelete-shop'), /prices/);

  const WHEN = await quietTime();
  await asTenant(`kubectl -n shop patch configmap prices -p '{"data":{"tea":"400"}}'`);
  await etcd('etcdctl put /tenant-ab/untouched yes');
  await first[Symbol.asyncDispose]();
  await runTask(site, next, NAMESPACE, 'rollback-tenant-a', { WHEN });
  const { header } = JSON.parse(await etcd('etcdctl get /tenant-ab/untouched -wjson')) as {
    header: { revision: number };
  };
  await site.untilStored(BACKUP, 1, header.revision);
  await using _ = await startTenant(false);
  assert.match(await next(), /"tea":"4"/);

  await site.kubelet.loseVolumes(NAMESPACE, membersOf(NAMESPACE), 'start');
  await site.untilStored(BACKUP, 2);
  assert.match(await runTask(site, next, NAMESPACE, 'restore'), /prices/);
  assert.match(await etcd('etcdctl get /tenant-ab/untouched; etcdctl auth status'), /yes\nAuthentication Status: true/);
}
