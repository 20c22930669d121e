import { posix } from 'node:path';
import { formatInitialCluster, type MemberSpec } from '@etcd-ops/core';
import { shellLine, shellSequence, shellWord, type LocalizedText } from '@etcd-ops/texts';
import { parseDocument, type ScalarTag } from 'yaml';
import { formatYaml } from '../yaml/index.ts';
import { JOIN_MARK } from './host-functions.ts';
import { awaitEtcd, startService, stopEtcd, stopKubernetes, type Wait } from './host-services.ts';
import type { HostEtcd } from './inspect/inspect-host.ts';
import { readDisk } from './inspect/read-disk.ts';
import { parseManifest } from './inspect/read-pods.ts';
import { isSameMember, type MemberHost, type RunningCluster } from './member-host.ts';
import { hostOfUrl } from './reach/destinations.ts';

/** The temporary configuration file with which a member joins. It is in the data directory, which etcd can read even in a container. */
const JOIN_CONFIG = 'etcd-ops-join.yml';

/** The scripts that start etcd with the temporary manifest or drop-in in `$text`. Their functions are in host-functions.ts. */
const START = {
  pod: 'printf %s "$text" | put "$id"',
  unit: 'drop_ins "$id"; printf %s "$text" | put "$join"; launch_unit "$id"',
};

/**
 * Starts a member that has just been added to the cluster. The member's `--initial-cluster` settings are overridden for this one start.
 * That is enough, because etcd reads those settings only when it has no data. The host's own configuration applies again afterwards. The
 * host's API server stays stopped.
 */
export async function joinHost(host: MemberHost, cluster: RunningCluster, wait: Wait): Promise<void> {
  const { etcd } = host;
  const { kind, id } = etcd.service;
  const self = cluster.members.find((member) => isSameMember(member, host))!;
  await stopKubernetes(host);
  await stopEtcd(host);
  // Keep the data if it is from an interrupted join of this same member. The leader tracks how much of the log the member has, so the
  // member must not lose that log.
  if ((await readDisk(host.shell, etcd, wait.signal)).identity?.memberId !== self.id) {
    const label = `lost-${new Date().toISOString().replaceAll(/[-:]/g, '')}`;
    await host.change('mkdir -p -m 700 "$data"; chown "$owner" "$data/"; set_aside "$label"', { label });
  }
  // Use the ids as the names of the other members. A joining etcd compares only the peer URLs, but requires distinct names.
  const members = cluster.members.map((one) => ({ ...one, name: one === self ? host.name : one.id.toString(16) }));
  const { text, config } = joinSettings(etcd, members);
  // First start: with the settings for joining.
  const file = `"$data/${JOIN_CONFIG}"`;
  if (config !== undefined) await host.change(`printf %s "$config" | put ${file}; chown "$owner" ${file}`, { config });
  await host.change(START[kind as keyof typeof START], { id, text });
  // A member has a name in the member list only once it has started.
  const hasJoined = (seen: RunningCluster): boolean =>
    seen.members.some((one) => one.id === self.id && one.name !== '');
  await awaitEtcd(host, wait, hasJoined);
  // Second start: with the host's own settings. A pod is stopped explicitly instead of waiting for the kubelet to notice the changed
  // manifest, because the restart must be complete before the member is promoted to a voter.
  if (kind === 'pod') await stopEtcd(host);
  if (config !== undefined) await host.change(`rm ${file}`);
  await startService(host, etcd.service);
  await awaitEtcd(host, wait, hasJoined);
}

