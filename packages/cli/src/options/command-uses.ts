import type { IdleFlags } from './idle-flags.ts';
import { namesMomentOfFile } from './keys-options.ts';
import type { SectionName } from './sections.ts';
import type { Options } from '../store/places.ts';
import { PIN_WORD } from './mirror-options.ts';
import { bypassesDaemon } from '../ui/bypasses-daemon.ts';

export type { Options };

/** The resources that one call of a command uses: a repository, a live etcd or a fleet. `resolveTarget` fills in their options. */
export interface Uses {
  /**
   * How the backups are located when flags are missing. `finds` takes those of the only cluster known on this host, for example from its
   * daemon. `named` takes a known cluster only if --cluster-name names it. `creates` uses only flags and defaults.
   */
  repository?: 'finds' | 'named' | 'creates' | undefined;
  /**
   * Which live etcd is used. `alone` is any cluster, independent of backups. `of-backups` is the cluster that the repository belongs to, so
   * etcdctl's variables cannot name another one. `if-named` is like `of-backups`, but never falls back to the default address.
   */
  etcd?: 'alone' | 'of-backups' | 'if-named' | undefined;
  /**
   * What the command needs from a fleet or daemon. With `runs-command`, the restorers do its work. With `one-cluster`, it asks for the
   * settings of one cluster. With `all-clusters`, it works on every cluster unless one is named.
   */
  fleet?: 'runs-command' | 'one-cluster' | 'all-clusters' | undefined;
  /** What it changes: one of the above, or the place in the first of these options that is set. */
  writes?: 'repository' | 'etcd' | 'fleet' | { options: readonly string[]; otherwise?: string } | undefined;
  /** It compares the ids of the clusters itself, so the known backups may go with other endpoints. */
  checksCluster?: boolean;
  /** It stores a full snapshot before it changes the cluster. */
  backsUpFirst?: boolean;
  /** It asks the members that the backups name, if it finds those. */
  asksRecordedMembers?: boolean;
  /** It maintains or copies a repository, often from cron, so it never leaves the default folder for the backups of a daemon. */
  tendsBackups?: boolean;
  /** The etcd user of --user is also the one that writes the keys. */
  writesAsUser?: boolean;
  /** It takes the state directory of a known cluster only while its daemon runs. */
  needsRunningDaemon?: boolean;
  /** It also takes the NATS of a known daemon. Other commands do without the daemon, and --nats would give their work to a fleet. */
  takesNats?: boolean;
  /** Its standard error is a log for programs, unless it is a terminal. */
  logs?: boolean;
  /** The flags that have no effect in this call. The user is warned if one of them is given. */
  idle?: readonly IdleFlags[];
}

const STORE_BESIDE_FILE: IdleFlags = {
  // The section of the repository also has --temp-dir, in which a packed file is opened.
  options: ['storageProvider', 'bucket', 'clusterName', 'destination', 'layout', 'storeAsOf'],
  sections: ['store'],
  because: { en: 'a file is read, not a repository', zh: '读取的是文件，而不是仓库' },
};
const CACHE = ['cacheDir', 'cacheSize', 'cacheAge'];

const isOn = (options: Options, ...keys: string[]): boolean =>
  keys.some((key) => options[key] !== undefined && options[key] !== false);
const when = <Value>(condition: boolean, value: Value): Value | undefined => (condition ? value : undefined);
const idleIf = (condition: boolean, idle: IdleFlags): IdleFlags[] => (condition ? [idle] : []);

const without = (flag: string, sections: readonly SectionName[] = ['etcd']): IdleFlags => ({
  sections,
  because: {
    en: `without ${flag}, only backups are read, not the running cluster`,
    zh: `未指定 ${flag} 时只读取备份，不访问运行中的集群`,
  },
});

/** Describes what a command uses when it reads moments from a repository, a file or the restorers of a fleet. */
function readsMoments(options: Options, uses: Uses = {}): Uses {
  const isFile = isOn(options, 'fromFile', 'dataDir');
  const isRemote = isOn(options, 'nats');
  const idle = [
    ...(uses.idle ?? []),
    ...idleIf(isFile, STORE_BESIDE_FILE),
    ...idleIf(isRemote, {
      sections: ['store', 'etcd', 'write', 'encryption'],
      options: ['bucket', 'storageProvider', ...CACHE],
      because: {
        en: 'with --nats, the restorers use their own settings',
        zh: '使用 --nats 时，restorer 使用自己的设置',
      },
    }),
  ];
  if (isRemote) return { fleet: 'runs-command', writes: uses.writes, idle };
  return { ...uses, repository: when(!isFile, 'finds'), etcd: isFile ? uses.etcd && 'alone' : uses.etcd, idle };
}

