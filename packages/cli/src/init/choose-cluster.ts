import { EtcdOpsError, newestFullOf, readClusterRecord, readInventory } from '@etcd-ops/core';
import type { StoredConfiguration } from '@etcd-ops/daemon/stored-specs';
import { failureLine } from '@etcd-ops/texts/failures';
import { withNote } from '../failure/with-note.ts';
import { awaitFirstBackup, hasBackup } from './first-backup.ts';
import { describeDetected, findEtcd, tryEtcd, type RunningEtcd } from './find-etcd.ts';
import type { InitContext } from './init-context.ts';
import { missingAnswer } from './questions.ts';
import type { ReachedStore } from './reach-store.ts';
import { requireContinuation } from './require-continuation.ts';

export interface ChosenCluster {
  name: string;
  /** The etcd to back up. A workstation has none. */
  etcd?: RunningEtcd;
  /** The configuration recorded in the bucket. A new cluster has none. */
  stored?: StoredConfiguration | undefined;
  /** The name of the container in which the etcd to back up runs. */
  container?: string | undefined;
  isKubernetes?: boolean;
  /** The bucket has no record of the cluster. */
  isUnclaimed?: boolean;
  /** Another host has created the cluster's record in the bucket, but has not uploaded a backup yet. */
  lacksBackup?: boolean;
}

/** These errors mean that etcd is down, not that its settings are wrong. */
const ETCD_DOWN_CODES = new Set(['ETCD_UNREACHABLE', 'ETCD_TIMEOUT', 'ETCD_NO_LEADER', 'ETCD_NO_LOGIN']);
const NON_KUBERNETES_RUNTIMES = new Set(['unit', 'process', 'container', 'none']);

/**
 * Decides for `etcd-ops init` whether this machine backs up an etcd (role `host`) or only reads its backups (role `workstation`), and which
 * cluster in the bucket it uses. The first host "claims" a new cluster by writing the cluster's record into the bucket.
 * @throws EtcdOpsError USAGE, ETCD_WRONG_CLUSTER, or the connection error of an etcd that must be backed up.
 */
export async function chooseCluster(context: InitContext, reached: ReachedStore): Promise<ChosenCluster> {
  const { given, draft, ask, warnings } = context;
  // Infer the role from the existing configuration file. `init` writes the setting `standby` on every host, but never on a workstation.
  const role = given.role ?? (draft.earlier.has('standby') || given.installService ? 'host' : undefined);
  const givenName = draft.get('clusterName');
  const hasBackups = reached.clusters.some(({ cluster }) => givenName === undefined || cluster === givenName);
  if (role === 'workstation') return await chooseStoredCluster(context, reached);
  const detectsEndpoints = !draft.has('endpoints');
  // Look for an etcd on this machine, unless a host has its endpoints already. The second argument allows a workstation as the outcome.
  const detected =
    role === 'host' && draft.has('endpoints') ? undefined : await findEtcd(context, role === undefined && hasBackups);
  // `way` says how etcd runs, for example as a systemd unit or as a pod of Kubernetes.
  const runtime = detected?.way ?? 'none';
  const mayBeNew = reached.clusters.length === 0 || (draft.has('endpoints') && !hasBackups);
  // Without a role and without a local etcd, this is a workstation, unless the user may be setting up a new cluster.
  if (role === undefined && runtime === 'none' && !mayBeNew) return await chooseStoredCluster(context, reached);

  if (!draft.has('endpoints')) {
    draft.setDefault(
      'endpoints',
      await ask.text({
        en: 'No etcd was found on this machine. What is its client URL?',
        zh: '本机未找到 etcd。它的 URL 是什么？',
      }),
    );
    if (!draft.has('endpoints')) throw reached.denial ?? noEtcdError(draft.get('bucket')!);
  }
  const etcd = await tryEtcd(context);
  // If etcd is down and there are backups to restore, continue as a workstation. Any other failure ends `init`.
  if (etcd instanceof EtcdOpsError) {
    if (role === 'host' || !hasBackups || !ETCD_DOWN_CODES.has(etcd.code)) {
      throw withNote(etcd, detectsEndpoints && detected !== undefined ? describeDetected(detected) : undefined);
    }
    const { en, zh } = failureLine(etcd);
    warnings.push({
      en: `This host will not take backups yet: ${en}. \`etcd-ops status\` shows how to repair etcd. After the repair, run init again.`,
      zh: `本机暂不进行备份：${zh}。\`etcd-ops status\` 会给出修复方法；修复后请再次运行 init。`,
    });
    return await chooseStoredCluster(context, reached);
  }
  const isKubernetes = !NON_KUBERNETES_RUNTIMES.has(runtime);
  const name = givenName ?? (await chooseName(context, reached, etcd)) ?? (isKubernetes ? 'kubernetes' : 'etcd');
  const stored = reached.clusters.find(({ cluster }) => cluster === name);
  const chosen = {
    name,
    etcd,
    container: detected?.container,
    isKubernetes: isKubernetes || etcd.hasKubernetesKeys === true,
  };
  if (stored === undefined) return { ...chosen, isUnclaimed: true };
  await requireContinuation(context, reached.store, chosen);
  if (stored.spec === undefined || (await hasBackup(reached.store, name, context.signal))) return { ...chosen, stored };
  // If an earlier `init` on this host created the cluster's record in the bucket, continue that setup.
  const hasSameRecipients =
    String(draft.earlier.get('encryptionRecipients')) === String(stored.spec.encryption?.recipients);
  if (hasSameRecipients && draft.earlier.has('standby')) return chosen;
  // Otherwise another host is setting up the cluster, so wait for its first backup.
  const lacksBackup = !(await awaitFirstBackup(reached.store, name, context));
  // So far, only the cluster ID could be compared.
  if (!lacksBackup) await requireContinuation(context, reached.store, chosen);
  return { ...chosen, stored, lacksBackup };
}

