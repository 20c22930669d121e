import { join } from 'node:path';
import { ROLES } from '@etcd-ops/bus';
import { openStore } from '@etcd-ops/core';
import { createAuthority, QUIET_SCHEDULE, S3Server, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, runCli, untilRestorable } from '../fixture/index.ts';
import { startKubernetes, type KubernetesObject, type TestKubernetes } from '../kubernetes/start-kubernetes.ts';
import { clientsOf, DEPLOY, missingForChart, type Clients } from './helm-release.ts';
import { PodRunner, type RunningPod } from './run-pods.ts';

const SERVICES = { scheduler: 2, watcher: 3, uploader: 2, 'garbage-collector': 1, maintainer: 1, restorer: 1 };
const ACCOUNT = { accessKeyId: 'AKIDOFTHECHART', secretAccessKey: 'the/secret+of: the #chart' };

describe('the chart on a real API server', skipFor(missingForChart()), () => {
  let kubernetes: TestKubernetes;
  let clients: Clients;
  let scratch: string;

  beforeSuite(async (started) => {
    scratch = started.use(tempDir()).path;
    kubernetes = started.use(await startKubernetes());
    clients = clientsOf(kubernetes, scratch);
  });

  async function keysIn(namespace: string): Promise<Record<string, unknown>> {
    const path = `/api/v1/namespaces/${namespace}/secrets?labelSelector=app.kubernetes.io/component=nats-user`;
    const { items } = await kubernetes.call('GET', path);
    const secrets = items as { metadata: { name: string }; data: object }[];
    return Object.fromEntries(secrets.map(({ metadata, data }) => [metadata.name, data]));
  }

  test('a bucket and its keys are all that a fleet needs, and the keys of NATS outlive upgrades', async () => {
    const { kubectl, helm, install } = clients;
    await using etcd = await startEtcd();
    await using s3 = await S3Server.start({ accounts: [ACCOUNT], buckets: ['backups'] });
    await using pods = new PodRunner(kubernetes, join(scratch, 'pods'));
    const namespace = 'etcd-ops';
    const run = async (component: string, count = 1): Promise<RunningPod> =>
      await pods.run((await pods.podsOf(namespace, component, count))[0]!);
    const startNats = async (): Promise<RunningPod[]> => {
      const nodes = await Promise.all((await pods.podsOf(namespace, 'nats', 3)).map((pod) => pods.run(pod)));
      for (const node of nodes) await node.untilReady();
      return nodes;
    };
    const store = {
      bucket: 'backups',
      region: s3.region,
      endpoint: s3.endpoint,
      accessKeyID: ACCOUNT.accessKeyId,
      secretAccessKey: ACCOUNT.secretAccessKey,
    };
    // It enforces the strictest pod security, so the controllers create only pods that meet it.
    await kubectl('apply', '-f', join(DEPLOY, 'kubernetes', 'namespace.yaml'));
    await expect(install(namespace, { store })).rejects.toThrow(/Encryption: [^]*--set allowUnencrypted=true/);
    const plain = { store, allowUnencrypted: true };
    await install(namespace, plain);
    const declared = await kubectl('-n', namespace, 'get', 'etcdstore', 'default', '--output=jsonpath={.spec}');
    expect(JSON.parse(declared)).toMatchObject({ endpoint: s3.endpoint, credentials: { secretName: 'store' } });

    // The three nodes create the keys at the same moment.
    const nodes = await startNats();
    const keys = await keysIn(namespace);
    expect(Object.keys(keys).toSorted()).toEqual(
      [...ROLES.map(({ name }) => `nats-${name}`), 'nats-routes'].toSorted(),
    );
    expect(await (await run('apply')).untilComplete()).toContain('0 clusters');
    const services = await Promise.all(Object.entries(SERVICES).map(([name, count]) => run(name, count)));
    for (const service of services) await service.untilReady();
    const operator = join(pods.secretFolder(namespace, 'nats-operator'), 'user.nk');
    const generatedCa = join(pods.secretFolder(namespace, 'nats-certificate'), 'ca.crt');
    for (const { address } of nodes) {
      const list = ['cluster', 'list', `--nats=nats://${address}:4222`, `--nats-nkey=${operator}`];
      const listed = await runCli([...list, `--nats-cacert=${generatedCa}`]);
      expect(listed.stderr).not.toMatch(/authoriz/i);
      expect(listed.exitCode, listed.stderr).toBe(0);
    }

    const asNats = `--as=system:serviceaccount:${namespace}:nats`;
    await expect(kubectl(asNats, '-n', namespace, 'get', 'secret', 'store')).rejects.toThrow(/forbidden/);
    await expect(kubectl(asNats, '-n', namespace, 'create', 'secret', 'generic', 'other')).rejects.toThrow(/forbidden/);
    await expect(install(namespace, { ...plain, fleet: { profile: 'small' } })).rejects.toThrow(
      /cannot be changed from 3 to 1/,
    );

    // An upgrade to one pod, with a first cluster and with the user's own certificate; every pod is replaced.
    await Promise.all([...services, ...nodes].map((pod) => pod.kill()));
    await kubectl('-n', namespace, 'delete', 'job', '--all', '--cascade=foreground');
    const cluster = {
      name: 'prod',
      endpoints: [etcd.endpoint],
      snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: 1_000 },
      proof: { schedule: QUIET_SCHEDULE },
    };
    const subjectAltName = nodes.map(({ address }) => `IP:${address}`).join(',');
    const { caFile, certFile, keyFile } = createAuthority(scratch, 'nats').issue('nats', { subjectAltName });
    const files = [`--from-file=ca.crt=${caFile}`, `--from-file=tls.crt=${certFile}`, `--from-file=tls.key=${keyFile}`];
    await kubectl('-n', namespace, 'create', 'secret', 'generic', 'certificate', ...files);
    await install(namespace, {
      ...plain,
      fleet: { profile: 'small', nats: { replicas: 3, tlsSecret: 'certificate' }, config: { clusters: [cluster] } },
    });
    // As the manual says: nodes with different CAs cannot join each other.
    const isSeen = '--for=jsonpath={.status.observedGeneration}=2';
    await kubectl('-n', namespace, 'wait', 'statefulset/nats', isSeen, '--timeout=3m');
    await kubectl('-n', namespace, 'delete', 'pod', '-l', 'app.kubernetes.io/component=nats', '--ignore-not-found');
    await startNats();
    expect(await keysIn(namespace)).toEqual(keys);
    expect(await (await run('apply')).untilComplete()).toContain('new: prod');
    const all = await run('services');
    expect([...all.containers.keys()].toSorted()).toEqual(Object.keys(SERVICES).toSorted());
    await all.untilReady();
    const list = ['cluster', 'list', `--nats=nats://${nodes[0]!.address}:4222`, `--nats-nkey=${operator}`];
    expect((await runCli([...list, `--nats-cacert=${caFile}`])).stdout).toContain('prod');
    const revision = await new Keys(etcd).put('/shop/price', 'forty-two');
    const backup = [
      ...['--bucket=s3://backups', `--store-endpoint=${s3.endpoint}`, `--store-region=${s3.region}`],
      ...[`--store-credentials-dir=${pods.secretFolder(namespace, 'store')}`, '--cluster-name=prod'],
    ];
    const isStored = async (): Promise<boolean> =>
      (await runCli(['get', '/shop/price', ...backup])).stdout.includes('forty-two');
    const credentials = { directory: pods.secretFolder(namespace, 'store') };
    const bucket = await openStore({
      provider: 'S3',
      bucket: 'backups',
      endpoint: s3.endpoint,
      region: s3.region,
      credentials,
    });
    await untilRestorable(bucket, 'prod', revision);

    await helm('uninstall', 'etcd-ops', '--namespace', namespace);
    expect(await keysIn(namespace)).toEqual(keys);
    expect(await isStored()).toBe(true);
    expect(
      await kubectl('-n', namespace, 'get', 'pvc/restored', '-ojsonpath={.metadata.name}{.metadata.deletionTimestamp}'),
    ).toBe('restored');
  });

  test('one node takes the keys that exist, and replaces only those that were deleted', async () => {
    const { kubectl, install } = clients;
    const namespace = 'one';
    await kubectl('create', 'namespace', namespace);
    const command = ['nats-config', `--dir=${join(scratch, 'nats')}`, `--secrets-namespace=${namespace}`];
    expect((await runCli(command)).stderr).toContain('No Kubernetes cluster is configured');
    const env = { KUBECONFIG: kubernetes.kubeconfig };
    const nowhere = await runCli([...command.slice(0, 2), '--secrets-namespace=missing'], { env });
    expect(nowhere).toMatchObject({ exitCode: 10, stderr: expect.stringContaining('namespaces "missing" not found') });
    expect(await runCli([...command, '--rotate=mirror'], { env })).toMatchObject({ exitCode: 0 });
    const { 'nats-watcher': deleted, ...kept } = await keysIn(namespace);
    await kubectl('-n', namespace, 'delete', 'secret', 'nats-watcher');

    const store = { bucket: 'backups', podIdentity: true };
    await install(namespace, { store, allowUnencrypted: true, fleet: { profile: 'small' } });
    await using pods = new PodRunner(kubernetes, join(scratch, 'pods'));
    await (await pods.run((await pods.podsOf(namespace, 'nats'))[0]!)).untilReady();
    const { 'nats-watcher': created, ...others } = await keysIn(namespace);
    expect(others).toEqual(kept);
    expect(created).toHaveProperty(['user.nk']);
    expect(created).not.toEqual(deleted);
    await (await pods.run((await pods.podsOf(namespace, 'apply'))[0]!)).untilComplete();
  });

  test('an upgrade asks for the choices that a release has not made, and changes nothing until then', async () => {
    const { kubectl, helm, install } = clients;
    const namespace = 'upgraded';
    await kubectl('create', 'namespace', namespace);
    await kubectl('delete', 'clusterroles,clusterrolebindings', '-l', 'app.kubernetes.io/part-of=etcd-ops');
    const values = { store: { bucket: 'backups', podIdentity: true }, allowUnencrypted: true };
    await install(namespace, values);
    await install(namespace, values);

    // These were the defaults of 0.11.
    const earlier = { fleet: { nats: { tls: false } }, operator: { outsideEndpoints: true } };
    expect(await install(namespace, { ...values, ...earlier })).toContain('WARNING: NATS does not use TLS');
    const manifest = await helm('get', 'manifest', 'etcd-ops', '--namespace', namespace);
    await expect(install(namespace, values)).rejects.toThrow(/fleet.nats.tls=true[^]*operator.outsideEndpoints=false/);
    expect(await helm('get', 'manifest', 'etcd-ops', '--namespace', namespace)).toBe(manifest);
    const chosen = { fleet: { nats: { tls: true } }, operator: { outsideEndpoints: false } };
    expect(await install(namespace, { ...values, ...chosen })).toContain('NATS uses TLS');
  });

  test('the examples follow the CRDs, and each task but the rehearsal names the backup beside it', async () => {
    const { kubectl } = clients;
    const examples = join(DEPLOY, 'examples');
    await kubectl('apply', '--server-side', '--force-conflicts', '-f', join(DEPLOY, 'helm', 'etcd-ops', 'crds'));
    // Helm 4 installs them in this way, and fails if the stored ones differ from the files.
    await kubectl('apply', '--server-side', '--field-manager=helm', '-f', join(DEPLOY, 'helm', 'etcd-ops', 'crds'));
    await kubectl('wait', '--for=condition=Established', 'crd', '--all', '--timeout=120s');
    for (const name of ['shop', 'rehearsal', 'apisix', 'milvus', 'kamaji-system']) {
      await kubernetes.call('POST', '/api/v1/namespaces', { metadata: { name } });
    }
    const applied = await kubectl(
      'apply',
      '--server-side',
      '--dry-run=server',
      '--validate=strict',
      '-Rf',
      examples,
      '-ojson',
    );
    const { items } = JSON.parse(applied) as { items: (KubernetesObject & { spec: { backupName?: string } })[] };
    const namesOf = (kind: string): Set<string> =>
      new Set(
        items
          .filter((item) => item.kind === kind)
          .map(({ metadata, spec }) => `${metadata.namespace}/${spec.backupName ?? metadata.name}`),
      );
    expect(namesOf('EtcdBackup').size).toBe(4);
    expect(namesOf('EtcdTask')).toEqual(namesOf('EtcdBackup').add('rehearsal/rehearsal'));
  });
});
