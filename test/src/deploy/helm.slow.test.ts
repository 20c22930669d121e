import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findBinary, skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { Pod } from './run-pods.ts';

const DEPLOY = join(import.meta.dirname, '..', '..', '..', 'deploy');
const CHART = join(DEPLOY, 'helm', 'etcd-ops');
const FLEET = 'apply scheduler watcher uploader garbage-collector maintainer restorer'.split(' ');
/** Like the Job `apply`, the keeper needs no store. */
const isService = ({ kind, metadata }: { kind: string; metadata: { name: string } }): boolean =>
  kind === 'Deployment' && metadata.name !== 'keeper';

interface Rendered {
  kind: string;
  metadata: { name: string; namespace?: string };
  data?: Record<string, string>;
  stringData?: Record<string, string>;
  spec: { replicas?: number; template: { spec: PodSpec }; egress?: object[] };
}
interface PodSpec {
  containers: { name: string; image: string; imagePullPolicy?: string; args: string[]; volumeMounts?: object[] }[];
  volumes: { name: string; secret?: { secretName: string }; configMap?: { name: string } }[];
}

const objectsIn = (text: string): Rendered[] =>
  parseAllDocuments(text, { merge: true, version: '1.1' }).flatMap(
    (document) => (document.toJS() as Rendered | null) ?? [],
  );
const manifest = (name: string): Rendered[] =>
  objectsIn(readFileSync(join(DEPLOY, 'kubernetes', `${name}.yaml`), 'utf8'));

const helm = findBinary('helm', '3');
const NO_HELM = skipFor(
  helm === undefined ? 'no helm 3: bin/test --slow fetches it where micromamba is installed' : undefined,
);
const scratch = tempDir();
afterAll(() => scratch.remove());

/** Runs Helm. Unless the values say otherwise, they allow unencrypted backups. */
const run = (command: string[], values: object) => {
  const file = scratch.file('values.yaml');
  writeFileSync(file, JSON.stringify({ allowUnencrypted: true, ...values }));
  const { status, stdout, stderr } = spawnSync(
    helm!,
    [...command, CHART, '--kube-version', '1.36.3', '--namespace', 'mine', '--values', file],
    {
      encoding: 'utf8',
      env: { ...process.env, HOME: scratch.path },
    },
  );
  return { status, stdout, stderr };
};
const render = (values: object): Rendered[] => {
  const { status, stdout, stderr } = run(['template', 'backup'], values);
  expect(status, stderr).toBe(0);
  return objectsIn(stdout);
};

