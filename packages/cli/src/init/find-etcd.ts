import { fetchV2Names } from '@etcd-ops/actions/recover';
import { localShell, inspectContainers, inspectHost, type HostFacts } from '@etcd-ops/actions/hosts';
import { v2Warning } from '@etcd-ops/actions/restore';
import { EtcdOpsError, isEtcdOpsError, orError } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import { warningTexts, type LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { sharesAddress } from '../store/recorded-etcd.ts';
import { chooseContainer } from './choose-container.ts';
import type { InitContext } from './init-context.ts';

/** The timeout is short because `init` is interactive, and also runs while etcd is down. */
const ETCD_TIMEOUT_MS = 10_000;
const KUBERNETES_KEY = '/registry/namespaces/kube-system';
const NAME_USER = {
  en: 'Specify an etcd user that has the root role, with --etcd-username and --etcd-password-file.',
  zh: '请用 --etcd-username 与 --etcd-password-file 指定拥有 root 角色的用户。',
};

export interface RunningEtcd {
  clusterId: bigint;
  members: string[];
  revision: number;
  databaseBytes?: number | undefined;
  hasKubernetesKeys?: boolean;
}

interface FoundEtcd {
  /** How etcd is run on this machine, such as `unit` (systemd), `container` or `none`. */
  way: HostFacts['way'];
  client?: HostFacts['client'];
  container?: string;
  etcd?: HostFacts['etcd'];
}

/**
 * Detects for `init` how etcd runs on this machine. Its endpoint and certificates are added to the draft of the configuration file, unless
 * the user has specified endpoints. With `mayOnlyRead`, the machine can become a workstation, so an unusable container is not an error.
 */
export async function findEtcd(context: InitContext, mayOnlyRead = false): Promise<FoundEtcd> {
  const { draft } = context;
  const facts = await inspectMachine(context, mayOnlyRead);
  if (facts.client === undefined || draft.has('endpoints')) return facts;
  const { endpoints, tls } = facts.client;
  draft.set('endpoints', endpoints.slice(0, 1));
  draft.setDefault('cacert', tls?.caFile);
  if (!draft.has('cert', 'key')) {
    draft.setDefault('cert', tls?.certFile);
    draft.setDefault('key', tls?.keyFile);
  }
  return facts;
}

/**
 * Returns a note that says where the address and the TLS files of etcd came from. The user needs it because the etcd of this machine may
 * have nothing to do with the backups.
 */
export function describeDetected({ way, client, container, etcd }: FoundEtcd): LocalizedText | undefined {
  if (client === undefined) return undefined;
  // The id of a plain process is `/proc/<pid>`, and only the pid is shown.
  const source = `${way} ${container ?? etcd?.service.id.replace(/^\/proc\//, '') ?? ''}`.trim();
  return {
    en: `The address and the TLS files were taken from the etcd that runs on this machine (${source}). To only read the backups here, add --role workstation. To back up another etcd, pass --endpoints.`,
    zh: `地址与 TLS 文件取自本机运行的 etcd（${source}）。若本机只需读取备份，请加上 --role workstation；若要备份其他 etcd，请给出 --endpoints。`,
  };
}

async function inspectMachine(context: InitContext, mayOnlyRead: boolean): Promise<FoundEtcd> {
  const { signal } = context;
  const host = await inspectHost(localShell(), { signal });
  // A Kubernetes distribution such as k3s embeds its own etcd, so other etcd containers on the host are ignored.
  if (host.etcd === undefined && host.way !== 'container') {
    return host;
  }
  const container = await chooseContainer(context, host, await inspectContainers(localShell(), signal), mayOnlyRead);
  return container === undefined ? host : { way: 'container', client: container.client, container: container.name };
}

/** Connects to etcd in the same way as the daemon will, and prompts for a user if etcd requires one. A failure is returned, not thrown. */
export async function tryEtcd(context: InitContext): Promise<RunningEtcd | EtcdOpsError> {
  const { draft, ask } = context;
  if (draft.has('etcdUsername') && !draft.has('etcdPasswordFile')) {
    const user = draft.get('etcdUsername')!;
    const password = await ask.secret({ en: `What is the password of ${user}?`, zh: `${user} 的密码是什么？` });
    if (password !== undefined) draft.setSecret('etcdPasswordFile', password);
  }
  const etcdOrError = await orError(() => readEtcd(context));
  // If etcd requires a login and no user is set yet, ask for one and try again.
  if (!isEtcdOpsError(etcdOrError, 'ETCD_AUTH') || draft.has('etcdUsername')) return etcdOrError;
  draft.setDefault(
    'etcdUsername',
    await ask.text({ en: 'Which etcd user has the root role?', zh: 'etcd 的哪个用户拥有 root 角色？' }),
  );
  return draft.has('etcdUsername')
    ? await tryEtcd(context)
    : new EtcdOpsError('ETCD_AUTH', { message: failureTexts(etcdOrError).message, remedy: NAME_USER });
}

async function readEtcd({ draft, signal }: InitContext): Promise<RunningEtcd> {
  const access = etcdAccess(clusterFromOptions(await draft.options()));
  await using etcd = await EtcdCluster.connect(
    { ...access, connectTimeoutMs: ETCD_TIMEOUT_MS, requestTimeoutMs: ETCD_TIMEOUT_MS },
    { signal },
  );
  const { head, member } = await etcd.chooseForWatch({ signal });
  // `checkRights` returns the permissions that are missing.
  if ((await etcd.checkRights({ signal })).length > 0) {
    throw new EtcdOpsError('ETCD_AUTH', {
      message: { en: 'This etcd user does not have permission to take backups', zh: 'etcd 不允许该用户进行备份' },
      remedy: NAME_USER,
    });
  }
  return {
    clusterId: etcd.clusterId,
    revision: head.revision,
    databaseBytes: (await member.status({ signal }).catch(() => undefined))?.dbBytes,
    hasKubernetesKeys: await member.hasKey(Buffer.from(KUBERNETES_KEY), { signal }),
    members: (await etcd.memberList({ signal })).map(({ name }) => name),
  };
}

/** Adds a warning to the plan if etcd has keys of the v2 API, because backups do not include them. */
export async function warnOfV2Keys({ draft, warnings, signal }: InitContext): Promise<void> {
  const { endpoints, tls } = etcdAccess(clusterFromOptions(await draft.options()));
  const answers = await Promise.all(endpoints.map((endpoint) => fetchV2Names(endpoint, tls)));
  const index = answers.findIndex((names = []) => names.length > 0);
  if (index < 0) return;
  const { etcd, hostname } = await inspectHost(localShell(), { signal });
  // The warning suggests a command for the data directory. If etcd does not run on this host, it shows a placeholder.
  const oldData =
    etcd?.dataDir !== undefined && sharesAddress([...etcd.listenClientUrls, ...etcd.clientUrls], endpoints)
      ? { host: hostname, dataDir: etcd.dataDir, walDir: etcd.flags.has('wal-dir') ? etcd.walDir : undefined }
      : { host: endpoints[index]!, dataDir: 'DATA_DIR' };
  warnings.push(warningTexts(v2Warning(answers[index]!, oldData)));
}
