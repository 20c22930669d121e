import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Random } from '@etcd-ops/core';
import { eventually, findBinary } from '@etcd-ops/test-kit';
import { Keys, Repository } from '../fixture/index.ts';
import {
  findApiServer,
  startKubernetes,
  type KubernetesObject,
  type TestKubernetes,
} from '../kubernetes/start-kubernetes.ts';
import { clusterSamples, namespaceSamples, pick, podSample, type Sample } from './sample-objects.ts';

const DISCOVERY = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
const MOMENTS = 3;
const PODS_PER_MOMENT = 12;
const NAMESPACED =
  'all,pdb,ep,endpointslices,ing,netpol,cm,secrets,sa,pvc,quota,limits,leases,rolebindings,ev,events.events.k8s.io,bakery';
const CLUSTER_WIDE = 'no,ns,sc,csidrivers,volumeattachments,pv,ingressclasses,pc,runtimeclasses,clusterroles,crd';

/** The commands to record. None of them selects an object that the API server writes by itself, and no controller runs. */
const COMMANDS = [
  `kubectl get ${NAMESPACED} -n shop`,
  `kubectl get ${NAMESPACED} -n shop-2 -o wide --show-labels --chunk-size 3`,
  `kubectl get ${NAMESPACED},ovens.v1beta1.example.io -n shop -o yaml --show-managed-fields`,
  `kubectl get ${CLUSTER_WIDE} -l judged -o wide`,
  `kubectl get ${CLUSTER_WIDE} -l judged -o json`,
  "kubectl get pods -A -o wide -l 'app in (web,db),!tier' --sort-by .status.phase",
  'kubectl get pods -A --field-selector status.phase!=Running,spec.nodeName=a',
  'kubectl get ovens -A --field-selector spec.colour=red',
  'kubectl get events -n shop --field-selector involvedObject.name=app-0,type=Warning',
  'kubectl get pods -n shop --field-selector spec.unknown=1',
  'kubectl get deploy app-0 app-2 -n shop',
  'kubectl describe pods,deploy,sts,svc,ing,hpa,jobs,pvc,cm,secrets,ovens -n shop',
  'kubectl describe node/a ns/shop',
  'kubectl rollout history deploy/app-0 -n shop',
  'helm list -A',
  'helm history till -n shop',
  'helm get all till -n shop',
];

export interface RecordedHistory {
  repository: Repository;
  encryptionConfig: string;
  /** The environment for the script, and for other calls of kubectl and Helm. */
  env: Record<string, string>;
  /** A shell script that prints each command and its output. */
  script: string;
  moments: { revision: number; output: string }[];
}

const run = promisify(execFile);