test('the chart renders the manifests of deploy/kubernetes, and refuses wrong values', NO_HELM, () => {
  const keys = { accessKeyID: 'AKID', secretAccessKey: '0123' };
  const linted = run(['lint', '--strict'], { controlPlane: { store: keys } });
  expect(linted.status, linted.stdout + linted.stderr).toBe(0);

  const flags = { 'encryption-recipients': 'age1a' };
  const [secret, daemonSet, ...others] = render({ allowUnencrypted: false, controlPlane: { store: keys, flags } });
  expect(others).toEqual([]);
  expect(secret).toMatchObject({ kind: 'Secret', metadata: { namespace: 'mine' }, stringData: keys });
  const [, original] = manifest('control-plane');
  original!.spec.template.spec.containers[0]!.args.push('--encryption-recipients=age1a');
  expect(podOf(daemonSet!)).toEqual(podOf(original!));

  const [bounded] = render({
    controlPlane: { store: { existingSecret: 'mine' }, flags: { 'min-chunk-size': 5_242_880 } },
  });
  expect(podOf(bounded!).containers[0]!.args).toContain('--min-chunk-size=5242880');
  expect(podOf(bounded!).volumes).toContainEqual({ name: 'store', secret: { secretName: 'mine' } });

  const argsWith = (more: object) =>
    podOf(render({ controlPlane: { store: keys, flags: more } })[1]!).containers[0]!.args;
  expect(argsWith({ 'no-encrypt': true })).toContain('--no-encrypt');
  expect(argsWith({ 'keep-daily': 30 })).toContain('--delta-retention=with-base');
  expect(argsWith({ 'keep-daily': 30, 'point-in-time-window': '3d' }).join()).not.toMatch(/with-base|10d/);

  const byPreset = render({ preset: 'recommended', controlPlane: { store: keys, flags: { 'max-backups': 30 } } });
  const presetArgs = podOf(byPreset[1]!).containers[0]!.args;
  expect(presetArgs).toEqual(expect.arrayContaining(['--preset=recommended', '--max-backups=30']));
  expect(presetArgs.join()).not.toMatch(/--schedule|window|with-base/);
  const fleetByPreset = render({ preset: 'recommended', store: { bucket: 'backups', existingSecret: 'mine' } });
  const [presetFile] = fleetByPreset.flatMap(({ data }) => data?.['clusters.yaml'] ?? []);
  expect(presetFile).toContain('preset: recommended');
  expect(presetFile).not.toContain('retention');

  const probesWith = (http: string): unknown[] => {
    const [container] = podOf(render({ controlPlane: { store: keys, flags: { http } } })[1]!).containers;
    return Object.entries(container!).flatMap(([name, probe]) => (name.endsWith('Probe') ? [probe] : []));
  };
  const probes = (host: string, port: number): object[] =>
    Array.from({ length: 3 }, () => ({ httpGet: { host, port } }));
  expect(probesWith('0.0.0.0:9400')).toMatchObject(probes('127.0.0.1', 9400));
  expect(probesWith('[::1]:9401')).toMatchObject(probes('::1', 9401));
  const anyPort = run(['template'], { controlPlane: { store: keys, flags: { http: '127.0.0.1:0' } } });
  expect(anyPort.stderr).toContain('a fixed port');

  const files = { paths: ['/etc/kubernetes'], recipients: ['age1a', 'age1b'] };
  const withFiles = podOf(render({ controlPlane: { store: keys, files } })[1]!);
  expect(withFiles.containers[0]!.args).toEqual(
    expect.arrayContaining(['--with-files=/etc/kubernetes', '--files-recipients=age1a,age1b']),
  );
  expect(withFiles.containers[0]).toMatchObject({
    volumeMounts: expect.arrayContaining([{ name: 'files-0', mountPath: '/etc/kubernetes', readOnly: true }]),
  });
  expect(withFiles.volumes.map(({ name }) => name)).toContain('files-0');

  const clusters = [{ name: 'prod', endpoints: ['https://10.0.0.1:2379'], store: { bucket: 's3://backups/etcd' } }];
  const fleet = render({
    controlPlane: { enabled: false },
    fleet: { enabled: true, config: { clusters }, replicas: { watcher: 5 } },
    prometheusOperator: { enabled: true },
  });
  const configMap = fleet.find(({ data }) => data?.['clusters.yaml'] !== undefined)!;
  const defaults = {
    snapshots: { codec: 'zstd' },
    retention: { pointInTimeWindowMs: '7d', deltaRetention: 'with-base' },
  };
  expect(objectsIn(configMap.data!['clusters.yaml']!)).toEqual([{ defaults, clusters }]);
  for (const name of FLEET) {
    const found = fleet.find(({ kind, metadata }) => /Deployment|Job/.test(kind) && metadata.name.startsWith(name))!;
    const expected = manifest(name).find(({ kind }) => kind === found.kind)!;
    const rendered = podOf(found);
    const mounted = rendered.volumes.find(({ configMap: map }) => map !== undefined);
    if (mounted !== undefined) {
      expect(mounted.configMap!.name).toBe(configMap.metadata.name);
      mounted.configMap!.name = 'clusters';
    }
    expect(rendered).toEqual(podOf(expected));
    expect(found.spec.replicas).toBe(name === 'watcher' ? 5 : expected.spec.replicas);
  }
  const [rules] = manifest('prometheus-operator/prometheus-rule');
  expect(fleet.find(({ kind }) => kind === 'PrometheusRule')!.spec).toEqual(rules!.spec);

  const consoleOf = (values: object): Map<string, Rendered> => {
    const settings = { enabled: true, config: { clusters }, console: { enabled: true, ...values } };
    const objects = render({ controlPlane: { enabled: false }, fleet: settings });
    expect(podOf(objects.find(({ kind }) => kind === 'Job')!).containers[0]!.args).toContain('--console');
    return new Map(objects.map((object) => [`${object.kind} ${object.metadata.name}`, object]));
  };
  const served = consoleOf({});
  const ofFile = manifest('gateway');
  for (const { kind, metadata, data, spec } of ofFile) {
    const found = served.get(`${kind} ${metadata.name}`)!;
    if (kind === 'Deployment') expect(podOf(found)).toEqual(podOf({ kind, metadata, spec }));
    else if (data === undefined) expect(found.spec).toEqual(spec);
    else expect(objectsIn(found.data!['console.yaml']!)).toEqual(objectsIn(data['console.yaml']!));
  }
  const oidc = { issuer: 'https://login.example:8443/realms/main', clientId: 'etcd-ops', grants: [] };
  const behindIngress = consoleOf({
    tlsSecret: '',
    oidcSecret: 'client',
    access: { proxies: ['10.0.0.0/8'], oidc },
    ingress: { enabled: true, className: 'nginx', tlsSecret: 'edge' },
  });
  const [settings] = objectsIn(behindIngress.get('ConfigMap console')!.data!['console.yaml']!);
  expect(settings).toMatchObject({ proxies: ['10.0.0.0/8'], oidc: { clientSecretFile: '/oidc/client-secret' } });
  expect(settings).not.toHaveProperty('tls');
  const { volumes, containers } = podOf(behindIngress.get('Deployment gateway')!);
  const named = volumes.flatMap((volume) => volume.secret?.secretName ?? []);
  expect(named).toEqual(['nats-gateway', 'console-session', 'client']);
  expect(containers[0]!.volumeMounts).toHaveLength(volumes.length);
  expect(behindIngress.get('NetworkPolicy to-console')!.spec.egress).toEqual([
    { ports: [{ port: 8443, protocol: 'TCP' }] },
  ]);
  expect(behindIngress.get('Ingress console')!.spec).toMatchObject({
    ingressClassName: 'nginx',
    tls: [{ hosts: ['console.example.com'], secretName: 'edge' }],
  });
  const writing = consoleOf({ writers: { prod: 'etcd-prod' } });
  const [writer, restorer] = ['gateway', 'restorer'].map((name) => podOf(writing.get(`Deployment ${name}`)!));
  expect(writer!.volumes).toContainEqual({
    name: 'nats-gateway-writer',
    secret: { secretName: 'nats-gateway-writer', defaultMode: 288 },
  });
  expect(restorer!.containers[0]).toMatchObject({
    env: expect.arrayContaining([{ name: 'ETCD_OPS_UNDELETE_AUTH_DIR', value: '/writers' }]),
  });
  const credential = {
    name: 'etcd-prod',
    items: expect.arrayContaining([{ key: 'endpoints', path: 'prod/endpoints' }]),
  };
  expect(restorer!.volumes.at(-1)).toMatchObject({ name: 'writers', projected: { sources: [{ secret: credential }] } });
  expect(JSON.stringify(writing.get('NetworkPolicy to-etcd')!.spec)).toContain('"restorer"');
  const open = { fleet: { enabled: true, config: { clusters }, console: { enabled: true, tlsSecret: '' } } };
  expect(run(['template'], { controlPlane: { store: keys }, ...open }).stderr).toContain(
    'the console requires TLS; set tlsSecret',
  );

  expect(run(['template'], {}).stderr).toContain('set existingSecret, or accessKeyID and secretAccessKey');
  const wrong = run(['template'], { controlPlane: { store: keys }, fleet: { replicas: { wacher: 2 } } });
  expect(wrong.stderr).toContain('wacher');
});

