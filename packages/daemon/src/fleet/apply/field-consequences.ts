import { isDeepStrictEqual } from 'node:util';
import { encryptionDigest, inheritsEncryption, type ClusterSpec } from '@etcd-ops/bus';
import { describeDuration, describeStoreSpec, fingerprintOf, readRecipients, storeLocationKey } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { formatBytes, fullsAndDeltas, type LocalizedText } from '@etcd-ops/texts';
import { etcdWarnings } from '../cluster-warnings.ts';
import type { RetainedStore, StoreInspector } from './inspect-stores.ts';

export interface SpecChange {
  before: ClusterSpec;
  after: ClusterSpec;
  stores: Pick<StoreInspector, 'readBackups' | 'countRemovals'>;
}

type Explain = (change: SpecChange) => LocalizedText[] | Promise<LocalizedText[]>;

const appliesFromNextTask: Explain = () => [
  {
    en: 'The services use the new settings for all tasks that start from now on.',
    zh: '各服务从下一个任务起使用新设置。',
  },
];

/** Explains the change of each field of a spec. The type makes the compiler require an entry for every new field. */
const CONSEQUENCES: Record<Exclude<keyof ClusterSpec, 'name' | 'version'>, Explain> = {
  endpoints: explainConnection,
  tls: explainConnection,
  auth: explainConnection,
  maintenanceAuth: explainConnection,
  store: explainStore,
  snapshots: explainSnapshots,
  encryption: explainEncryption,
  // If the keys change too, their entry explains both changes.
  encrypt: (change) =>
    (change.before.encryption ?? change.after.encryption) === undefined ? explainEncryption(change) : [],
  requireEncryptionChoice: appliesFromNextTask,
  identityFile: ({ before: { identityFile } }) => [
    identityFile === undefined
      ? {
          en: 'The restorer services need this key file on their hosts.',
          zh: 'restorer 所在的主机上需要有该密钥文件。',
        }
      : {
          en: `The restorer services no longer read ${identityFile}. They can therefore no longer restore, verify or merge any backup that needs a key from this file.`,
          zh: `restorer 不再读取 ${identityFile}。只能用其中密钥打开的备份，缺少这些密钥就无法恢复、验证或合并。`,
        },
  ],
  retention: ({ before, after, stores }) => explainRetention(before, after, stores),
  destinations: explainDestinations,
  defrag: explainToggle(
    'defrag',
    {
      en: 'The members are defragmented on this schedule. Each member is blocked while it is being defragmented.',
      zh: '各成员将按该计划整理碎片，整理期间该成员会被阻塞。',
    },
    {
      en: 'The members are no longer defragmented, so their database files do not shrink.',
      zh: '不再整理成员的碎片，其文件不会缩小。',
    },
  ),
  proof: explainToggle(
    'proof',
    { en: 'The restorer services run test restores on this schedule.', zh: 'restorer 将按该计划执行恢复测试。' },
    {
      en: 'Scheduled test restores stop, so a damaged backup may go unnoticed until you need to restore it.',
      zh: '定时恢复测试停止，损坏的备份可能到恢复时才被发现。',
    },
  ),
  merging: explainToggle(
    'merging',
    {
      en: 'The restorer services merge small deltas (incremental backups) into larger files.',
      zh: 'restorer 将合并小的增量备份。',
    },
    {
      en: 'Small deltas (incremental backups) are no longer merged, so a restore has to read more files.',
      zh: '不再合并小的增量备份，恢复时要读取更多对象。',
    },
  ),
  compaction: ({ after }) => [
    after.compaction === undefined
      ? {
          en: 'etcd-ops no longer compacts this etcd. The history in etcd keeps growing unless another program compacts it.',
          zh: '不再压缩该 etcd 的历史；若没有其他程序压缩，历史将持续增长。',
        }
      : {
          en: 'etcd-ops compacts old revisions in etcd, but only after they have been backed up. After that, clients cannot read or watch the compacted revisions.',
          zh: '更早的历史写入存储后即在 etcd 中压缩，此后客户端无法再读取或监听。',
        },
  ],
  deletionAlarm: () => [
    {
      en: 'From now on, these rules decide which deletions raise an alarm.',
      zh: '此后的删除是否告警，由这些规则决定。',
    },
  ],
  timeouts: appliesFromNextTask,
  timezone: async ({ before, after, stores }) => [
    {
      en: `Schedules and the calendar days of the retention policy use the time zone ${after.timezone}.`,
      zh: `各计划以及保留策略的日期按 ${after.timezone} 计算。`,
    },
    ...(await explainRetention(before, after, stores)),
  ],
  eventBytesMax: ({ after }) => {
    const size = formatBytes(after.eventBytesMax);
    return [
      {
        en: `While the store is unreachable, changes are queued, and capture pauses once this backlog reaches ${size}. A single revision larger than this limit cannot be captured.`,
        zh: `存储不可用时，变更累积到 ${size} 后捕获暂停。大于该值的 revision 无法捕获。`,
      },
    ];
  },
  takeOver: ({ after: { takeOver } }) => [
    takeOver === undefined
      ? {
          en: 'If this cluster has already taken over the repository, removing takeOver does not undo the takeover.',
          zh: '已经完成的接管不会被撤销。',
        }
      : {
          en: `The backups of this cluster may be blocked (fenced), because another daemon or fleet uses the same repository. If that block has the ID ${takeOver}, this cluster takes over the repository once the other daemon or fleet has stopped writing.`,
          zh: `若本集群的隔离标识为 ${takeOver}，则在另一个守护进程或多集群部署停止写入后接管该仓库。`,
        },
  ],
  labels: () => [
    {
      en: 'From now on, label selectors are matched against the new labels.',
      zh: '按标签选择集群的地方将使用新标签。',
    },
  ],
  managedBy: ({ before }) => [
    backupOfCluster(before) === undefined
      ? {
          en: 'This cluster was registered by `cluster add` or `fleet rebuild`. From now on, this configuration file manages the cluster.',
          zh: '该集群原由 `cluster add` 或 `fleet rebuild` 登记，现改由此文件管理。',
        }
      : {
          en: 'This cluster was registered by an EtcdBackup resource. From now on, this configuration file manages the cluster, and the Kubernetes operator rejects the EtcdBackup.',
          zh: '该集群原由 EtcdBackup 登记，现改由此文件管理；operator 随后会拒绝该资源。',
        },
  ],
};

