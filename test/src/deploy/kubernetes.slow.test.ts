import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROLES } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';

const FOLDER = join(import.meta.dirname, '..', '..', '..', 'deploy', 'kubernetes');
/** Read by kustomize and by etcd-ops, not by Kubernetes. */
const OTHERS = ['kustomization.yaml', 'clusters.yaml'];
const OPERATOR = 'prometheus-operator';
/** Applied by themselves. */
const APART = ['etcd-with-ensure.yaml', 'control-plane.yaml', 'talos.yaml', 'gateway.yaml'];

interface Container {
  name: string;
  args?: string[];
  resources?: { limits?: { memory?: string } };
  securityContext?: unknown;
  readinessProbe?: unknown;
  livenessProbe?: unknown;
  startupProbe?: unknown;
  volumeMounts?: { name: string; mountPath: string }[];
}
interface PodSpec {
  automountServiceAccountToken?: boolean;
  enableServiceLinks?: boolean;
  securityContext?: unknown;
  containers: Container[];
  initContainers?: Container[];
  volumes?: { name: string; secret?: { secretName: string } }[];
}
interface Manifest {
  apiVersion: string;
  kind: string;
  metadata: { name: string; labels?: Record<string, string> };
  spec?: {
    template?: { metadata: { labels: Record<string, string> }; spec: PodSpec };
    selector?: unknown;
    podSelector?: Selector;
    egress?: object[];
    jobLabel?: string;
  };
}
interface Selector {
  matchLabels?: Record<string, string>;
  matchExpressions?: { key: string; operator: 'In'; values: string[] }[];
}
interface Found {
  file: string;
  manifest: Manifest;
}

const filesOf = (folder: string): string[] =>
  readdirSync(folder).filter((name) => name.endsWith('.yaml') && !OTHERS.includes(name));
const files = [...filesOf(FOLDER), ...filesOf(join(FOLDER, OPERATOR)).map((name) => join(OPERATOR, name))];
const manifests: Found[] = files.flatMap((file) =>
  parseAllDocuments(readFileSync(join(FOLDER, file), 'utf8')).map((document) => ({
    file,
    manifest: document.toJS() as Manifest,
  })),
);
const pods = manifests.flatMap(({ file, manifest }) => {
  const spec = manifest.spec?.template?.spec;
  return spec === undefined ? [] : [{ file, name: manifest.metadata.name, spec }];
});
const deployments = pods.filter(({ file }) => !APART.includes(file) && file !== 'apply.yaml');

interface Model {
  validate(): void;
}

test.for(manifests.map(({ file, manifest }) => [file, manifest.kind, manifest] as const))(
  '%s: the %s follows the schema of Kubernetes',
  async ([, , manifest], context) => {
    if (manifest.apiVersion.startsWith('monitoring.coreos.com/')) {
      return context.skip('the Prometheus operator has schemas of its own');
    }
    const path = `kubernetes-models/${manifest.apiVersion}/${manifest.kind}`;
    const module = (await import(path)) as Record<string, new (data: object) => Model>;
    const Kind = module[manifest.kind]!;
    new Kind(manifest).validate();
    // Proves that the schema is applied: a field of the wrong type is refused.
    expect(() => new Kind({ ...manifest, metadata: { name: 7 } }).validate()).toThrow(/name/);
  },
);

test.each([FOLDER, join(FOLDER, OPERATOR)])('the kustomization of %s names every file', (folder) => {
  const [document] = parseAllDocuments(readFileSync(join(folder, 'kustomization.yaml'), 'utf8'));
  const { resources } = document!.toJS() as { resources: string[] };
  expect(resources.toSorted()).toEqual(
    filesOf(folder)
      .filter((file) => !APART.includes(file))
      .toSorted(),
  );
});

test('nothing needs the Prometheus operator unless it is asked for', () => {
  const needing = manifests.filter(({ manifest }) => manifest.apiVersion.startsWith('monitoring.coreos.com/'));
  expect(needing.map(({ file }) => dirname(file))).toEqual([OPERATOR, OPERATOR]);
});

test('all six services exist, each with its own NATS user and no other', () => {
  expect(deployments.map(({ name }) => name).toSorted()).toEqual(
    ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'].toSorted(),
  );
  for (const { name, spec } of deployments) {
    const users = (spec.volumes ?? []).flatMap(({ secret }) => /^nats-(.*)$/.exec(secret?.secretName ?? '')?.[1] ?? []);
    expect(users).toEqual(name === 'restorer' ? ['restorer', 'restorer-ops'] : [name]);
    for (const user of users) expect(ROLES.map((role) => role.name)).toContain(user);
    expect(spec.containers[0]).toMatchObject({ args: ['service', name], readinessProbe: {}, livenessProbe: {} });
  }
});

test('only /livez can restart a container, because a restart fixes neither etcd nor the backups', () => {
  const containers = pods.flatMap(({ spec }) => spec.containers);
  const probes = containers.flatMap(({ startupProbe, livenessProbe }) =>
    [startupProbe ?? [], livenessProbe ?? []].flat(),
  );
  expect(probes).not.toEqual([]);
  for (const probe of probes) expect(probe).toMatchObject({ httpGet: { path: '/livez' } });
});