test('the restorer gets the kubeconfigs of its targets and a way to them, also without a console', NO_HELM, () => {
  const kubeTargets = { prod: { staging: { secret: 'staging-admin', key: 'value' }, lab: { secret: 'lab' } } };
  const config = { clusters: [{ name: 'prod', endpoints: ['10.0.0.1:2379'] }] };
  const store = { bucket: 'backups', existingSecret: 'mine' };
  const objects = render({ store, operator: { enabled: false }, fleet: { config, kubeTargets } });
  const pod = objects
    .filter(({ kind }) => kind === 'Deployment')
    .find(({ metadata }) => ['restorer', 'services'].includes(metadata.name))!;
  const sources = [
    { secret: { name: 'lab', items: [{ key: 'kubeconfig', path: 'prod/lab.kubeconfig' }] } },
    { secret: { name: 'staging-admin', items: [{ key: 'value', path: 'prod/staging.kubeconfig' }] } },
  ];
  expect(podOf(pod).volumes.find(({ name }) => name === 'writers')).toMatchObject({ projected: { sources } });
  expect(JSON.stringify(podOf(pod).containers)).toContain('ETCD_OPS_UNDELETE_AUTH_DIR');
  const policy = objects.find(({ metadata }) => metadata.name === 'to-api-server')!;
  expect(policy.spec).toMatchObject({ podSelector: { matchExpressions: [{ values: [pod.metadata.name] }] } });
  const nameless = { store, fleet: { config, kubeTargets: { prod: { staging: { key: 'value' } } } } };
  expect(run(['template'], nameless).stderr).toContain('secret');
});

