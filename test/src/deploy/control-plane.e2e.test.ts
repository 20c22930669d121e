import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openStore } from '@etcd-ops/core';
import {
  createAuthority,
  eventually,
  findVersitygw,
  freePorts,
  missingBinary,
  missingServers,
  startVersitygw,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { askMember, runCliOk, startCli, untilRestorable, type RunningCli } from '../fixture/index.ts';
import {
  findApiServer,
  NO_API_SERVER,
  startKubernetes,
  type KubernetesObject,
} from '../kubernetes/start-kubernetes.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const FOLDER = join(ROOT, 'deploy', 'kubernetes');

const BUCKET = 'etcd-backups';
const WAIT = { timeoutMs: 180_000 };
const FILES = [
  ...['namespace', 'settings', 'apply', 'scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer'],
  ...['restorer', 'disruption-budgets', 'network-policies', 'etcd-with-ensure', 'control-plane'],
];

interface Workload extends KubernetesObject {
  spec: {
    template: { metadata: object; spec: { containers: { args: string[] }[]; volumes?: object[] } };
    volumeClaimTemplates?: { metadata: { name: string } }[];
  };
}

const COLLECTIONS: Record<string, string> = {
  Secret: 'api/v1/*/secrets',
  ConfigMap: 'api/v1/*/configmaps',
  ServiceAccount: 'api/v1/*/serviceaccounts',
  Service: 'api/v1/*/services',
  PersistentVolumeClaim: 'api/v1/*/persistentvolumeclaims',
  Pod: 'api/v1/*/pods',
  Deployment: 'apis/apps/v1/*/deployments',
  DaemonSet: 'apis/apps/v1/*/daemonsets',
  StatefulSet: 'apis/apps/v1/*/statefulsets',
  Job: 'apis/batch/v1/*/jobs',
  PodDisruptionBudget: 'apis/policy/v1/*/poddisruptionbudgets',
  NetworkPolicy: 'apis/networking.k8s.io/v1/*/networkpolicies',
};

function collectionOf(kind: string, namespace: string): string {
  return kind === 'Namespace' ? '/api/v1/namespaces' : `/${COLLECTIONS[kind]!.replace('*', `namespaces/${namespace}`)}`;
}

async function objectsOf(file: string): Promise<KubernetesObject[]> {
  const documents = parseAllDocuments(await readFile(join(FOLDER, `${file}.yaml`), 'utf8'), { merge: true });
  return documents.map((document) => document.toJS() as KubernetesObject);
}

test('an API server accepts every manifest, and that for control-plane nodes backs its etcd up', async (context) => {
  if (findApiServer() === undefined) context.skip(NO_API_SERVER);
  if (findVersitygw() === undefined) context.skip(missingBinary('versitygw', '1'));
  const reason = missingServers();
  if (reason !== undefined) context.skip(reason);
  await using scratch = tempDir();
  const tls = createAuthority(scratch.path, 'etcd').issue('client');
  await using kubernetes = await startKubernetes({ tls, controllers: false });
  const { call, etcd } = kubernetes;

  // Admission looks up namespaces, service accounts and priority classes in caches, which receive a new object after a short delay.
  const create = (object: KubernetesObject, namespace: string): Promise<KubernetesObject> =>
    eventually(() => call('POST', `${collectionOf(object.kind, namespace)}?fieldValidation=Strict`, object));
  // A controller would make it.
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } };
  await create(account, 'kube-system');
  for (const file of FILES) {
    for (const object of await objectsOf(file)) {
      const { namespace = 'etcd-ops' } = object.metadata;
      await create(object, namespace);
      if (object.kind === 'Namespace') await create(account, namespace);
      const { template, volumeClaimTemplates: claims = [] } = (object as Partial<Workload>).spec ?? {};
      if (template === undefined) continue;
      // Kubernetes applies the rules of a namespace to pods only, so the template becomes a pod.
      const metadata = { ...template.metadata, name: `${file}-pod` };
      const volumes = [
        ...(template.spec.volumes ?? []),
        ...claims.map((claim) => ({ name: claim.metadata.name, emptyDir: {} })),
      ];
      await create({ apiVersion: 'v1', kind: 'Pod', spec: { ...template.spec, volumes }, metadata }, namespace);
    }
  }

  const { revision } = await askMember(etcd.endpoint, (member) => member.linearizableRead(), { tls });

  await using gateway = await startVersitygw([BUCKET]);
  const keys = scratch.file('keys');
  await mkdir(keys);
  await writeFile(join(keys, 'accessKeyID'), gateway.accessKeyId);
  await writeFile(join(keys, 'secretAccessKey'), gateway.secretAccessKey);
  const daemonSet = (await objectsOf('control-plane')).find(({ kind }) => kind === 'DaemonSet') as Workload;
  const { args } = daemonSet.spec.template.spec.containers[0]!;
  const store = [`--store-endpoint=${gateway.endpoint}`, '--store-region=us-east-1', `--store-credentials-dir=${keys}`];
  const ports = await freePorts(2);
  await using running = new AsyncDisposableStack();
  const nodes = new Map<number, RunningCli>();
  for (const port of ports) {
    const here: Record<string, string> = {
      endpoints: etcd.endpoint,
      cacert: tls.caFile,
      cert: tls.certFile,
      key: tls.keyFile,
      'state-dir': scratch.file(`state-${port}`),
      http: `127.0.0.1:${port}`,
    };
    const own = args
      .filter((arg) => !/^--store-(region|credentials-dir)=/.test(arg))
      .map((arg) => {
        const name = /^--([^=]+)=/.exec(arg)?.[1] ?? '';
        return name in here ? `--${name}=${here[name]}` : arg;
      });
    nodes.set(port, running.use(startCli([...own, ...store])));
  }
  const isReady = async (port: number, detail: string): Promise<boolean> => {
    if (nodes.get(port)!.child.exitCode !== null) throw new Error(nodes.get(port)!.errors());
    const answer = await fetch(`http://127.0.0.1:${port}/readyz`);
    return answer.status === 200 && (await answer.text()).includes(detail);
  };
  let [writer, waiting] = ports as [number, number];
  await eventually(async () => {
    if (await isReady(waiting, '"watcher"')) [writer, waiting] = [waiting, writer];
    return (await isReady(writer, '"watcher"')) && (await isReady(waiting, 'backs up the cluster'));
  }, WAIT);
  const bucket = ['--storage-provider=S3', `--bucket=${BUCKET}`, '--cluster-name=kubernetes', ...store];
  const credentials = { directory: keys };
  const stored = await openStore({
    provider: 'S3',
    bucket: BUCKET,
    endpoint: gateway.endpoint,
    region: 'us-east-1',
    credentials,
  });
  await untilRestorable(stored, 'kubernetes', revision);
  const { stdout } = await runCliOk(['get', ...bucket, '--kind=Namespace', '--object-name=etcd-ops', '-o=yaml']);
  expect(stdout).toContain('pod-security.kubernetes.io/enforce: restricted');

  await nodes.get(writer)!.stop();
  await eventually(() => isReady(waiting, '"watcher"'), WAIT);
});