test.for(pods.map(({ file, spec }) => [file, spec] as const))(
  '%s: has the strictest pod security settings',
  ([file, spec]) => {
    expect(spec.automountServiceAccountToken).toBe(false);
    // Otherwise a Service named etcd-ops-http would set ETCD_OPS_HTTP_PORT, and one named etcd would set environment variables that etcd
    // reads.
    expect(spec.enableServiceLinks).toBe(false);
    // The keys of kubeadm are readable by root alone.
    const user = file === 'control-plane.yaml' ? { runAsUser: 0 } : { runAsNonRoot: true };
    expect(spec.securityContext).toMatchObject({ ...user, seccompProfile: { type: 'RuntimeDefault' } });
    for (const container of [...spec.containers, ...(spec.initContainers ?? [])]) {
      expect(container.securityContext, container.name).toEqual({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      });
      expect(container.resources?.limits?.memory, container.name).toBeTypeOf('string');
      const volumes = new Set([...(spec.volumes ?? []).map(({ name }) => name), 'data']);
      for (const { name } of container.volumeMounts ?? []) expect(volumes).toContain(name);
    }
  },
);

test('the ensure example finds the store with only the secret of the services: it has no clusters.yaml that contains the region', () => {
  const [document] = parseAllDocuments(readFileSync(join(FOLDER, 'clusters.yaml'), 'utf8'));
  const { store } = (document!.toJS() as { defaults: { store: { bucket: string; region: string } } }).defaults;
  const [ensure] = pods.find(({ file }) => file === 'etcd-with-ensure.yaml')!.spec.initContainers!;
  expect(ensure!.args).toEqual(
    expect.arrayContaining([
      `--bucket=${store.bucket}`,
      `--store-region=${store.region}`,
      '--store-credentials-dir=/store',
    ]),
  );
});

test('the example for Talos has the flags of the one for kubeadm, and each of its paths is mounted', () => {
  const [talos, kubeadm] = ['talos.yaml', 'control-plane.yaml'].map(
    (name) => pods.find(({ file }) => file === name)!.spec.containers[0]!,
  );
  const withoutPaths = ({ args = [] }: Container): string[] => args.map((word) => word.replace(/=\/.*/, ''));
  expect(withoutPaths(talos!)).toEqual(withoutPaths(kubeadm!));
  const isMounted = (word: string): boolean =>
    talos!.volumeMounts!.some(({ mountPath }) => `${word}/`.includes(`=${mountPath}/`));
  expect(talos!.args!.filter((word) => word.includes('=/') && !isMounted(word))).toEqual([]);
});

test('the ensure example raises the revision, so that watchers notice the restore', () => {
  const [ensure] = pods.find(({ file }) => file === 'etcd-with-ensure.yaml')!.spec.initContainers!;
  expect(ensure!.args).not.toContain('--no-bump');
});

test('Prometheus gives the targets the job label that the alert rules use', () => {
  const [{ manifest: monitor } = { manifest: undefined }] = ofKind('ServiceMonitor');
  const selector = monitor!.spec!.selector as Required<Selector>;
  const scraped = ofKind('Service').filter(({ manifest }) => matches(selector, manifest.metadata.labels ?? {}));
  const jobs = scraped.map(({ manifest }) => manifest.metadata.labels![monitor!.spec!.jobLabel!]);
  const compose = readFileSync(join(FOLDER, '..', 'prometheus', 'prometheus.yml'), 'utf8');
  expect(jobs).toEqual([/job_name: (.*)/.exec(compose)![1]]);
});

test('network policies and disruption budgets select the intended pods', () => {
  const policiesOf = (labels: Record<string, string>): string[] =>
    ofKind('NetworkPolicy').flatMap(({ manifest: { metadata, spec } }) =>
      matches(spec!.podSelector!, labels) ? [metadata.name] : [],
    );
  const labelled = manifests.flatMap(({ file, manifest }) => {
    const labels = manifest.spec?.template?.metadata.labels;
    return labels === undefined || APART.includes(file) ? [] : [[manifest.metadata.name, labels] as const];
  });
  expect(Object.fromEntries(labelled.map(([name, labels]) => [name, policiesOf(labels)]))).toEqual({
    apply: ['everybody'],
    scheduler: ['everybody'],
    watcher: ['everybody', 'to-etcd', 'to-store'],
    uploader: ['everybody', 'to-etcd', 'to-store'],
    maintainer: ['everybody', 'to-etcd', 'to-store'],
    'garbage-collector': ['everybody', 'to-store'],
    restorer: ['everybody', 'to-etcd', 'to-store'],
  });
  for (const { manifest } of ofKind('PodDisruptionBudget')) {
    const met = labelled.filter(([, labels]) => matches(manifest.spec!.selector as Selector, labels));
    expect(met.map(([name]) => name)).toEqual([manifest.metadata.name]);
  }
});

test('network policies allow the name servers of nodes and of OpenShift, and EKS Pod Identity', () => {
  const egressOf = (name: string) =>
    ofKind('NetworkPolicy').find(({ manifest }) => manifest.metadata.name === name)!.manifest.spec!.egress;
  const dns = (port: number) => ['UDP', 'TCP'].map((protocol) => ({ port, protocol }));
  expect(egressOf('everybody')).toContainEqual({ ports: dns(53) });
  expect(egressOf('everybody')).toContainEqual({
    to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'openshift-dns' } } }],
    ports: dns(5353),
  });
  expect(egressOf('to-store')).toContainEqual({
    to: expect.arrayContaining([{ ipBlock: { cidr: '169.254.170.23/32' } }]),
    ports: [{ port: 80, protocol: 'TCP' }],
  });
});

function ofKind(kind: string): Found[] {
  return manifests.filter(({ file, manifest }) => manifest.kind === kind && !APART.includes(file));
}

function matches({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Record<string, string>): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, values }) => values.includes(labels[key] ?? ''))
  );
}