function readsLive(options: Options, isLive: boolean, flag: string): Uses {
  return readsMoments(options, isLive ? { etcd: 'alone' } : { idle: idleIf(!isOn(options, 'nats'), without(flag)) });
}

function get(options: Options): Uses {
  const uses: Uses = isOn(options, 'live') ? { etcd: 'alone' } : readsLive(options, false, '--live');
  const idle = [
    ...(uses.idle ?? []),
    ...idleIf(isOn(options, 'live'), {
      options: [...CACHE, 'destination', 'layout', 'identityFile', 'identityCommand', 'storeAsOf'],
      because: { en: '--live reads no backups', zh: '--live 不读取备份' },
    }),
    ...idleIf(isOn(options, 'countOnly'), {
      options: ['keysOnly', 'printValueOnly', 'hex', 'limit', 'sortBy', 'order'],
      because: { en: '--count-only prints no keys', zh: '--count-only 不输出 key' },
    }),
    ...idleIf(options['output'] !== 'simple', {
      options: ['printValueOnly'],
      because: { en: 'it belongs to the format simple', zh: '它只适用于 simple 格式' },
    }),
  ];
  return { ...uses, idle };
}

function recover(options: Options, [action]: readonly string[]): Uses {
  const idle = idleIf(action !== 'quorum' && action !== 'cluster', {
    options: [
      'keepHistory',
      'quotaBackendBytes',
      'storeAsOf',
      'timeline',
      ...(action === 'undo' ? [] : ['resume', 'restart']),
    ],
    because: {
      en: 'only recover quorum and cluster restore a database',
      zh: '只有 recover quorum 和 cluster 才会恢复数据库',
    },
  });
  if (action === 'space' || (!isOn(options, 'ssh') && (action === 'member' || action === 'quorum'))) {
    const because = { en: 'this call does not work on the hosts', zh: '本次执行不操作主机' };
    idle.push({ options: ['ssh', 'allowOtherCluster'], because });
    return {
      repository: 'finds',
      etcd: 'of-backups',
      fleet: 'one-cluster',
      backsUpFirst: action !== 'quorum',
      writes: when(!isOn(options, 'plan'), 'etcd'),
      idle,
    };
  }
  idle.push({
    options: [
      'endpoints',
      'startFiles',
      'startDataDir',
      'memberConfig',
      'clientUrls',
      'etcdImage',
      'owner',
      'dataDir',
      'pools',
    ],
    because: { en: 'with --ssh, the settings of each host apply', zh: '使用 --ssh 时，以各主机自己的设置为准' },
  });
  return { repository: when(!isOn(options, 'fromFile'), 'finds'), etcd: 'if-named', idle };
}

function diff(options: Options, words: readonly string[]): Uses {
  if (isOn(options, 'kubeconfig')) {
    const because = { en: 'with --kubeconfig, the API server is read', zh: '使用 --kubeconfig 时读取的是 API server' };
    return readsMoments(options, { idle: [{ sections: ['etcd'], because }] });
  }
  const isFileAlone = isOn(options, 'fromFile', 'dataDir') && !namesMomentOfFile(words[0]);
  return readsLive(options, isFileAlone || words.slice(0, 2).some((word) => word.toLowerCase() === 'live'), 'live');
}

/**
 * Describes what `undelete` and `rollback` use.
 * @param idleWithApi Further options that have no effect with --kubeconfig.
 */
function undo(options: Options, idleWithApi: readonly string[]): Uses {
  if (isOn(options, 'kubeconfig') && options['output'] !== 'yaml') {
    const because = { en: 'with --kubeconfig, the API server writes', zh: '使用 --kubeconfig 时由 API server 写入' };
    return readsMoments(options, {
      writes: when(!isOn(options, 'plan'), { options: ['kubeconfig'] }),
      idle: [{ sections: ['etcd', 'write'], options: ['accept', ...idleWithApi], because }],
    });
  }
  if (options['output'] !== 'yaml') {
    return readsMoments(options, {
      etcd: 'of-backups',
      checksCluster: true,
      writesAsUser: true,
      writes: when(!isOn(options, 'plan'), 'etcd'),
    });
  }
  const because = { en: '-o yaml only prints manifests', zh: '-o yaml 只输出清单' };
  return readsMoments(options, {
    idle: [{ sections: ['etcd', 'write'], options: ['overwrite', 'yes', 'kubeconfig'], because }],
  });
}

