import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

const EN = {
  verdicts: (warnings: number) => ({
    good: 'All is well: etcd is running and backed up',
    unknown: 'It is not known whether this cluster is healthy and backed up',
    warning: `This cluster has ${count(warnings, 'warning')}`,
    critical: 'This cluster needs attention',
  }),
  onlyEtcdUnknown: 'The backups are healthy, but the state of etcd is unknown',
  asking: 'Checking this cluster…',
  notChecked: (clauses: readonly string[]) => `etcd-ops could not check whether ${clauses.join(', or whether ')}.`,
  onlyBackups: 'No daemon writes to these backups, so it is not known whether the cluster is backed up elsewhere.',
  daemonInactive:
    'The daemon on this host is not active, so the console reads the backups from the store. Tasks and new backups are available when that daemon is active again.',
  writer: (host: string, ago: string) => `The active daemon is on ${host}, and last reported ${ago}.`,
  backlog: {
    safe: {
      title: 'New changes are safe on the backup host',
      note: 'etcd-ops still records each change, and keeps it on the disk of the backup host until it can be uploaded. Do not discard that disk, because changes that are not yet uploaded cannot be restored from the backup store.',
    },
    unsafe: {
      title: 'New changes are not safe on the backup host',
      note: 'etcd-ops is not keeping up with the changes in etcd, because recording them is turned off, paused or lagging. Changes that were not recorded exist only in etcd.',
    },
    unknown: {
      title: 'It is not known whether new changes are safe on the backup host',
      note: 'The console has no recent report on whether etcd-ops is recording the changes in etcd.',
    },
  },
  notKnown: 'Unknown',
  notSetUp: 'Not set up',
  test: 'Test restore',
  decided: { passed: (ago: string) => `Passed ${ago}`, failed: (ago: string) => `Failed ${ago}` },
  undecided: { open: 'Not yet compared', unreadable: 'Unknown', none: 'None yet' },
  testNotes: {
    passed: 'The restored data matched the data in etcd.',
    failed: 'The Backups page shows which backup failed.',
    open: 'A backup was restored, but not yet compared with etcd.',
    unreadable: 'The record of the last test restore could not be read.',
    none: 'No test restore of these backups is recorded.',
  },
  recoveryTook: (duration: string) => `The restored etcd was ready in ${duration}.`,
  answering: (answering: number, all: number) => `${answering} of ${count(all, 'member')} responded`,
  lastAnswer: (ago: string) => `Last seen ${ago}.`,
  checks: 'Checks',
  outcomes: {
    current: 'Backups are current',
    restorable: 'Backups can be restored',
    etcd: 'etcd works',
    intact: 'No data is lost',
  },
  levels: { good: 'OK', unknown: 'Unknown', warning: 'Warning', critical: 'Critical' },
  protections: { keys: 'Encryption', alerts: 'Alerts' },
};

const ZH: typeof EN = {
  verdicts: (warnings) => ({
    good: '一切正常：etcd 在运行，且已备份',
    unknown: '无法确定此集群是否安全',
    warning: `此集群有 ${warnings} 条警告`,
    critical: '此集群需要处理',
  }),
  onlyEtcdUnknown: '备份正常，etcd 的状态未知',
  asking: '正在检查此集群…',
  notChecked: (clauses) => `无法确认${clauses.map((clause) => `“${clause}”`).join('、')}。`,
  onlyBackups: '没有守护进程写入这些备份，因此无法确定该集群是否在别处备份。',
  daemonInactive:
    '本机的守护进程当前未处于活动状态，控制台直接从存储读取备份。该守护进程恢复活动后，即可查看任务和发起备份。',
  writer: (host, ago) => `活动守护进程在 ${host} 上，最近一次报告在 ${ago}。`,
  backlog: {
    safe: {
      title: '新的变更已安全保存在备份主机上',
      note: '变更仍在被捕获，并会留在该主机的磁盘上，直到能够上传。请保留该磁盘：从存储恢复只能得到已上传的变更。',
    },
    unsafe: {
      title: '新的变更没有保存到备份主机上',
      note: '捕获已关闭、已暂停或已落后。尚未捕获的变更只存在于 etcd 中。',
    },
    unknown: { title: '无法确定新的变更是否已保存在备份主机上', note: '没有捕获的最新报告。' },
  },
  notKnown: '未知',
  notSetUp: '未配置',
  test: '恢复测试',
  decided: { passed: (ago) => `${ago}通过`, failed: (ago) => `${ago}失败` },
  undecided: { open: '尚未核对', unreadable: '未知', none: '尚未进行' },
  testNotes: {
    passed: '恢复出的数据与 etcd 一致。',
    failed: '备份列表会标出失败的备份。',
    open: '备份已恢复，但尚未与 etcd 核对。',
    unreadable: '无法读取上次恢复测试的记录。',
    none: '这些备份还没有恢复测试的记录。',
  },
  recoveryTook: (duration) => `恢复出的 etcd 在 ${duration} 内就绪。`,
  answering: (answering, all) => `${all} 个成员中 ${answering} 个有响应`,
  lastAnswer: (ago) => `最近一次响应在 ${ago}。`,
  checks: '检查项',
  outcomes: { current: '备份是最新的', restorable: '备份可以恢复', etcd: 'etcd 工作正常', intact: '没有数据丢失' },
  levels: { good: '正常', unknown: '未知', warning: '警告', critical: '严重' },
  protections: { keys: '加密', alerts: '告警通知' },
};

export const useSafetyTexts = textsHook({ en: EN, zh: ZH });