/** Writes a random history through a real API server and backs it up. Records what the clients print at several points in time. */
export async function recordHistory(directory: string, seed: number): Promise<RecordedHistory> {
  const random = new Random(seed);
  const { chart, encryptionConfig, script } = await writeFiles(directory);
  const folders = [findApiServer()!, findBinary('helm', '3')!].map((path) => dirname(path));
  const env = { PATH: [...folders, process.env['PATH']].join(':'), HOME: directory };
  const flags = ['--encryption-provider-config', encryptionConfig];
  await using kubernetes = await startKubernetes({ controllers: false, flags });
  const live = { env: { ...env, KUBECONFIG: kubernetes.kubeconfig }, maxBuffer: 2 ** 26 };
  const repository = new Repository(join(directory, 'backups'));
  await repository.backUp(kubernetes.etcd);

  for (const one of clusterSamples()) await create(kubernetes, one);
  // A custom resource appears in API discovery only some time after its objects are served.
  const isDiscovered = async (): Promise<boolean> => {
    const groups = JSON.stringify(await kubernetes.call('GET', '/apis', undefined, DISCOVERY));
    return groups.match(/"resource":"(?:ovens|mills)"/g)?.length === 3 && !groups.includes('"Stale"');
  };
  await eventually(isDiscovered, { timeoutMs: 240_000 });
  const moments: RecordedHistory['moments'] = [];
  let existing: Sample[] = [];
  for (let moment = 0; moment < MOMENTS; moment++) {
    const doomed = existing.filter(
      ({ collection }) => !collection.endsWith('/deployments') && random.integer(0, 2) === 0,
    );
    // Delete in reverse order, because deleting a Service also deletes its Endpoints.
    for (const { collection, object } of doomed.toReversed()) {
      await kubernetes.call('DELETE', `${collection}/${object.metadata.name}`);
    }
    const added = [
      ...['shop', 'shop-2'].flatMap((namespace) => namespaceSamples(random, namespace, `app-${moment}`)),
      ...Array.from({ length: PODS_PER_MOMENT }, (_, index) =>
        podSample(random, pick(random, ['shop', 'shop-2']), `pod-${moment}-${index}`),
      ),
    ];
    for (const one of added) await create(kubernetes, one);
    existing = [...existing.filter((one) => !doomed.includes(one)), ...added];
    await rollOut(kubernetes, moment + 1);
    const values = ['--set', `price=${random.integer(0, 98)}`];
    await run(
      'helm',
      ['upgrade', '--install', 'till', chart, '-n', 'shop', '--disable-openapi-validation', ...values],
      live,
    );
    const revision = await new Keys(kubernetes.etcd).revision();
    moments.push({ revision, output: (await run('sh', [script], live)).stdout });
  }
  await repository.backUp(kubernetes.etcd);
  return { repository, encryptionConfig, env, script, moments };
}

async function create({ call }: TestKubernetes, { collection, object, status }: Sample): Promise<void> {
  const post = (): Promise<KubernetesObject> => call('POST', collection, object);
  // Retry, because the API server starts serving a custom resource only shortly after its definition is created.
  const made = await (collection.includes('example.io') ? eventually(post, { timeoutMs: 240_000 }) : post());
  if (status === undefined) return;
  await call('PUT', `${collection}/${object.metadata.name}/status`, {
    ...made,
    status: { ...(made['status'] as object), ...status },
  });
}

/** Simulates what the Deployment controller does for a new revision. */
async function rollOut(kubernetes: TestKubernetes, revision: number): Promise<void> {
  const { metadata: owner, spec } = await kubernetes.call('GET', '/apis/apps/v1/namespaces/shop/deployments/app-0');
  const { selector, template } = spec as { selector: object; template: { metadata: { labels: object } } };
  const metadata = {
    name: `app-0-${revision}`,
    labels: template.metadata.labels,
    annotations: {
      'deployment.kubernetes.io/revision': String(revision),
      'kubernetes.io/change-cause': `release ${revision}`,
    },
    ownerReferences: [
      { apiVersion: 'apps/v1', kind: 'Deployment', name: owner.name, uid: owner.uid, controller: true },
    ],
  };
  const object = { metadata, spec: { replicas: revision, selector, template } };
  await create(kubernetes, { collection: '/apis/apps/v1/namespaces/shop/replicasets', object });
}

async function writeFiles(directory: string): Promise<Record<'chart' | 'encryptionConfig' | 'script', string>> {
  const [chart, encryptionConfig, script] = [
    join(directory, 'till'),
    join(directory, 'encryption.yaml'),
    join(directory, 'read.sh'),
  ];
  await mkdir(join(chart, 'templates'), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: till\nversion: 1.0.0\n');
  await writeFile(
    join(chart, 'templates', 'prices.yaml'),
    'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: prices\ndata:\n  bread: "{{ .Values.price }}"\n',
  );
  const keys = [{ name: 'key1', secret: Buffer.alloc(32, 7).toString('base64') }];
  const resources = [{ resources: ['secrets'], providers: [{ aescbc: { keys } }] }];
  await writeFile(
    encryptionConfig,
    JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }),
  );
  await writeFile(script, COMMANDS.map((command) => `echo "$ ${command}"; ${command} 2>&1; echo "exit $?"\n`).join(''));
  return { chart, encryptionConfig, script };
}
