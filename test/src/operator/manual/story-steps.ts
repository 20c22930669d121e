import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createAuthority, type Authority, type CertificateFiles } from '@etcd-ops/test-kit';
import { secret } from '../installed-chart.ts';
import type { ManualSite } from './manual-site.ts';
import { hostOf, membersOf, type Namespace } from './product-etcds.ts';
import type { NextBlock, Variables } from './recorded-page.ts';

/** Times of revisions are known to about a second. */
const QUIET_MS = 3_000;

/** Runs the block that plans a task, and the block that approves it and checks the result. Returns the output of that check. */
export async function runTask(
  site: ManualSite,
  next: NextBlock,
  namespace: Namespace,
  task: string,
  variables: Variables = {},
): Promise<string> {
  await next(variables);
  return await next(await site.planOf(namespace, task));
}

/** Returns a time that is clearly after the last write and before the next one. */
export async function quietTime(): Promise<string> {
  await sleep(QUIET_MS);
  const time = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
  await sleep(QUIET_MS);
  return time;
}

/** Creates a namespace, and a Secret with the certificates of the members of its etcd. */
export async function addCertificates(
  site: ManualSite,
  namespace: Namespace,
  secretName: string,
  further: readonly string[] = [],
): Promise<Authority> {
  const authority = createAuthority(site.directory, namespace);
  const names = [...membersOf(namespace).map((pod) => hostOf(namespace, pod)), ...further];
  const subjectAltName = [...names.map((name) => `DNS:${name}`), 'IP:127.0.0.1'].join();
  const { caFile, certFile, keyFile } = authority.issue('etcd', { subjectAltName });
  const files = {
    'ca.crt': caFile,
    'server.pem': certFile,
    'server-key.pem': keyFile,
    'peer.pem': certFile,
    'peer-key.pem': keyFile,
  };
  await site.run(`kubectl create namespace ${namespace}`);
  await site.apply(namespace, [secretOfFiles(secretName, files)]);
  return authority;
}

export function secretOfFiles(name: string, files: Readonly<Record<string, string>>): object {
  return secret(name, Object.fromEntries(Object.entries(files).map(([key, path]) => [key, readFileSync(path)])));
}

export function etcdctlVariables({ caFile, certFile, keyFile }: CertificateFiles): Variables {
  return { ETCDCTL_CACERT: caFile, ETCDCTL_CERT: certFile, ETCDCTL_KEY: keyFile };
}
