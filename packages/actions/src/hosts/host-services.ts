import { EtcdOpsError, pause } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { flagsOfWords } from '../start-files/member-config.ts';
import { programOf, type HostService } from './inspect/host-service.ts';
import { readHostFiles } from './inspect/survey-host.ts';
import { fetchMemberList, failedOn, ownPort, type MemberHost, type RunningCluster } from './member-host.ts';
import { getFromPort, probePort } from './reach/dial-from-host.ts';

export interface Wait {
  timeoutMs: number;
  signal: AbortSignal;
}

const API_SERVER = 'kube-apiserver';
/** The control plane components, in the order in which they are started. */
const KUBERNETES = [API_SERVER, 'kube-controller-manager', 'kube-scheduler'];
/** Linux truncates the name of a process to this many characters. */
const COMM_LENGTH = 15;
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 2_000;
/** How often a wait checks that the host is still reachable, and that the unit has not failed. */
const HOST_CHECK_MS = 5_000;

export function kubernetesOf({ facts }: MemberHost): HostService[] {
  return KUBERNETES.flatMap((name) => facts.services.filter((one) => programOf(one) === name && !one.isIdle));
}

export function apiServersOf(host: MemberHost): HostService[] {
  return kubernetesOf(host).filter((service) => programOf(service) === API_SERVER);
}

/** Stops the control plane of a host, and waits until its processes are gone. All other pods keep running. */
export async function stopKubernetes(host: MemberHost): Promise<void> {
  const services = kubernetesOf(host).toReversed();
  // The shell functions, such as `stop_pod` and `stop_unit`, are in host-functions.ts.
  for (const { kind, id } of services) await host.change(`stop_${kind} "$id"`, { id });
  const pods = services.filter(({ kind }) => kind === 'pod').map((pod) => programOf(pod).slice(0, COMM_LENGTH));
  if (pods.length > 0) await host.change('end_pods Kubernetes host_processes "$names"', { names: pods.join('|') });
}

/** Stops etcd, and verifies that its process has exited, its database is unlocked and its port is closed. */
export async function stopEtcd(host: MemberHost): Promise<void> {
  const { kind, id } = host.etcd.service;
  const stop = kind === 'pod' ? 'stop_pod "$id"; end_pods etcd etcd_processes' : 'stop_unit "$id"';
  await host.change(`${stop}; ! etcd_runs || fail "$id was stopped, but an etcd still runs on $data"`, { id });
  if ((await probePort(host.ports.peer)) === 'refuses') return;
  const { url } = host.ports.peer;
  throw failedOn(host.shell, {
    en: `${id} was stopped, but it could not be confirmed that nothing listens at ${url} any more`,
    zh: `已停止 ${id}，但未能确认 ${url} 已关闭`,
  });
}

export async function startService(host: MemberHost, { kind, id }: HostService): Promise<void> {
  await host.change(`start_${kind} "$id"`, { id });
}

/**
 * Starts the Kubernetes control plane of a host. The controllers are started only after the API server is ready, so that they do not act on
 * incomplete data. If etcd has no quorum, `wait` is undefined, and all components are started without waiting.
 */
export async function startKubernetes(host: MemberHost, wait: Wait | undefined): Promise<void> {
  for (const service of kubernetesOf(host)) {
    await startService(host, service);
    if (wait === undefined || programOf(service) !== API_SERVER) continue;
    const flags = flagsOfWords(service.words);
    // Probe the API server with its own kubelet client certificate. The API server accepts that certificate even if it rejects anonymous
    // requests.
    const paths = ['certificate', 'key'].map((part) => service.onHost(flags.get(`kubelet-client-${part}`) ?? '/'));
    const files = await readHostFiles(host.shell, flags.get('anonymous-auth') === 'false' ? paths : [], wait.signal);
    const [cert, key] = paths.map((path = '') => files.get(path));
    // A wildcard address is reached at loopback, and an IPv6 address needs brackets in a URL.
    const address = (flags.get('bind-address') ?? '::')
      .replace(/^(?:0\.0\.0\.0|::)$/, '127.0.0.1')
      .replace(/.*:.*/, '[$&]');
    const port = ownPort(host.shell, `https://${address}:${flags.get('secure-port') ?? 6443}`, { cert, key });
    await awaitService(host, service, wait, async () => (await getFromPort(port, '/readyz'))?.statusCode === 200);
  }
}

export async function awaitEtcd(
  host: MemberHost,
  wait: Wait,
  isReady: (seen: RunningCluster) => boolean,
): Promise<void> {
  await awaitService(host, host.etcd.service, wait, async () => {
    const seen = await fetchMemberList(host);
    return seen !== undefined && isReady(seen);
  });
}

/** Polls until a service is ready. Fails after the timeout, or earlier if the host becomes unreachable or the systemd unit has failed. */
export async function awaitService(
  host: MemberHost,
  service: HostService,
  { timeoutMs, signal }: Wait,
  isReady: () => Promise<boolean>,
): Promise<void> {
  const beganMs = performance.now();
  for (let checkedMs = 0; !(await isReady());) {
    const waitedMs = performance.now() - beganMs;
    if (waitedMs > timeoutMs) {
      const seconds = Math.round(timeoutMs / 1_000);
      throw notReady(host, service, { en: `is not ready after ${seconds} s`, zh: `在 ${seconds} 秒后仍未就绪` });
    }
    if (waitedMs - checkedMs > HOST_CHECK_MS) {
      checkedMs = waitedMs;
      // A pod has no state to check. The no-op `:` still fails if the host is unreachable.
      const check = service.kind === 'unit' ? 'systemctl is-failed -- "$id" || :' : ':';
      const state = await host.change(check, { id: service.id });
      if (state === 'failed\n') throw notReady(host, service, { en: 'has failed', zh: '启动失败' });
    }
    await pause(Math.min(POLL_MS_MIN + waitedMs / 10, POLL_MS_MAX), signal);
  }
}

function notReady({ shell: { label } }: MemberHost, service: HostService, { en, zh }: LocalizedText): EtcdOpsError {
  const name = programOf(service);
  const log = service.kind === 'unit' ? `journalctl -u ${service.id}` : `tail /var/log/pods/*/${name}/*.log`;
  return new EtcdOpsError('ETCD_UNREACHABLE', {
    message: { en: `${label}: ${name} ${en}`, zh: `${label}：${name} ${zh}` },
    remedy: {
      en: `Run \`${log}\` on that host to find the cause. Then run the same command again.`,
      zh: `在该主机上执行 \`${log}\` 可查看原因。然后重新执行同一命令。`,
    },
  });
}