/** Describes the consequences of each changed field of a spec, without duplicates, for the plan of `apply`. */
export async function explainChange(change: SpecChange): Promise<LocalizedText[]> {
  const fields = Object.keys(CONSEQUENCES) as (keyof typeof CONSEQUENCES)[];
  const changed = fields.filter((field) => !isDeepStrictEqual(change.before[field], change.after[field]));
  const texts = new Map<string, LocalizedText>();
  for (const explain of new Set(changed.map((field) => CONSEQUENCES[field]))) {
    for (const text of await explain(change)) texts.set(text.en, text);
  }
  return [...texts.values()];
}

/**
 * Describes the consequences of `cluster edit`. Unlike `apply`, it warns of only two things: backups that remain in a store that the
 * cluster stops using, and backups that need a different decryption key.
 */
export async function explainEdit(change: SpecChange): Promise<LocalizedText[]> {
  const { before, after } = change;
  return [
    ...(storeLocationKey(before.store) === storeLocationKey(after.store) ? [] : await explainStore(change)),
    ...(encryptionDigest(before) === encryptionDigest(after) ? [] : await explainEncryption(change)),
  ];
}

/** Describes the backups that the fleet stops managing: in which store they remain, and which keys decrypt them. */
export async function explainLeftBehind(spec: ClusterSpec, stores: SpecChange['stores']): Promise<LocalizedText[]> {
  const stored = await stores.readBackups(spec);
  const count = stored && fullsAndDeltas(stored.fulls, stored.deltas);
  const location = describeStoreSpec(spec.store);
  const keys = describeKeys([...(stored?.recipients ?? []), await readFingerprints(spec)]);
  return [
    {
      en: `The backups of ${spec.name}${count ? ` (${count.en})` : ''} stay in ${location}, but retention and test restores no longer apply to them. To restore these backups, pass their store to \`etcd-ops restore\`.`,
      zh: `${spec.name} 的备份${count ? `（${count.zh}）` : ''}留在 ${location}，不再清理或验证。要恢复它们，请向 \`etcd-ops restore\` 指定该存储。`,
    },
    ...(keys === undefined
      ? []
      : [
          {
            en: `To decrypt these backups, you need the private key of ${keys.en}.`,
            zh: `解密它们需要 ${keys.zh} 的密钥。`,
          },
        ]),
  ];
}

function explainToggle(field: 'defrag' | 'proof' | 'merging', on: LocalizedText, off: LocalizedText): Explain {
  return (change) => {
    const { enabled } = change.after[field];
    return enabled === change.before[field].enabled ? appliesFromNextTask(change) : [enabled ? on : off];
  };
}