/** Returns the manifest or systemd drop-in with which a member joins, and a temporary version of etcd's configuration file, if any. */
export function joinSettings(
  { service, flags, configText, name }: HostEtcd,
  members: readonly MemberSpec[],
): { text: string; config: string | undefined } {
  // Discovery flags are cleared, because etcd rejects them together with `--initial-cluster`.
  const discovery = [...flags.keys()].filter((flag) => /^discovery(?:-srv|-token)?$/.test(flag));
  const changes = new Map([
    ['initial-cluster', formatInitialCluster(members)],
    ['initial-cluster-state', 'existing'],
    ...discovery.map((flag): [string, string] => [flag, '']),
  ]);
  // With `logLevel: 'silent'`, the parser ignores everything after the first document, as etcd does.
  const options = { version: '1.1', uniqueKeys: false, logLevel: 'silent' } as const;
  const config = configText === undefined ? undefined : parseDocument(configText, options);
  for (const [key, value] of changes) config?.set(key, value);
  // With a configuration file, the changes are in its temporary version, and only `--config-file` is overridden.
  const overrides = config
    ? [['config-file', posix.join(flags.get('data-dir') ?? `${name}.etcd`, JOIN_CONFIG)] as const]
    : [...changes];
  // If a flag is repeated, etcd uses its last value. But etcd rejects a flag that is also set by an environment variable.
  const words = overrides.map(([flag, value]) => `--${flag}=${value}`);
  const variables = overrides.map(([flag]) => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`);
  const text =
    service.kind === 'pod'
      ? manifestWith(service.text, words, variables)
      : dropInWith([...service.words, ...words], variables);
  return { text, config: config?.toString() };
}

/** The kubelet reads `0644` as an octal number and `yes` as a boolean, as YAML 1.1 does, but leaves times and dates as text. */
const KUBELET_SCALARS: ScalarTag[] = [
  { tag: 'tag:yaml.org,2002:int', default: true, test: /^0[0-7]+$/, resolve: (text) => Number.parseInt(text, 8) },
  { tag: 'tag:yaml.org,2002:bool', default: true, test: /^(?:[Yy](?:es)?|YES|[Oo]n|ON)$/, resolve: () => true },
  { tag: 'tag:yaml.org,2002:bool', default: true, test: /^(?:[Nn]o?|NO|[Oo]ff|OFF)$/, resolve: () => false },
];

function manifestWith(text: string, words: readonly string[], unsetVariables: readonly string[]): string {
  type Container = { command?: string[]; args?: string[]; env?: { name: string }[] | undefined };
  const pod = parseManifest(text, KUBELET_SCALARS) as { spec: { containers: Container[] } };
  const etcd = pod.spec.containers.find(
    ({ command, args }) => posix.basename((command ?? args)?.[0] ?? '') === 'etcd',
  )!;
  etcd.args = [...(etcd.args ?? []), ...words];
  etcd.env = etcd.env?.filter(({ name }) => !unsetVariables.includes(name));
  return `${JOIN_MARK}\n${formatYaml(pod)}`;
}

function dropInWith(words: readonly string[], unsetVariables: readonly string[]): string {
  // Doubling `$` and `%` keeps systemd from expanding them. The empty `ConditionPathExists=` lifts the hold on the unit.
  const command = words.map((word) => JSON.stringify(word).replaceAll(/[$%]/g, '$&$&')).join(' ');
  return `[Unit]
ConditionPathExists=
[Service]
TimeoutStartSec=infinity
UnsetEnvironment=${unsetVariables.join(' ')}
ExecStart=
ExecStart=${command}
`;
}

/** Returns the instructions for `kubeadm join` on a blank host. The user creates the token and the certificate key, which are secrets. */
export function kubeadmSteps({ name, peerUrls }: MemberSpec, healthyHost: MemberHost): LocalizedText {
  const commands = shellSequence([
    `  kubectl --kubeconfig /etc/kubernetes/admin.conf delete node ${shellWord(name)} --ignore-not-found`,
    '  uploaded=$(kubeadm init phase upload-certs --upload-certs)',
    '  kubeadm token create --print-join-command --certificate-key "$(echo "$uploaded" | tail -n 1)"',
  ]);
  const flags = shellLine(['--node-name', name, '--apiserver-advertise-address', hostOfUrl(peerUrls[0]!)]);
  return {
    en: `The host of ${name} has no etcd set up, so you must join it with kubeadm. As root on ${healthyHost.name}, run:\n${commands}\nThis prints a \`kubeadm join\` command. Run it as root on ${name}, with these additional flags:\n  ${flags}\netcd-ops waits until the member has joined.`,
    zh: `${name} 的主机上没有配置 etcd，需要用 kubeadm 将其加入集群。请以 root 在 ${healthyHost.name} 上执行：\n${commands}\n然后以 root 在 ${name} 上执行其输出的 \`kubeadm join\`，并加上：\n  ${flags}\netcd-ops 会等待该成员加入。`,
  };
}