async function chooseStoredCluster(
  { draft, ask }: InitContext,
  { clusters, denial }: ReachedStore,
): Promise<ChosenCluster> {
  const bucket = draft.get('bucket')!;
  const names = clusters.map(({ cluster }) => cluster);
  if (names.length === 0) throw denial ?? noEtcdError(bucket);
  const name =
    draft.get('clusterName') ??
    (names.length === 1 ? names[0] : await ask.choice({ en: 'Which cluster?', zh: '哪个集群？' }, names));
  const stored = clusters.find(({ cluster }) => cluster === name);
  if (stored !== undefined) return { name: stored.cluster, stored };
  const message = {
    en: `The cluster must be one of those in ${bucket}: ${names.join(', ')}`,
    zh: `集群必须是 ${bucket} 中的一个：${names.join('、')}`,
  };
  throw missingAnswer(message, '--cluster-name');
}

/** Returns the cluster name under which the bucket has this etcd's backups, or asks for a name. Returns undefined for an empty bucket. */
async function chooseName({ ask }: InitContext, reached: ReachedStore, etcd: RunningEtcd): Promise<string | undefined> {
  const names = reached.clusters.map(({ cluster }) => cluster);
  if (names.length === 0) return undefined;
  // All single-member clusters with etcd's default settings have the same cluster id, so only the user can tell them apart.
  for (const name of etcd.members.length > 1 ? names : []) {
    if (await hasClusterId(reached, name, etcd)) return name;
  }
  const known = { en: `The bucket has backups of ${names.join(', ')}`, zh: `bucket 中已有 ${names.join('、')} 的备份` };
  const name = await ask.text({
    en: `${known.en}. What is this cluster called?`,
    zh: `${known.zh}。本集群叫什么名字？`,
  });
  if (name !== undefined) return name;
  throw missingAnswer(
    { en: `${known.en}, so this cluster needs a name`, zh: `${known.zh}，因此本集群需要一个名称` },
    '--cluster-name',
  );
}

/** Returns whether the backups stored under `name` have the cluster ID of this etcd, or have none yet. */
async function hasClusterId({ store }: ReachedStore, name: string, { clusterId }: RunningEtcd): Promise<boolean> {
  const recorded = newestFullOf(await readInventory(store, name))?.manifest ?? (await readClusterRecord(store, name));
  return recorded === undefined || recorded.clusterId === clusterId.toString(16);
}

function noEtcdError(bucket: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `No etcd was found on this machine, and ${bucket} contains no backups`,
      zh: `本机没有可备份的 etcd，${bucket} 中也没有它的备份`,
    },
    remedy: {
      en: 'Run init with sudo on an etcd host, or pass --endpoints. To connect to existing backups, check --bucket.',
      zh: '请在 etcd 主机上用 sudo 运行，或给出 --endpoints。若要访问已有的备份，请检查 --bucket。',
    },
  });
}