function idleHistory(options: Options): IdleFlags[] {
  if (isOn(options, 'keepHistory')) {
    const because = { en: '--keep-history decides the history', zh: '历史由 --keep-history 决定' };
    return [{ options: ['autoCompactionMode', 'autoCompactionRetention'], because }];
  }
  return idleIf(!isOn(options, 'autoCompactionRetention'), {
    options: ['autoCompactionMode'],
    because: { en: 'it is the unit of --auto-compaction-retention', zh: '它只是 --auto-compaction-retention 的单位' },
  });
}

function restore(options: Options): Uses {
  const places = { options: ['filesTo', 'toFile', 'dataDir'], otherwise: `${String(options['name'])}.etcd` };
  const isAll = isOn(options, 'allMembers') && !isOn(options, 'dataDir');
  return {
    repository: when(!isOn(options, 'fromFile'), 'finds'),
    writes: when(!isOn(options, 'plan'), isAll ? { options: [], otherwise: '{name}.etcd' } : places),
    idle: [
      ...idleIf(isOn(options, 'filesTo'), {
        sections: ['member', 'change'],
        options: [
          'fromFile',
          'beforeDelete',
          'beforeDeleteNamespace',
          'allowOlder',
          'verify',
          'skipHashCheck',
          'maxFetchers',
        ],
        because: { en: '--files-to restores no data of etcd', zh: '--files-to 不恢复 etcd 的数据' },
      }),
      ...idleIf(isOn(options, 'toFile'), {
        options: ['name', 'initialClusterToken', 'initialAdvertisePeerUrls', 'memberConfig'],
        because: { en: 'a snapshot file has no members', zh: '快照文件中没有成员信息' },
      }),
      ...idleIf(isOn(options, 'allMembers'), {
        options: ['name'],
        because: { en: '--all-members restores every member', zh: '--all-members 会恢复每个成员' },
      }),
      ...idleIf(isOn(options, 'replace'), {
        options: ['safeBump', 'markCompacted', 'clearAlarms'].filter((key) => !isOn(options, key)),
        because: {
          en: '--replace always raises the revision and clears the alarms',
          zh: '--replace 总会提高 revision 并清除告警',
        },
      }),
      ...idleIf(isOn(options, 'fromFile') && !isOn(options, 'filesTo'), STORE_BESIDE_FILE),
      ...idleHistory(options),
    ],
  };
}

function check(options: Options): Uses {
  const because = { en: '--no-etcd leaves the running cluster out', zh: '--no-etcd 不检查运行中的集群' };
  const isWithEtcd = isOn(options, 'etcd');
  const isRehearsed = isOn(options, 'recovery');
  return {
    repository: 'finds',
    etcd: isRehearsed ? 'if-named' : when(isWithEtcd, 'of-backups'),
    takesNats: true,
    idle: [
      ...idleIf(!isWithEtcd && !isRehearsed, { sections: ['etcd'], because }),
      ...idleIf(!isRehearsed, {
        options: ['ssh', 'sudoPasswordFile'],
        because: { en: 'only --recovery logs in on the hosts', zh: '只有 --recovery 才会登录主机' },
      }),
    ],
  };
}

function mirror(options: Options, [action = 'run', end = '']: readonly string[]): Uses {
  const isFromCluster = isOn(options, 'fromCluster');
  const isWriting = action !== 'status' && (action !== 'compare' || isOn(options, 'repair'));
  const asksBackups = action === 'promote' && (isOn(options, 'time', 'snapshot') || PIN_WORD.test(end));
  return {
    // Other orders to a running mirror go to its target, and need no source.
    repository: when(!isFromCluster && (asksBackups || ['run', 'compare'].includes(action)), 'finds'),
    etcd: when(isFromCluster, 'of-backups'),
    writes: when(isWriting, { options: ['toEndpoints'] }),
    logs: action === 'run',
  };
}

function ui(options: Options): Uses {
  if (isOn(options, 'nats')) return { fleet: 'all-clusters' };
  // A console for other people shows a running cluster only if its own flags say so.
  const etcd = when(!isOn(options, 'accessFile'), 'if-named' as const);
  if (isOn(options, 'fromFile', 'dataDir')) return { etcd };
  return { repository: 'finds', etcd, fleet: when(!bypassesDaemon(options), 'all-clusters') };
}

const MAINTAINS_BACKUPS = { repository: 'finds', tendsBackups: true } as const;
const reads = (): Uses => ({ repository: 'finds' });
const changesBackups = (options: Options): Uses => ({
  ...MAINTAINS_BACKUPS,
  writes: when(!isOn(options, 'dryRun'), 'repository'),
});

