import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { ERROR_CODES, Identities, openStore, readInventory, restorableRanges, type Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { startKubeadmCluster, type KubeadmCluster } from '../../real-node/kubeadm-cluster.ts';
import { bootBlankHost, KUBEADM_DROP_IN } from '../../real-node/kubeadm-host.ts';
import { PAUSE_IMAGE } from '../../real-node/node-images.ts';
import { startSshCluster, threeHosts } from '../../real-node/ssh-cluster.ts';
import { SshHost } from '../../real-node/ssh-host.ts';
import { PATIENT } from './debian-site.ts';
import { PROGRAM_FOLDER, startSurvivors, type Survivors } from './total-loss-site.ts';

const PATIENCE = { timeoutMs: 420_000, intervalMs: 2_000 };
const DEFAULT = '/api/v1/namespaces/default';
/** This file is outside /etc/kubernetes, so it can be found only through the API server's manifest. */
const ENCRYPTION_FILE = '/etc/secrets/encryption.yaml';
const LIST_FILES = `find /etc/kubernetes /etc/secrets /var/lib/kubelet/pki ! -type d ! -path '*/tmp/*' -printf '%p %m %U %l ' -exec cksum {} \\; | sort`;

/** Loses every host, and recovers from the bucket and the recovery key alone. Then the printed `init` must continue the backups. */
export async function runTotalLoss(
  options: { kubeadm: boolean; hosts: number; verbose: boolean },
  random: Random,
): Promise<void> {
  await using survivors = await startSurvivors(options.verbose);
  const first = (await threeHosts()).slice(0, options.hosts).map(withProgram);
  const { hosts, output } = await (options.kubeadm
    ? loseControlPlane(first, survivors, random)
    : loseAddresses(first, survivors));
  const init = /sudo (etcd-ops init .*)/.exec(output)![1]!;
  assert.match(await survivors.setUp(hosts[0]!, init), /EQUAL/);
  for (const host of hosts) {
    await host.cutPower();
  }
}

/** The disks of a kubeadm control plane are wiped, shortly after it got a new key for its Secrets. */
async function loseControlPlane(hosts: SshHost[], survivors: Survivors, random: Random) {
  const keyOf = (name: string) => ({
    name,
    secret: Buffer.from(Array.from({ length: 32 }, () => random.integer(0, 255))).toString('base64'),
  });
  const [oldKey, newKey] = [keyOf('old'), keyOf('new')];
  const cluster = await startKubeadmCluster({
    hosts,
    encryption: { path: ENCRYPTION_FILE, text: encryptionConfig([oldKey]) },
  });
  const { api, keys } = cluster;
  const entry = random.pick(hosts);
  for (const host of hosts) {
    assert.ok((await survivors.setUp(host)).includes(ENCRYPTION_FILE), 'The plan lists the encryption configuration');
  }
  await rotateRecoveryKey(hosts, survivors);

  const changedMs = Date.now();
  for (const host of hosts) {
    await host.run(`echo '${encryptionConfig([newKey, oldKey])}' >${ENCRYPTION_FILE}
      systemctl is-active etcd-ops-host-files.timer; systemctl start etcd-ops-host-files.service`);
  }
  const data = { password: btoa('only in the backups') };
  // The API server reads its configuration again within a minute.
  const secret = await eventually(async () => {
    const { metadata } = await api<{ metadata: { name: string } }>(entry, 'POST', `${DEFAULT}/secrets`, {
      metadata: { generateName: 's' },
      data,
    });
    assert.match((await keys[0]!.get(`/registry/secrets/default/${metadata.name}`))!, /^k8s:enc:aescbc:v1:new:/);
    return metadata.name;
  }, PATIENCE);
  await awaitStored(survivors, 'kubernetes', await keys[0]!.revision(), { hosts, changedMs });
  const before = await Promise.all(hosts.map((host) => host.run(LIST_FILES)));

  console.log('  all disks are wiped');
  await Promise.all(hosts.map((host) => host.cutPower()));
  await Promise.all(hosts.map((host) => bootBlankHost(host, hosts)));
  for (const host of hosts) {
    await host.run(
      `systemctl stop kubelet; rm ${KUBEADM_DROP_IN} /usr/local/bin/kubeadm /usr/local/bin/kubectl /etc/cni/net.d/*`,
    );
  }
  await entry.run('mkdir -p /etc/kubernetes; echo of the image >/etc/kubernetes/admin.conf');
  const run = await survivors.newWorkstation();
  const recover = ['recover', 'cluster', '--ssh', entry.destination];
  renameSync(survivors.keyFile, `${survivors.keyFile}.away`);
  assert.match(await run([...recover, '--yes'], ERROR_CODES.IDENTITY_MISSING.exit), /only with the recovery key/);
  renameSync(`${survivors.keyFile}.away`, survivors.keyFile);
  assert.match(await run([...recover, '--plan']), /admin\.conf \(REPLACES/);
  await entry.run('[ ! -e /etc/kubernetes/pki ]');
  // The first call fails after it has written the files of the other hosts.
  await entry.run('mv /usr/local/bin/kubelet /usr/local/bin/kubelet.away');
  assert.match(await run([...recover, '--yes'], ERROR_CODES.HOST_FAILED.exit), /kubelet does not keep running/);
  await entry.run('mv /usr/local/bin/kubelet.away /usr/local/bin/kubelet');
  const output = await run([...recover, '--yes']);

  assert.deepEqual(await Promise.all(hosts.map((host) => host.run(LIST_FILES))), before);
  assert.equal(
    await entry.run('cat /var/lib/etcd-ops-recover/files.lost-*/etc/kubernetes/admin.conf'),
    'of the image\n',
  );
  for (const host of hosts) {
    assert.deepEqual((await api<{ data: object }>(host, 'GET', `${DEFAULT}/secrets/${secret}`)).data, data);
    await requireWorkingNode(cluster, host);
  }
  console.log('  all nodes are ready, and the Secret is readable');
  return { hosts, output };
}

/** Debian's etcd is lost, and hosts with other names and addresses run an empty one. */
async function loseAddresses(lost: SshHost[], survivors: Survivors) {
  const old = await startSshCluster(() => PATIENT, lost);
  for (const host of lost) {
    await survivors.setUp(host);
  }
  await rotateRecoveryKey(lost, survivors);
  await awaitStored(survivors, 'etcd', await old.keys[0]!.put('k', 'only in the backups'));
  const { hosts, keys } = await startSshCluster(
    () => PATIENT,
    lost.map((_, index) => withProgram(new SshHost(4 + index))),
  );
  const run = await survivors.newWorkstation();
  const recover = ['recover', 'cluster', '--ssh', hosts[0]!.destination, '--yes'];
  assert.match(await run(recover, ERROR_CODES.DATA_DIR_IN_USE.exit), /members that are still running/);
  await Promise.all(lost.map((host) => host.cutPower()));
  const output = await run(recover);
  assert.doesNotMatch(output, /left out|first backup/);
  for (const member of keys) {
    assert.equal(await eventually(async () => (await member.get('k')) ?? 'missing'), 'only in the backups');
  }
  return { hosts, output };
}

/** Follows docs/operations/encryption.md. The old key is thrown away, so the rest of the day shows that the new one is enough. */
async function rotateRecoveryKey(hosts: readonly SshHost[], survivors: Survivors): Promise<void> {
  survivors.keepKey((await Identities.generate()).keyFileText());
  for (const host of hosts) {
    await survivors.onHost(host, 'etcd-ops init --rotate-key /run/key.txt --yes');
  }
  await eventually(
    () => survivors.onHost(hosts[0]!, 'etcd-ops restore --to-file test.db --identity-file /run/key.txt'),
    {
      ...PATIENCE,
      intervalMs: 15_000,
    },
  );
}

async function awaitStored(
  { s3 }: Survivors,
  cluster: string,
  revision: number,
  files?: { hosts: SshHost[]; changedMs: number },
): Promise<void> {
  const store = await openStore(s3.spec);
  await eventually(async () => {
    const inventory = await readInventory(store, cluster);
    const sets = inventory.timelines.at(-1)!.fulls.flatMap(({ hostFiles = [] }) => hostFiles);
    const hasFiles = files?.hosts.every(({ name }) =>
      sets.some(({ host, changedAtMs = 0 }) => host === name && changedAtMs >= files.changedMs),
    );
    return hasFiles !== false && restorableRanges(inventory).at(-1)!.to >= revision;
  }, PATIENCE);
  await store.close?.();
}

/** Checks that a node works by running a new pod on it, because the restored state shows even a dead node as Ready. */
async function requireWorkingNode({ api }: KubeadmCluster, host: SshHost): Promise<void> {
  const { name } = host;
  const spec = {
    containers: [{ name, image: PAUSE_IMAGE }],
    nodeSelector: { 'kubernetes.io/hostname': name },
    tolerations: [{ operator: 'Exists' }],
  };
  await api(host, 'POST', `${DEFAULT}/pods`, { metadata: { name }, spec });
  for (const path of [`${DEFAULT}/pods/${name}`, `/api/v1/nodes/${name}`]) {
    await eventually(async () => {
      const { status } = await api<{ status: { conditions: { type: string; status: string }[] } }>(host, 'GET', path);
      assert.equal(status.conditions.find(({ type }) => type === 'Ready')?.status, 'True', path);
    }, PATIENCE);
  }
}

function encryptionConfig(keys: object[]): string {
  const resources = [{ resources: ['secrets'], providers: [{ aescbc: { keys } }] }];
  return JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources });
}

function withProgram(host: SshHost): SshHost {
  host.shared.add(PROGRAM_FOLDER);
  return host;
}