test('the values of 0.2 keep their NATS, and a bucket brings one', NO_HELM, () => {
  const clusters = [{ name: 'prod', endpoints: ['10.0.0.1:2379'] }];
  const store = { bucket: 'backups', existingSecret: 'mine' };
  const meaningOf = (values: object) => {
    const objects = render(values);
    const has = (kind: string): boolean => objects.some((object) => object.kind === kind);
    const url = objects.find(({ metadata }) => metadata.name === 'settings')?.data?.['ETCD_OPS_NATS_URL'];
    return { url, bundled: has('StatefulSet'), controlPlane: has('DaemonSet') };
  };
  const controlPlane = { store: { existingSecret: 'other' } };
  const bundled = { url: 'nats://nats.mine.svc:4222', bundled: true, controlPlane: false };
  expect(meaningOf({ controlPlane, fleet: { enabled: true, config: { clusters } } })).toEqual({
    url: 'nats://nats.nats.svc:4222',
    bundled: false,
    controlPlane: true,
  });
  expect(meaningOf({ store })).toEqual(bundled);
  expect(meaningOf({ operator: { enabled: true } })).toEqual(bundled);
  expect(meaningOf({ store, controlPlane })).toEqual({ ...bundled, controlPlane: true });
  const own = { url: 'tls://own:4222', bundled: false, controlPlane: false };
  expect(meaningOf({ store, fleet: { nats: { url: own.url } } })).toEqual(own);

  const refusal = (values: object): string => run(['template'], values).stderr;
  expect(refusal({ store: { bucket: 'backups' } })).toContain('set exactly one of');
  expect(refusal({ store: { bucket: 'backups', accessKeyID: 'half' } })).toContain('set exactly one of');
  expect(refusal({ store: { ...store, partBytes: 5_242_880 } })).toContain(
    'store.partBytes: an EtcdStore has no such field',
  );
  expect(refusal({ store: { existingSecret: 'mine' } })).toContain('set store.bucket to the name of the bucket');
});

test('the small profile has one pod, in which each service keeps its own user, port and folders', NO_HELM, () => {
  const store = { bucket: 'backups', endpoint: 'http://minio.minio.svc:9000', podIdentity: true };
  const objects = render({ store, fleet: { profile: 'small' }, prometheusOperator: { enabled: true } });
  const named = (name: string): Rendered => objects.find(({ metadata }) => metadata.name === name)!;
  expect(objects.filter(({ kind }) => kind === 'Deployment').map(({ metadata }) => metadata.name)).not.toContain(
    'watcher',
  );
  expect(objects.find(({ kind }) => kind === 'StatefulSet')!.spec.replicas).toBe(1);
  const { containers, volumes } = podOf(named('services'));
  const mounts = containers.flatMap(({ volumeMounts }) => volumeMounts as { name: string }[]).map(({ name }) => name);
  expect(new Set(mounts)).toEqual(new Set(volumes.map(({ name }) => name)));
  const shared = mounts.filter((name, index) => mounts.indexOf(name) !== index);
  expect(new Set(shared)).toEqual(new Set(['etcd', 'nats-ca', 'token']));
  expect(mounts).not.toContain('store');
  const scraped = JSON.stringify([named('metrics').spec, objects.find(({ kind }) => kind === 'ServiceMonitor')!.spec]);
  expect(scraped.match(/"port":"http-5"|"targetPort":"http-5"/g)).toHaveLength(2);
  expect(JSON.stringify(named('to-store').spec)).toMatch(/"port":9000.*"services"/);
  expect(JSON.stringify(named('everybody').spec)).toContain('etcd-ops-nats');
});