/** Maps each command to what a call of it uses. `words` are its arguments. Commands that use no such resource are not listed. */
export const COMMAND_USES: Readonly<Record<string, (options: Options, words: readonly string[]) => Uses>> = {
  apply: (options) => ({ writes: when(!isOn(options, 'check') && !isOn(options, 'plan'), 'fleet') }),
  at: (options) => readsMoments(options),
  backup: () => ({ repository: 'finds', etcd: 'of-backups', fleet: 'one-cluster', writes: 'repository' }),
  check,
  cluster: (options, [action]) => ({
    fleet: 'all-clusters',
    writes: when(action !== 'list' && action !== 'show' && !isOn(options, 'check', 'dryRun'), 'fleet'),
  }),
  compact: changesBackups,
  copy: (options) => ({ ...MAINTAINS_BACKUPS, writes: when(!isOn(options, 'dryRun'), { options: ['toBucket'] }) }),
  deleted: (options) => readsMoments(options),
  diff,
  // It runs unattended before etcd starts, so it must not take the backups of whichever cluster is known.
  ensure: (options) => ({
    repository: 'named',
    writes: when(!isOn(options, 'check'), { options: ['dataDir'] }),
    idle: idleHistory(options),
  }),
  export: (options) => ({
    ...MAINTAINS_BACKUPS,
    writes: when(!isOn(options, 'dryRun'), { options: ['toDir', 'toBucket'] }),
  }),
  fleet: (options) => ({ writes: when(!isOn(options, 'dryRun'), 'fleet') }),
  gc: (options, [action]) => ({
    ...MAINTAINS_BACKUPS,
    writes: when(action !== 'plan', 'repository'),
    idle: idleIf(isOn(options, 'before'), {
      sections: ['retention'],
      because: { en: '--before replaces the rules', zh: '--before 取代了保留规则' },
    }),
  }),
  get,
  history: (options) => readsLive(options, isOn(options, 'live'), '--live'),
  import: (options) => ({ repository: 'creates', writes: when(!isOn(options, 'dryRun'), 'repository') }),
  info: reads,
  // It writes the settings that other commands find, and looks for etcd itself.
  init: () => ({}),
  list: reads,
  members: (options, [action = 'list']) => ({
    etcd: 'alone',
    fleet: 'all-clusters',
    asksRecordedMembers: true,
    backsUpFirst: action !== 'list' && isOn(options, 'backup'),
    writes: when(action !== 'list' && !isOn(options, 'plan'), 'etcd'),
  }),
  merge: changesBackups,
  mirror,
  'nats-config': () => ({ writes: { options: ['dir'] } }),
  pin: changesBackups,
  protect: (options) => ({ ...MAINTAINS_BACKUPS, writes: when(!isOn(options, 'plan'), 'repository') }),
  recover,
  restore,
  rollback: (options) => undo(options, ['leaseUnknownTtl']),
  snapshot: (options) => ({
    repository: isOn(options, 'likeDaemon') || options['retireStandby'] !== undefined ? 'finds' : 'creates',
    etcd: 'of-backups',
    writes: 'repository',
    logs: true,
    idle: idleIf(isOn(options, 'once'), {
      sections: ['notify'],
      options: ['http', 'metricsCompat', 'restoreRoot', 'proofEtcd', 'proofCommand'],
      because: { en: '--once starts no daemon', zh: '--once 不启动守护进程' },
    }),
  }),
  status: (options) => ({ repository: 'finds', fleet: 'all-clusters', takesNats: !isOn(options, 'storeAsOf') }),
  // The console fails on a state directory whose daemon is stopped, where it could show the backups.
  ui: (options) => ({ ...ui(options), needsRunningDaemon: true }),
  'ui-user': (options, [action]) => ({
    writes: when(action !== 'list', isOn(options, 'nats') ? 'fleet' : { options: ['usersFile'] }),
  }),
  undelete: (options) => undo(options, ['allowOtherCluster']),
  unpin: changesBackups,
  up: (options) => ({ logs: !isOn(options, 'check') }),
  usage: (options) => readsMoments(options),
  v2: (options, [action]) => {
    if (action === 'migrate') return { etcd: 'alone', writes: when(!isOn(options, 'plan'), 'etcd') };
    const because = { en: 'export reads only the data directory', zh: 'export 只读取数据目录' };
    return { idle: [{ sections: ['etcd'], because }] };
  },
  verify: (options) => ({
    ...MAINTAINS_BACKUPS,
    etcd: when(isOn(options, 'againstCluster'), 'of-backups'),
    writes: when(isOn(options, 'record'), 'repository'),
    idle: idleIf(!isOn(options, 'againstCluster'), without('--against-cluster')),
  }),
};
