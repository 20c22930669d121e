import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, skipFor } from '@etcd-ops/test-kit';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { commandOf, filledIn } from './manual-commands.ts';
import { NODE_NAME, ROOT } from './node-host.ts';
import { PAUSE_IMAGE } from './node-images.ts';
import { findFetched, missingRealNode } from './node-programs.ts';
import { NODE_TIMEOUT_MS, startRealNode, STORE, type RealNode } from './start-node.ts';

const NO_CRICTL = 'no crictl: ETCD_OPS_TEST_BUILD=1 bin/test --slow builds it with Go';
const MISSING = missingRealNode() ?? (findFetched('crictl') === undefined ? NO_CRICTL : undefined);
const WAIT = { timeoutMs: 600_000 };
const RUNBOOK = 'control-plane-lost';
const FOLDER = '/var/tmp';
/** What the runbook has in the place of the example's folder, for the bucket of the manifest. */
const BUCKET = `--storage-provider S3 --bucket ${STORE.bucket} --store-region ${STORE.region} --store-endpoint ${STORE.endpoint} --store-credentials-dir ${STORE.keys} --cluster-name kubernetes`;

describe('a control plane of kubeadm', { ...skipFor(MISSING), timeout: NODE_TIMEOUT_MS }, () => {
  let node: RealNode;
  let survivor: string;

  /** Each script ends after ten minutes, so that a loop which waits in vain fails. */
  const shell = (script: string): Promise<string> =>
    node.shell(`cd ${FOLDER} && timeout 600 bash -e -o pipefail -c "$SCRIPT"`, { variables: { SCRIPT: script } });
  const step = (beginning: string): Promise<string> => shell(commandOf(RUNBOOK, beginning));
  const containersOf = async (name: string): Promise<string> => (await shell(`crictl ps -q --name '^${name}$'`)).trim();

  async function startPod(name: string): Promise<void> {
    const spec = { terminationGracePeriodSeconds: 1, containers: [{ name, image: PAUSE_IMAGE }] };
    await node.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default' }, spec });
    await shell(`kubectl wait pod/${name} --for=condition=Ready --timeout=10m`);
  }

  /** Writes an object, and returns its revision once the bucket has it. */
  async function store(name: string): Promise<string> {
    const revision = await shell(`kubectl create configmap ${name} -o 'jsonpath={.metadata.resourceVersion}'`);
    await shell(
      `until etcd-ops get ${BUCKET} --kind ConfigMap --namespace default --object-name ${name} | grep ${name}; do sleep 10; done`,
    );
    return revision;
  }

  function restoreCommand(flags: string): string {
    return filledIn(commandOf(RUNBOOK, 'etcd-ops restore'), {
      '--bucket /var/backups/etcd --cluster-name prod': `${BUCKET} ${flags}`,
      ',cp2=https://10.0.0.2:2380,cp3=https://10.0.0.3:2380': '',
    });
  }

  async function followRunbook(flags: string): Promise<void> {
    await step('mkdir -p /etc/kubernetes/stopped');
    await step('until running');
    await step('mv /var/lib/etcd/member');
    await shell(restoreCommand(flags));
    await step('mv /var/lib/etcd-restored/cp1');
    await step('mv /etc/kubernetes/stopped/etcd.yaml');
    await shell(`until ${commandOf(RUNBOOK, 'crictl exec')}; do sleep 2; done`);
    await step('mv /etc/kubernetes/stopped/kube-apiserver.yaml');
    await eventually(async () => void (await node.get('/api/v1/namespaces/default/pods/survivor')), WAIT);
    await step('mv /etc/kubernetes/stopped/*.yaml');
  }

  /** A new pod runs only if the scheduler and the kubelet follow the restored etcd. */
  async function expectRecovered(name: string): Promise<void> {
    await shell(`kubectl wait node/${NODE_NAME} --for=condition=Ready --timeout=10m`);
    await startPod(name);
    expect(await containersOf('survivor')).toBe(survivor);
    await store(name);
  }

  beforeAll(async () => {
    node = await startRealNode();
    const identity = await generateIdentity();
    node.write(`${FOLDER}/files-key.txt`, identity);
    const key = (name: string): string => readFileSync(node.outside(`${STORE.keys}/${name}`), 'utf8');
    const manifest = filledIn(readFileSync(join(ROOT, 'deploy/kubernetes/control-plane.yaml'), 'utf8'), {
      'accessKeyID: CHANGE-ME': `accessKeyID: ${key('accessKeyID')}`,
      'secretAccessKey: CHANGE-ME': `secretAccessKey: ${key('secretAccessKey')}`,
      '# For an S3 service other than Amazon S3, add: - --store-endpoint=https://s3.example.com': `- --store-endpoint=${STORE.endpoint}`,
      '# - --no-encrypt': '- --no-encrypt',
      '# - --with-files': '- --with-files',
      '# - --files-recipients=age1...': `- --files-recipients=${await identityToRecipient(identity)}`,
      '# - { name: kubernetes, mountPath': '- { name: kubernetes, mountPath',
      '# - { name: kubernetes, hostPath': '- { name: kubernetes, hostPath',
    });
    node.write(`${FOLDER}/deploy/kubernetes/control-plane.yaml`, manifest);
    await shell(`${commandOf('kubernetes', 'kubectl apply -f deploy/kubernetes/control-plane.yaml')}
      kubectl -n kube-system rollout status daemonset/etcd-ops --timeout=10m`);
    await startPod('survivor');
    survivor = await containersOf('survivor');
  }, NODE_TIMEOUT_MS);

  beforeEach(({ onTestFailed }) => onTestFailed(async () => console.error(await node.describe()), WAIT.timeoutMs));

  afterAll(() => node?.[Symbol.asyncDispose]());

  test('is backed up by the manifest', async () => {
    await store('first');
    expect(await shell(commandOf('kubernetes', 'kubectl -n kube-system exec ds'))).toMatch(/^restorable +until/m);
    expect(survivor).not.toBe('');
  });

  test('returns to an earlier state after the loss of its disk, and the kubelet notices', async () => {
    const revision = await store('before-the-loss');
    await startPod('forgotten');
    // The kubelet starts etcd again, without data, and the pod backs that up.
    await shell(`rm -rf /var/lib/etcd/* && crictl stop --timeout 0 ${await containersOf('etcd')}`);
    const warning = await shell(
      `until { ${restoreCommand('--plan')} 2>&1 || true; } | grep -A 2 'AFTER A DATA LOSS'; do sleep 3; done`,
    );
    expect(warning).toContain('--timeline 1 restores');
    await followRunbook(`--timeline 1 --revision ${revision}`);

    await node.get('/api/v1/namespaces/default/configmaps/before-the-loss');
    await expect(node.get('/api/v1/namespaces/default/pods/forgotten')).rejects.toThrow('404');
    await shell(`while crictl ps -q --name '^forgotten$' | grep .; do sleep 2; done`);
    await expectRecovered('after-the-disk');
  });

  test('returns after the loss of /etc/kubernetes', async () => {
    const fingerprint = 'cd /etc/kubernetes && find . -type f -printf "%m %u " -exec sha256sum {} \\; | sort';
    const files = await shell(fingerprint);
    await shell(`rm -rf /etc/kubernetes\n${commandOf(RUNBOOK, 'until running')}`);
    await shell(`${commandOf('distributions', 'etcd-ops restore --files-to /')} ${BUCKET}`);
    expect(await shell(fingerprint)).toBe(files);
    await eventually(async () => void (await node.get('/api/v1/namespaces/default/pods/survivor')), WAIT);
    await expectRecovered('after-the-files');
  });
});