test('Prometheus can select the monitor and the rules, and reach the fleet and the control plane', NO_HELM, () => {
  const store = { bucket: 'backups', existingSecret: 'mine' };
  const prometheusOperator = { enabled: true, labels: { release: 'stack' }, namespace: 'observability' };
  const objects = render({ store, prometheusOperator });
  expect(objects.filter(({ kind }) => /ServiceMonitor|PrometheusRule/.test(kind))).toMatchObject([
    { metadata: { labels: { release: 'stack' } } },
    { metadata: { labels: { release: 'stack' } }, spec: { endpoints: [{ honorLabels: true }] } },
  ]);
  expect(objects.find(({ metadata }) => metadata.name === 'everybody')!.spec).toMatchObject({
    ingress: [{ from: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'observability' } } }] }],
  });

  const daemonWith = (flags: object) => {
    const rendered = render({ controlPlane: { store: { existingSecret: 'mine' }, flags }, prometheusOperator });
    return podOf(rendered.find(({ kind }) => kind === 'DaemonSet')!).containers[0]!;
  };
  const scraped = daemonWith({});
  expect(scraped.args.filter((arg) => arg.startsWith('--http'))).toEqual(['--http=0.0.0.0:9379']);
  expect(scraped).toMatchObject({ ports: [{ name: 'http', containerPort: 9379 }] });
  const onLoopback = daemonWith({ http: '127.0.0.1:9400' });
  expect(onLoopback.args).toContain('--http=127.0.0.1:9400');
  expect(onLoopback).not.toHaveProperty('ports');
});

test('the keys of Azure and Google choose the provider, and become the files that it reads', NO_HELM, () => {
  const filesOf = (objects: Rendered[]) => objects.find(({ stringData }) => stringData !== undefined)!.stringData;
  const storeOf = (objects: Rendered[]) =>
    objects.find(({ data }) => data?.['clusters.yaml'] !== undefined)!.data!['clusters.yaml'];
  const azure = render({
    store: { bucket: 'backups', account: 'acme', sasToken: 'sv=1&sig=a', endpoint: 'http://azurite:10000/acme' },
  });
  expect(filesOf(azure)).toEqual({ storageAccount: 'acme', sasToken: 'sv=1&sig=a' });
  expect(storeOf(azure)).toMatch(/account: acme[^]*provider: ABS/);
  expect(JSON.stringify(azure.find(({ metadata }) => metadata.name === 'to-store'))).toContain('"port":10000');
  expect(JSON.stringify(azure)).not.toContain('azure.workload.identity');
  const serviceAccountKey = '{\n  "private_key": "a\\nb"\n}\n';
  const google = render({ store: { bucket: 'backups', serviceAccountKey } });
  expect(filesOf(google)).toEqual({ 'serviceaccount.json': serviceAccountKey });
  expect(storeOf(google)).toContain('provider: GCS');
  expect(JSON.stringify(google)).not.toContain('169.254.169.252');

  const plane = render({
    controlPlane: { store: { account: 'acme', storageKey: 'a2V5' }, flags: { bucket: 'az://backups' } },
  });
  expect(filesOf(plane)).toEqual({ storageAccount: 'acme', storageKey: 'a2V5' });
  const { args } = podOf(plane[1]!).containers[0]!;
  expect(args.filter((arg) => arg.includes('provider'))).toEqual(['--storage-provider=ABS']);

  const refusal = (store: object): string => run(['template'], { store: { bucket: 'backups', ...store } }).stderr;
  expect(refusal({ storageKey: 'a2V5' })).toContain('set store.account to the Azure storage account');
  expect(refusal({ provider: 'S3', serviceAccountKey })).toContain(
    'are for the provider GCS, but store.provider is S3',
  );
});

