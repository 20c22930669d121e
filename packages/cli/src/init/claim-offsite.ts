import { hostname } from 'node:os';
import { requireWritableStore } from '@etcd-ops/actions/check';
import type { DestinationSpec } from '@etcd-ops/bus';
import {
  copyRepository,
  EtcdOpsError,
  followsOther,
  readReplicaReceipt,
  readReceipts,
  receiptKey,
  replacing,
  type CopyReceipt,
  type ReceiptName,
  type ObjectStore,
} from '@etcd-ops/core';
import { isSameLocation } from '@etcd-ops/daemon/stored-specs';
import { formatTime, shellWord } from '@etcd-ops/texts';
import { identitiesOf } from '../options/packing-options.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { replaceVariables } from '../store/store-env.ts';
import { isEndpointVariable, plannedEnvironment } from './daemon-environment.ts';
import { hasBackup } from './first-backup.ts';
import type { InitContext } from './init-context.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { ReachedStore } from './reach-store.ts';
import { missingAnswer } from './questions.ts';

/** The age at which a copy receipt counts as abandoned. It means two missed renewals, because a daemon renews it every five minutes. */
const ABANDONED_MS = 11 * 60_000;

interface OffsitePlan extends ChosenCluster, ReachedStore {
  offsite?: DestinationSpec | undefined;
}

/**
 * Protects production's off-site copy during `init`. A host that only runs a recovery drill must not write to that copy, neither as its
 * primary store nor as its off-site store. A host that really replaces production takes over the off-site copy by writing copy receipts.
 * Returns the receipts to write, as a map from object key in the primary store to receipt.
 */
export async function planTakeover(
  context: InitContext,
  { store: source, storeSpec, stored, name: cluster, offsite, isMove }: OffsitePlan & { isMove: boolean },
): Promise<Map<ReceiptName, CopyReceipt>> {
  const { given, draft, signal } = context;
  const receipts = new Map<ReceiptName, CopyReceipt>();
  // A receipt counts as this host's own only if `init` has already set up this host with an off-site copy.
  const ownHost = draft.earlier.has('offsiteBucket') && draft.earlier.has('standby') ? hostname() : undefined;
  const [formerName = cluster] = draft.earlier.get('clusterName') ?? [];
  // A new cluster name must not be added to a saved store that is the off-site copy of the former cluster.
  if (formerName !== cluster && given.bucket === undefined && (await readReplicaReceipt(source, formerName, signal))) {
    const message = {
      en: `The store in the saved settings is the off-site copy of ${formerName}, so the new cluster needs a different store`,
      zh: `已保存的存储是 ${formerName} 的异地副本，因此新集群需要另一个存储`,
    };
    throw missingAnswer(message, '--bucket');
  }
  // Case 1: the primary store is itself an off-site copy. This host takes it over by marking its receipt as promoted.
  const replicaReceipt = await readReplicaReceipt(source, cluster, signal);
  if (replicaReceipt !== undefined) {
    requireAbandoned(context, source, { cluster, receipt: replicaReceipt, isOwn: replicaReceipt.host === ownHost });
    receipts.set(
      { cluster },
      {
        ...replicaReceipt,
        sequence: replicaReceipt.sequence + 1,
        host: hostname(),
        isPromoted: true,
      },
    );
  }
  if (offsite === undefined) return receipts;
  // Case 2: the off-site store already has backups of this cluster, so this host must be entitled to continue them.
  // Ignore a store endpoint in the shell's environment variables, because it may belong to the primary store and not to the off-site store.
  using _variables = replaceVariables(plannedEnvironment(context), isEndpointVariable);
  await using target = await openGivenStore(offsite.store);
  if (!(await hasBackup(target, cluster, signal))) return receipts;
  const copyReceipts = await readReceipts({ source, target, cluster, signal, destination: offsite.name });
  if (await hasBackup(source, cluster, signal)) {
    // A dry run of the copy fails if the target contains the backups of a different cluster.
    const identities = async () => await identitiesOf(await draft.options());
    await copyRepository({ source, target, cluster, signal, identities, dryRun: true });
  } else if (!isMove || followsOther(copyReceipts, ownHost)) throw otherBackupsError(target, cluster);
  // `followsOther` means that the off-site copy was last updated from another primary store.
  if (!followsOther(copyReceipts, ownHost)) {
    // A matching copy receipt does not prove that this is production's primary store. A duplicate of that store holds an identical receipt
    // until production makes its next off-site copy.
    const isMoved = stored?.spec === undefined ? isMove : !isSameLocation(stored.spec.store, storeSpec);
    const isReplacement = given.overwrite && storeSpec.provider === 'Local' && !draft.earlier.has('standby');
    if ((isMoved || isReplacement) && given.offsiteBucket === undefined) {
      throw mayBeDrillError(draft.get('offsiteBucket')!);
    }
    return receipts;
  }
  // Take over the copy by adopting its receipt, once the other store has stopped updating it.
  requireAbandoned(context, target, { cluster, receipt: copyReceipts.received!, isOwn: false });
  return receipts.set(
    { cluster, destination: offsite.name },
    replacing(copyReceipts.sent, { ...copyReceipts.received!, pins: [] }),
  );
}

