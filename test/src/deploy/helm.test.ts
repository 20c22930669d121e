import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findBinary, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';

const DEPLOY = join(import.meta.dirname, '..', '..', '..', 'deploy');
const CHART = join(DEPLOY, 'helm', 'etcd-ops');
const FLEET = 'apply scheduler watcher uploader garbage-collector maintainer restorer'.split(' ');

interface Rendered {
  kind: string;
  metadata: { name: string; namespace?: string };
  data?: Record<string, string>;
  stringData?: Record<string, string>;
  spec: { replicas?: number; template: { spec: PodSpec }; egress?: object[] };
}
interface PodSpec {
  containers: { image: string; imagePullPolicy?: string; args: string[]; volumeMounts?: object[] }[];
  volumes: { name: string; secret?: { secretName: string }; configMap?: { name: string } }[];
}

const objectsIn = (text: string): Rendered[] =>
  parseAllDocuments(text, { merge: true, version: '1.1' }).flatMap(
    (document) => (document.toJS() as Rendered | null) ?? [],
  );
const manifest = (name: string): Rendered[] =>
  objectsIn(readFileSync(join(DEPLOY, 'kubernetes', `${name}.yaml`), 'utf8'));

test('the chart renders the manifests of deploy/kubernetes, and refuses wrong values', async (context) => {
  const helm = findBinary('helm', '3');
  if (helm === undefined) return context.skip('no helm 3: bin/test fetches it where micromamba is installed');
  await using scratch = tempDir();
  const run = (command: string[], values: object) => {
    const file = scratch.file('values.yaml');
    writeFileSync(file, JSON.stringify(values));
    const { status, stdout, stderr } = spawnSync(
      helm,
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
  const keys = { accessKeyID: 'AKID', secretAccessKey: '0123' };
  const linted = run(['lint', '--strict'], { controlPlane: { store: keys } });
  expect(linted.status, linted.stdout + linted.stderr).toBe(0);

  const [secret, daemonSet, ...others] = render({ controlPlane: { store: keys } });
  expect(others).toEqual([]);
  expect(secret).toMatchObject({ kind: 'Secret', metadata: { namespace: 'mine' }, stringData: keys });
  const [, original] = manifest('control-plane');
  expect(podOf(daemonSet!)).toEqual(podOf(original!));

  const [bounded] = render({
    controlPlane: { store: { existingSecret: 'mine' }, flags: { 'min-chunk-size': 5_242_880 } },
  });
  expect(podOf(bounded!).containers[0]!.args).toContain('--min-chunk-size=5242880');
  expect(podOf(bounded!).volumes).toContainEqual({ name: 'store', secret: { secretName: 'mine' } });

  const argsWith = (flags: object) => podOf(render({ controlPlane: { store: keys, flags } })[1]!).containers[0]!.args;
  expect(argsWith({ 'keep-daily': 30 })).toContain('--delta-retention=with-base');
  expect(argsWith({ 'keep-daily': 30, 'point-in-time-window': '3d' }).join()).not.toMatch(/with-base|10d/);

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
  expect(run(['template'], { controlPlane: { store: keys }, ...open }).stderr).toContain('name a tlsSecret');

  expect(run(['template'], {}).stderr).toContain('name an existingSecret, or give accessKeyID and secretAccessKey');
  const wrong = run(['template'], { controlPlane: { store: keys }, fleet: { replicas: { wacher: 2 } } });
  expect(wrong.stderr).toContain('wacher');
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