test('pods with their own identity get what AKS and GKE need for it', NO_HELM, () => {
  const store = { bucket: 'backups', podIdentity: true };
  const pods = render({ store: { ...store, account: 'acme' }, fleet: { profile: 'small' } }).filter(isService);
  expect(pods).not.toEqual([]);
  for (const { spec } of pods) {
    expect(spec.template).toMatchObject({ metadata: { labels: { 'azure.workload.identity/use': 'true' } } });
  }
});

test.for([
  ['S3', { podIdentity: true }, true],
  ['OSS', { podIdentity: true }, true],
  ['GCS', { podIdentity: true }, true],
  ['S3', { existingSecret: 'mine' }, false],
] as const)('with %s and %j, the ports of metadata servers are open: %s', NO_HELM, ([provider, access, isOpen]) => {
  const objects = render({ store: { provider, bucket: 'backups', ...access } });
  const { egress } = objects.find(({ metadata }) => metadata.name === 'to-store')!.spec;
  const toAnyAddress = egress!.flatMap((rule: { to?: object; ports?: { port: number }[] }) =>
    rule.to === undefined ? rule.ports!.map(({ port }) => port) : [],
  );
  expect(toAnyAddress).toEqual(isOpen ? [443, 80, 988] : [443]);
});

test('each pod gets the placement, labels, annotations and digest of the values', NO_HELM, () => {
  const placement = {
    nodeSelector: { pool: 'system' },
    tolerations: [{ key: 'system', operator: 'Exists' }],
    affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } },
    priorityClassName: 'platform',
  };
  const digest = `sha256:${'a'.repeat(64)}`;
  const values = {
    store: { bucket: 'backups', existingSecret: 'mine' },
    controlPlane: { store: { existingSecret: 'mine' } },
    image: { digest },
    podLabels: { team: 'storage', 'app.kubernetes.io/component': 'other' },
    podAnnotations: { mesh: 'off' },
  };
  const workloadsOf = (more: object) =>
    render({ ...values, ...more }).filter(({ spec }) => spec?.template !== undefined);
  const jobNames = new Set(workloadsOf({}).flatMap(({ kind, metadata }) => (kind === 'Job' ? metadata.name : [])));
  for (const profile of ['standard', 'small']) {
    const workloads = workloadsOf({ ...placement, fleet: { profile, console: { enabled: true } } });
    expect(new Set(workloads.map(({ kind }) => kind))).toEqual(
      new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'Job']),
    );
    for (const { kind, metadata, spec } of workloads) {
      expect(spec.template, metadata.name).toMatchObject({
        metadata: {
          labels: { team: 'storage', 'app.kubernetes.io/component': expect.not.stringMatching('other') },
          annotations: { mesh: 'off' },
        },
        spec: kind === 'DaemonSet' ? { priorityClassName: 'system-node-critical' } : placement,
      });
      expect(spec.template.spec.containers[0]!.image).toBe(`registry.example.com/etcd-ops@${digest}`);
      // Only one node can mount the volume of the restorers.
      expect(JSON.stringify(spec.template).includes('"podAffinity"')).toBe(metadata.name === 'restorer');
    }
  }
  // A Job cannot be changed, so another placement needs another name.
  expect(workloadsOf(placement).filter(({ metadata }) => jobNames.has(metadata.name))).toEqual([]);
});

test.each(['standard', 'small'])(
  "all services of the profile %s get the company's CAs and proxy",
  NO_HELM,
  (profile) => {
    const workloads = render({
      store: { bucket: 'backups', existingSecret: 'mine' },
      controlPlane: { store: { existingSecret: 'mine' } },
      fleet: { profile, console: { enabled: true } },
      trustedCaConfigMap: 'company',
      envFromSecret: 'proxy',
    }).filter((object) => isService(object) || object.kind === 'DaemonSet');
    expect(workloads.length).toBeGreaterThan(2);
    const mount = { name: 'trusted-ca', mountPath: '/etc/ssl/certs', readOnly: true };
    for (const { metadata, spec } of workloads) {
      expect(spec.template.spec, metadata.name).toMatchObject({
        volumes: expect.arrayContaining([{ name: 'trusted-ca', configMap: { name: 'company' } }]),
        containers: spec.template.spec.containers.map(() => ({
          volumeMounts: expect.arrayContaining([mount]),
          envFrom: expect.arrayContaining([{ secretRef: { name: 'proxy' } }]),
        })),
      });
    }
  },
);

