import assert from 'node:assert/strict';
import { secret } from '../installed-chart.ts';
import type { ManualSite } from './manual-site.ts';
import { tlsEtcd } from './product-etcds.ts';
import { addCertificates, etcdctlVariables, quietTime, runTask, secretOfFiles } from './story-steps.ts';

const PASSWORD = 'the-password-of-root';
const EXAMPLE_TIME = '2026-12-01T10:00:00Z';

/** The resources of operator.md, for an etcd with TLS and a password that is named by its Service. */
export async function operatorPage(site: ManualSite): Promise<void> {
  const page = site.page('docs/operations/operator.md');
  const authority = await addCertificates(site, 'billing', 'etcd-members', ['etcd.billing.svc']);
  const client = authority.issue('client');
  await site.apply('billing', [
    secretOfFiles('etcd-client', { 'ca.crt': client.caFile, 'tls.crt': client.certFile, 'tls.key': client.keyFile }),
    secret('etcd-root', { password: PASSWORD }),
    tlsEtcd('billing', 'etcd-members', { 'argocd.argoproj.io/instance': 'billing' }),
  ]);
  const open = await site.etcdOf('billing', etcdctlVariables(client));
  await open(`etcdctl user add root:${PASSWORD}; etcdctl auth enable`);
  const etcd = await site.etcdOf('billing', { ...etcdctlVariables(client), ETCDCTL_USER: `root:${PASSWORD}` });
  await etcd('etcdctl put /rates/eur 1.08; etcdctl put /rates/gbp 1.27');

  await site.write('backup.yaml', page.manifest('Back up an etcd'));
  await page.section('Back up an etcd')();

  await etcd('etcdctl del --prefix /rates/');
  await site.write('rates.yaml', page.manifest('Run a task'));
  await runTask(site, page.section('Run a task'), 'billing', 'rates');

  await site.write('back.yaml', page.manifest('Restore a StatefulSet').replace(EXAMPLE_TIME, await quietTime()));
  await etcd('etcdctl put /rates/eur 108');
  await runTask(site, page.section('Restore a StatefulSet'), 'billing', 'back');

  await site.write('old.yaml', page.manifest('Remove old data'));
  await runTask(site, page.section('Remove old data'), 'billing', 'old');
  assert.match(await etcd('etcdctl get --prefix /rates/'), /1\.08\n.*\n1\.27/);
}