async function explainConnection({ before, after }: SpecChange): Promise<LocalizedText[]> {
  const texts = [
    {
      en: 'The services reconnect with the new settings. If they reach the same etcd cluster as before, they continue the existing backups.',
      zh: '各服务将重新连接；若仍是同一个 etcd，则接着原有备份继续。',
    },
  ];
  if (!after.endpoints.some((endpoint) => before.endpoints.includes(endpoint))) {
    texts.push({
      en: 'All endpoints are replaced. If the new endpoints belong to a different etcd cluster, give it a different name, because each repository holds the backups of only one cluster.',
      zh: '原有的 endpoint 全部被替换。若这是另一个 etcd，请换一个名称，因为一个备份仓库只属于一个集群。',
    });
  }
  return [...texts, ...(await etcdWarnings(after, { check: false }))];
}

async function explainStore(change: SpecChange): Promise<LocalizedText[]> {
  const { before, after, stores } = change;
  if (storeLocationKey(before.store) === storeLocationKey(after.store)) return await appliesFromNextTask(change);
  const location = describeStoreSpec(after.store);
  // A destination that becomes the primary store changes from its own retention policy to that of the cluster.
  const promoted = before.destinations?.find(({ store }) => storeLocationKey(store) === storeLocationKey(after.store));
  const oldBecomesCopy =
    after.destinations?.some(({ store }) => storeLocationKey(store) === storeLocationKey(before.store)) === true;
  return [
    {
      en: `New backups go to ${location}, and existing backups are not moved there. The restorer services cannot restore this cluster until the new store has a full snapshot.`,
      zh: `新的备份写入 ${location}，已有备份不会迁移。该存储有了全量备份之后，各服务才能再次恢复。`,
    },
    ...(promoted === undefined
      ? []
      : await explainRetention({ ...before, retention: promoted.retention }, after, stores)),
    ...(oldBecomesCopy ? [] : await explainLeftBehind(before, stores)),
  ];
}

async function explainSnapshots(change: SpecChange): Promise<LocalizedText[]> {
  const [before, after] = [change.before.snapshots, change.after.snapshots];
  if (before.deltaPeriodMs === after.deltaPeriodMs) return await appliesFromNextTask(change);
  const period = describeDuration(after.deltaPeriodMs);
  return [
    after.deltaPeriodMs === 0
      ? {
          en: 'Deltas (incremental backups) are turned off, so from now on you can restore only to the points in time of full snapshots.',
          zh: '增量备份停止，此后只能恢复到各全量备份的时间点。',
        }
      : { en: `Changes are uploaded to the store every ${period}.`, zh: `变更每 ${period} 上传到存储一次。` },
  ];
}

async function explainEncryption(change: SpecChange): Promise<LocalizedText[]> {
  const { before, after, stores } = change;
  if (encryptionDigest(before) === encryptionDigest(after)) return await appliesFromNextTask(change);
  if (inheritsEncryption(after)) {
    return [
      {
        en: 'New backups are encrypted with the public keys that the repository records, if it records any. To turn encryption off, set `encrypt: false`.',
        zh: '若仓库中记录了公钥，新的备份会用这些公钥加密。若要关闭加密，请设置 `encrypt: false`。',
      },
    ];
  }
  const texts = [
    after.encryption === undefined
      ? {
          en: 'New backups are NOT ENCRYPTED. The scheduler immediately requests the first unencrypted full snapshot.',
          zh: '新的备份不再加密；scheduler 会立即安排一次全量备份。',
        }
      : {
          en: 'The scheduler requests a full snapshot that is encrypted to the new recipients (public keys). The restorer services need the private key of one of these recipients.',
          zh: 'scheduler 会为新的接收者安排一次全量备份。restorer 需要其中一个接收者的密钥。',
        },
  ];
  const storedKeySets = (await stores.readBackups(before))?.recipients ?? [];
  // Settings without keys may have inherited the repository's.
  if (before.encryption === undefined && after.encryption !== undefined && !storedKeySets.at(-1)?.length) {
    texts.push({
      en: 'Earlier backups stay unencrypted until they are removed.',
      zh: '此前的备份在删除之前仍是未加密的。',
    });
  }
  const newKeys = await readFingerprints(after);
  const oldKeySets = [...storedKeySets, await readFingerprints(before)];
  // A host that restores backups may have just one of the new decryption keys, and etcd-ops cannot tell which. So a backup still needs its
  // old key, unless each of the new keys can decrypt that backup.
  const keys = describeKeys(
    oldKeySets.filter((set) => newKeys.length === 0 || !newKeys.every((one) => set.includes(one))),
  );
  if (keys !== undefined) {
    texts.push({
      en: `Earlier backups still need the old key of ${keys.en}. Keep that key until those backups are deleted, and leave it installed on the restorer services.`,
      zh: `此前的备份仍需要 ${keys.zh} 的旧密钥。在这些备份删除之前，请保留它，restorer 上也要保留。`,
    });
  }
  return texts;
}