test.each(['', 'alerts'])(
  'the scheduler may reach a webhook only with an envFromSecret: "%s"',
  NO_HELM,
  (envFromSecret) => {
    const objects = render({ store: { bucket: 'backups', existingSecret: 'mine' }, envFromSecret });
    const policy = objects.find(({ metadata }) => metadata.name === 'to-store')!;
    expect(JSON.stringify(policy.spec).includes('"scheduler"')).toBe(envFromSecret !== '');
  },
);

test('an operator for named namespaces has its rights only there', NO_HELM, () => {
  const objects = render({ store: { bucket: 'backups', existingSecret: 'mine' }, operator: { namespaces: ['shop'] } });
  const bindings = objects.filter((one) => (one as { roleRef?: { kind: string } }).roleRef?.kind === 'ClusterRole');
  expect(bindings.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? metadata.name}`).toSorted()).toEqual([
    'ClusterRoleBinding etcd-ops-installation',
    'RoleBinding mine',
    'RoleBinding shop',
  ]);
});

test.for(['standard', 'small'])(
  'each large spool of the profile %s has a limit that its service knows',
  NO_HELM,
  (profile) => {
    const limitsWith = (fleet: object, operator: object) => {
      const objects = render({
        store: { bucket: 'backups', existingSecret: 'mine' },
        fleet: { profile, ...fleet },
        operator,
      });
      const pods = objects.filter(({ kind }) => kind === 'Deployment').map(podOf) as unknown as Pod['spec'][];
      const known = pods.flatMap(({ containers, volumes }) =>
        containers.flatMap(({ name, env, volumeMounts }) => {
          const told = env!.find((one) => one.name === 'ETCD_OPS_SPOOL_SIZE_LIMIT')?.value;
          const mount = volumeMounts!.find(({ mountPath }) => mountPath === '/spool');
          if (mount === undefined) return [];
          expect(volumes!.find((one) => one.name === mount.name)!.emptyDir!.sizeLimit).toBe(told ?? '64Mi');
          return told === undefined ? [] : `${name} ${told}`;
        }),
      );
      return known.toSorted();
    };
    expect(limitsWith({ spoolSize: null }, {})).toEqual(['operator 9Gi', 'restorer 64Gi', 'uploader 64Gi']);
    expect(limitsWith({ spoolSize: { restorer: '1.5Ti' } }, { spoolSize: '20G' })).toEqual([
      'operator 20G',
      'restorer 1.5Ti',
      'uploader 64Gi',
    ]);
  },
);

test("one service's limit of ephemeral storage does not become that of the small profile's pod", NO_HELM, () => {
  const fleet = { profile: 'small', resources: { watcher: { limits: { 'ephemeral-storage': '100Mi' } } } };
  const objects = render({ store: { bucket: 'backups', existingSecret: 'mine' }, fleet });
  const { containers } = podOf(objects.find(({ metadata }) => metadata.name === 'services')!);
  expect(Object.fromEntries(containers.map((one) => [one.name, one]))).toMatchObject({
    watcher: { resources: fleet.resources.watcher },
    restorer: {
      resources: { limits: { 'ephemeral-storage': '64Gi', memory: '3Gi' }, requests: { 'ephemeral-storage': '0' } },
    },
  });
});

const STORE = { bucket: 'backups', existingSecret: 'mine' };
const CONTROL_PLANE = { store: { existingSecret: 'mine' } };
const PROD = { name: 'prod', endpoints: ['10.0.0.1:2379'] };
const ENCRYPTION = { recipients: ['age1a'] };

test.for([
  [{ store: STORE }, "'store.recipients={age1...}'"],
  [{ store: STORE, fleet: { config: { defaults: { encryption: ENCRYPTION } } } }, "'store.recipients={age1...}'"],
  [{ store: STORE, operator: { enabled: false } }, "'store.recipients={age1...}'"],
  [{ controlPlane: CONTROL_PLANE }, 'controlPlane.flags.encryption-recipients=age1...'],
  [
    { store: { ...STORE, ...ENCRYPTION }, controlPlane: CONTROL_PLANE },
    'controlPlane.flags.encryption-recipients=age1...',
  ],
  [
    { operator: { enabled: true }, fleet: { config: { clusters: [{ ...PROD, encryption: ENCRYPTION }, PROD] } } },
    "'fleet.config.defaults.encryption.recipients={age1...}'",
  ],
  [{ operator: { enabled: true }, fleet: { config: { clusters: [{ ...PROD, encryption: ENCRYPTION }] } } }, undefined],
  [{ store: { ...STORE, ...ENCRYPTION } }, undefined],
  [{ store: { ...STORE, encrypt: false } }, undefined],
  [{ controlPlane: { ...CONTROL_PLANE, flags: { 'no-encrypt': true } } }, undefined],
] as const)('%j needs the public keys in %s', NO_HELM, ([values, wanted]) => {
  const { status, stderr } = run(['template'], { ...values, allowUnencrypted: false });
  expect(/^ {2}--set (\S+age1\S+)$/m.exec(stderr)?.[1]).toBe(wanted);
  expect(status === 0, stderr).toBe(wanted === undefined);
});

test('allowing unencrypted backups turns no encryption off, but store.encrypt does', NO_HELM, () => {
  const allowed = JSON.stringify(render({ store: STORE, controlPlane: CONTROL_PLANE }));
  expect(allowed).toContain('"ETCD_OPS_REQUIRE_ENCRYPTION_CHOICE","value":"false"');
  expect(allowed).not.toMatch(/encrypt\b/i);
  const off = render({ store: { ...STORE, encrypt: false } });
  expect(off.find(({ kind }) => kind === 'EtcdStore')!.spec).toMatchObject({ encrypt: false });
  const [file] = off.flatMap(({ data }) => data?.['clusters.yaml'] ?? []);
  expect(objectsIn(file!)).toMatchObject([{ defaults: { encrypt: false } }]);
});

test.for([
  [{}, 'nats-certificate', true],
  [{ tlsSecret: 'own' }, 'own', false],
  [{ tls: false }, undefined, false],
  [{ url: 'nats://own:4222' }, undefined, false],
] as const)(
  'with fleet.nats %j, every client of NATS trusts the Secret %s',
  NO_HELM,
  ([nats, secretName, isCreated]) => {
    const objects = render({ store: STORE, fleet: { nats, console: { enabled: true } } });
    const trusted = objects
      .filter(({ kind }) => /Deployment|Job/.test(kind))
      .map((object) => podOf(object).volumes.find(({ name }) => name === 'nats-ca')?.secret);
    const wanted = secretName && { secretName, items: [{ key: 'ca.crt', path: 'ca.crt' }] };
    expect(trusted).toEqual(Array.from({ length: 10 }, () => wanted));
    expect(JSON.stringify(objects).includes('--tls-hosts=')).toBe(isCreated);
  },
);

test('an upgrade that cannot see its release asks for all choices at once', NO_HELM, () => {
  const { stderr } = run(['template', '--is-upgrade'], { store: STORE, allowUnencrypted: false });
  expect(stderr).toMatch(/allowUnencrypted=true[^]*fleet.nats.tls=true[^]*operator.outsideEndpoints=false/);
  const chosen = { store: STORE, fleet: { nats: { tls: false } }, operator: { outsideEndpoints: false } };
  expect(run(['template', '--is-upgrade'], chosen).status).toBe(0);
});

/** A pod without what a release sets itself. */
function podOf({ spec }: Rendered): PodSpec {
  const { containers, ...rest } = spec.template.spec;
  return {
    ...rest,
    containers: containers.map(({ image: _image, imagePullPolicy: _policy, args, ...container }) => ({
      ...container,
      image: '',
      args: args.toSorted(),
    })),
  };
}
