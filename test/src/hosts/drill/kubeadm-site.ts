import assert from 'node:assert/strict';
import { eventually } from '@etcd-ops/test-kit';
import { startKubeadmCluster } from '../../real-node/kubeadm-cluster.ts';
import { bootBlankHost } from '../../real-node/kubeadm-host.ts';
import { PAUSE_IMAGE } from '../../real-node/node-images.ts';
import type { SshHost } from '../../real-node/ssh-host.ts';
import type { Site } from './site.ts';

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const DAEMON_SETS = '/apis/apps/v1/namespaces/default/daemonsets';
/** A container that has crashed several times waits up to five minutes for its next start. */
const PATIENCE_SECONDS = 360;
const PATIENCE = { timeoutMs: PATIENCE_SECONDS * 1_000 };

/**
 * The test workloads, which run on all hosts. Each sleeps for a unique number of days, so that its process can be found without Kubernetes.
 */
const WORKLOADS = { survivor: 1001, mistake: 1002, newcomer: 1003 };
type Workload = keyof typeof WORKLOADS;

/** kubeadm's static pods, beside a workload that must run on through every recovery. */
export async function startKubeadmSite(): Promise<Site> {
  const cluster = await startKubeadmCluster();
  const { hosts, api } = cluster;
  const first = hosts[0]!;
  const start = async (name: Workload): Promise<void> => {
    await api(first, 'POST', DAEMON_SETS, daemonSet(name));
    for (const host of hosts) await untilRunning(host, name);
  };
  const put = (host: SshHost, value: string) =>
    api<{ metadata: { resourceVersion: string } }>(host, 'PUT', `${CONFIG_MAPS}/k`, {
      metadata: { name: 'k' },
      data: { value },
    });
  const write = async (value: string): Promise<number> => Number((await put(first, value)).metadata.resourceVersion);
  /** The process of the survivor, by the boot of its host. */
  const survivors = new Map<string, string>();
  const checkSurvivors = async (): Promise<void> => {
    for (const host of hosts) {
      const boot = `${host.name} ${await host.run("cut -d ' ' -f 22 /proc/1/stat")}`;
      const found = await untilRunning(host, 'survivor');
      assert.equal(found, survivors.get(boot) ?? found, `The pod on ${host.name} was restarted`);
      survivors.set(boot, found);
    }
  };

  await api(first, 'POST', CONFIG_MAPS, { metadata: { name: 'k' } });
  await start('survivor');
  await checkSurvivors();
  return {
    cluster,
    stepMs: 5_000,
    write,
    async makeMistake() {
      await write('a mistake');
      await start('mistake');
    },
    // The kubelet starts etcd again, on the empty folder.
    loseData: (host) =>
      host.run(`etcd=$(grep -slx etcd /proc/[0-9]*/comm | cut -d / -f 3)
        kill -STOP $etcd; rm -rf /var/lib/etcd/*; kill -KILL $etcd`),
    async wipe(host) {
      await host.cutPower();
      await bootBlankHost(host, hosts);
    },
    async judge(value) {
      for (const host of hosts) {
        // Revision 0 asks the server's cache, which a recovery must not leave stale.
        for (const query of ['', '?resourceVersion=0']) {
          const read = () => api<{ data: object }>(host, 'GET', `${CONFIG_MAPS}/k${query}`);
          assert.deepEqual((await eventually(read, PATIENCE)).data, { value }, `${host.name} ${query}`);
        }
      }
      for (const host of hosts) await put(host, `through ${host.name}`);
      // This needs a controller, a scheduler and all kubelets.
      await start('newcomer');
      await api(first, 'DELETE', `${DAEMON_SETS}/newcomer`);
      for (const host of hosts) {
        for (const name of ['mistake', 'newcomer'] as const) await untilGone(host, name);
        assert.doesNotMatch(
          await host.run(
            'ls -A /etc/kubernetes /etc/kubernetes/manifests /var/lib/etcd; cat /etc/kubernetes/manifests/*',
          ),
          /etcd-ops|^recovered-/m,
        );
      }
      await checkSurvivors();
    },
  };
}

function daemonSet(name: Workload): object {
  const labels = { name };
  const spec = {
    containers: [{ name, image: PAUSE_IMAGE, command: ['sleep', `${WORKLOADS[name]}d`] }],
    tolerations: [{ operator: 'Exists' }],
    terminationGracePeriodSeconds: 0,
  };
  return { metadata: { name }, spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } };
}

/** The brackets keep grep from finding itself. */
function findProcess(name: Workload): string {
  return `grep -slzx '${WORKLOADS[name]}[d]' /proc/[0-9]*/cmdline | grep .`;
}

async function untilRunning(host: SshHost, name: Workload): Promise<string> {
  return await until(host, findProcess(name), `the pod ${name} does not run`);
}

async function untilGone(host: SshHost, name: Workload): Promise<void> {
  await until(host, `! ${findProcess(name)} >/dev/null`, `the pod ${name} still runs`);
}

async function until(host: SshHost, condition: string, failure: string): Promise<string> {
  return await host.run(`for second in $(seq ${PATIENCE_SECONDS}); do if ${condition}; then exit; fi; sleep 1; done
    echo ${failure} >&2; exit 1`);
}