/** Returns the fingerprints of a spec's age recipients. If this host cannot read the recipients file, its path is shown instead. */
async function readFingerprints({ encryption }: ClusterSpec): Promise<readonly string[]> {
  if (encryption === undefined) return [];
  const { recipients = [], recipientsFile = [] } = encryption;
  const read = await readRecipients(encryption).catch(() => undefined);
  return read?.fingerprints ?? [recipients.map(fingerprintOf), recipientsFile].flat();
}

/**
 * Lists the keys that are needed to decrypt all backups, in the form "A or B, and of C". Each entry of `sets` has the recipients for which
 * a group of backups was encrypted. The private key of any one of those recipients decrypts that group.
 */
function describeKeys(sets: readonly (readonly string[])[]): LocalizedText | undefined {
  const used = sets.filter((set) => set.length > 0);
  const joined = (or: string, and: string): string =>
    [...new Set(used.map((set) => set.toSorted().join(or)))].join(and);
  return used.length === 0 ? undefined : { en: joined(' or ', ', and of '), zh: joined(' 或 ', '，以及 ') };
}

async function explainRetention(
  before: RetainedStore,
  after: RetainedStore,
  stores: SpecChange['stores'],
): Promise<LocalizedText[]> {
  const location = describeStoreSpec(after.store);
  const removed = await stores.countRemovals(before, after);
  if (removed === undefined) {
    return [
      {
        en: `Backups in ${location} that the new retention policy does not keep are deleted permanently. The number of these backups is unknown, because this host cannot read any backups in that store.`,
        zh: `${location} 中新保留策略不再保留的备份将被永久删除。本机读不到那里的备份，因此数量未知。`,
      },
    ];
  }
  if (removed.fulls + removed.deltas === 0) {
    return [
      {
        en: `The new retention policy keeps every existing backup in ${location} that the old policy keeps.`,
        zh: `${location} 的现有备份中，原策略保留的备份，新策略也都保留。`,
      },
    ];
  }
  const count = fullsAndDeltas(removed.fulls, removed.deltas);
  return [
    {
      en: `The new retention policy DELETES ${count.en} in ${location} that the old policy keeps.`,
      zh: `新的保留策略将永久删除 ${location} 中原本保留的 ${count.zh}。`,
    },
  ];
}

async function explainDestinations(change: SpecChange): Promise<LocalizedText[]> {
  const { before, after, stores } = change;
  const texts: LocalizedText[] = [];
  // Returns the spec itself if `store` is its primary store, or else the destination with that store.
  const findStoreIn = (spec: ClusterSpec, store: ClusterSpec['store']) =>
    [spec, ...(spec.destinations ?? [])].find((one) => storeLocationKey(one.store) === storeLocationKey(store));
  for (const { store } of before.destinations ?? []) {
    if (findStoreIn(after, store) !== undefined) continue;
    const location = describeStoreSpec(store);
    texts.push(
      { en: `Backups are no longer copied to ${location}.`, zh: `停止复制到 ${location}。` },
      ...(await explainLeftBehind({ ...before, store }, stores)),
    );
  }
  for (const { store, retention } of after.destinations ?? []) {
    const old = findStoreIn(before, store);
    const location = describeStoreSpec(store);
    // The destination is new, or was the primary store until now.
    if (old === undefined || old === before) {
      texts.push({
        en: `The backups are copied to ${location}, where the retention policy of that copy destination applies.`,
        zh: `备份将复制到 ${location}，并按该复制目标的保留策略清理。`,
      });
    }
    if (old !== undefined && !isDeepStrictEqual(old.retention, retention)) {
      texts.push(
        ...(await explainRetention({ ...before, retention: old.retention }, { ...after, store, retention }, stores)),
      );
    }
  }
  return texts.length === 0 ? await appliesFromNextTask(change) : texts;
}