/** Tests write access to a remote off-site store. A local directory is created later, for the user of the service. */
export async function probeOffsite(
  { name: cluster, offsite }: OffsitePlan,
  { warnings, signal }: InitContext,
): Promise<void> {
  if (offsite === undefined || offsite.store.provider === 'Local') return;
  await using store = await openGivenStore(offsite.store);
  const found = await requireWritableStore(store, { cluster, spec: offsite.store, signal });
  warnings.push(...found.map(({ en, zh }) => ({ en: `Off-site store: ${en}`, zh: `异地存储：${zh}` })));
}

/** Refuses a takeover unless the user has confirmed it with --overwrite and --offsite-bucket, and the receipt is abandoned or our own. */
function requireAbandoned(
  { given }: InitContext,
  { description: location }: ObjectStore,
  { cluster, receipt: { host, startedAt, position }, isOwn }: { cluster: string; receipt: CopyReceipt; isOwn: boolean },
): void {
  const abandonedAtMs = isOwn ? 0 : Date.parse(startedAt) + ABANDONED_MS;
  if (given.overwrite && given.offsiteBucket !== undefined && Date.now() >= abandonedAtMs) return;
  const [updatedAt, abandonedAt, key] = [
    formatTime(startedAt),
    formatTime(new Date(abandonedAtMs).toISOString()),
    receiptKey(cluster, undefined, position?.generation),
  ];
  const wait =
    Date.now() >= abandonedAtMs
      ? { en: '', zh: '' }
      : {
          en: ` To replace ${host}, wait until ${abandonedAt}, or first delete ${key} from the off-site copy.`,
          zh: `这须等到 ${abandonedAt} 之后，或先删除副本中的 ${key}。`,
        };
  throw new EtcdOpsError('REPOSITORY_IN_USE', {
    message: {
      en: `${location} is the off-site copy of another store, and ${host} last updated it at ${updatedAt}`,
      zh: `${location} 是另一个存储的异地副本，${host} 最近一次于 ${updatedAt} 更新`,
    },
    remedy: {
      en: `To restore from this copy, add --role workstation. For a recovery drill, use a separate --bucket and --offsite-bucket none. If this host replaces ${host}, add --overwrite, and set --offsite-bucket either to the location of the new copy or to "none".${wait.en}`,
      zh: `若只需恢复，请加上 --role workstation；演练请使用单独的 --bucket，并加上 --offsite-bucket none。若本机要取代 ${host}，请加上 --overwrite，并用 --offsite-bucket 给出副本的位置或 none。${wait.zh}`,
    },
  });
}

function mayBeDrillError(bucket: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `init cannot tell whether this host may write to the off-site copy ${bucket}. The store in --bucket may be the production store, or may be only a duplicate of it`,
      zh: `init 无法判断本机是否可以写入异地副本 ${bucket}。--bucket 所指的存储可能是生产存储，也可能只是它的一份拷贝`,
    },
    remedy: {
      en: `For a recovery drill, add --offsite-bucket none. For production, add --offsite-bucket ${shellWord(bucket)}.`,
      zh: `演练请加上 --offsite-bucket none；生产环境请加上 --offsite-bucket ${shellWord(bucket)}。`,
    },
  });
}

function otherBackupsError({ description: location }: ObjectStore, cluster: string): EtcdOpsError {
  return new EtcdOpsError('STORE_EXISTS', {
    message: {
      en: `${location} has backups of ${cluster}, but the primary store has none`,
      zh: `${location} 中已有 ${cluster} 的备份，而主存储中没有`,
    },
    remedy: {
      en: 'If the primary store was lost, first copy the backups back from the off-site copy; see docs/operations/copies.md#when-the-first-store-is-lost. If each host has its own primary store, each host also needs its own off-site directory, such as --offsite-bucket s3://name/host2.',
      zh: '若主存储已丢失，请先把备份复制回来：docs/zh/operations/copies.md#when-the-first-store-is-lost。拥有独立主存储的主机需要单独的目录，如 --offsite-bucket s3://名称/host2。',
    },
  });
}
