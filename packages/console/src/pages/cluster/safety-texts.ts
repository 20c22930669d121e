import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

const EN = {
  verdicts: (warnings: number) => ({
    well: 'All is well: etcd is running and backed up',
    'backups-well': 'The backups are healthy, but the state of etcd is unknown',
    'quota-unknown': 'The backups are healthy, but etcd does not report its quota',
    behind: 'etcd is ahead of the backups',
    'lacks-newest': 'The newest changes are missing from the backups',
    unchecked: 'No problem is known, but the backups have not been fully checked yet',
    warned: `Backed up, with ${count(warnings, 'warning')}`,
    'at-risk': 'This cluster needs attention',
    unknown: 'It is not known whether this cluster is healthy and backed up',
    asking: 'Checking this cluster…',
  }),
  notChecked: (questions: readonly string[]) => `etcd-ops could not yet check ${questions.join(', or ')}.`,
  onlyBackups: 'No daemon writes to these backups, so it is not known whether the cluster is backed up elsewhere.',
  daemonGone:
    'This console reads the backups through the daemon on this host, which is not active now. To browse the backups without that daemon, start `etcd-ops ui` again.',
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
  invariants: {
    chain: {
      subject: 'Backup files',
      question: 'whether the backup files are complete',
      yes: 'Complete up to the newest change',
      no: 'Missing or damaged',
    },
    history: {
      subject: 'Recent changes',
      question: 'whether recent changes are backed up',
      yes: 'Backed up',
      no: 'Not backed up',
    },
    keys: {
      subject: 'Encryption',
      question: 'whether the backups can be decrypted',
      yes: 'The configured private keys match the backups',
      no: 'The configured private keys do not match the backups',
    },
    records: {
      subject: 'New machine',
      question: 'whether a new machine can find the backups',
      yes: 'Can find the backups and their settings',
      no: 'Records that a new machine needs are missing from the store',
    },
    etcd: {
      subject: 'etcd',
      question: 'whether etcd is healthy',
      yes: 'Has a quorum and free space',
      no: 'No quorum, no free space, or damaged data',
    },
    alerts: {
      subject: 'Alerts',
      question: 'whether alerts are delivered',
      yes: 'No delivery has failed',
      no: 'Not delivered',
    },
  },
};

const ZH: typeof EN = {
  verdicts: (warnings) => ({
    well: '一切正常：etcd 在运行，且已备份',
    'backups-well': '备份正常，etcd 的状态未知',
    'quota-unknown': '备份正常，etcd 未报告其配额',
    behind: '备份落后于 etcd',
    'lacks-newest': '备份缺少最新的变更',
    unchecked: '未发现问题，但备份尚未得到完整检查',
    warned: `已备份，有 ${warnings} 条警告`,
    'at-risk': '此集群需要处理',
    unknown: '无法确定此集群是否安全',
    asking: '正在检查此集群…',
  }),
  notChecked: (questions) => `尚未能检查：${questions.join('、')}。`,
  onlyBackups: '没有守护进程写入这些备份，因此无法确定该集群是否在别处备份。',
  daemonGone:
    '此控制台通过本机的守护进程读取备份，而它目前不是活动守护进程。要直接浏览备份，请重新启动 `etcd-ops ui`。',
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
  invariants: {
    chain: { subject: '备份文件', question: '备份文件是否完整', yes: '直到最新变更都完整', no: '缺失或损坏' },
    history: { subject: '最近的变更', question: '最近的变更是否已备份', yes: '已备份', no: '未备份' },
    keys: { subject: '加密', question: '备份能否解密', yes: '已配置的密钥与备份匹配', no: '已配置的密钥与备份不匹配' },
    records: {
      subject: '异机恢复',
      question: '新机器能否找到备份',
      yes: '存储中有备份及其设置',
      no: '存储中缺少新机器所需的记录',
    },
    etcd: {
      subject: 'etcd',
      question: 'etcd 是否健康',
      yes: '达到法定人数，空间充足',
      no: '不足法定人数、空间不足或数据损坏',
    },
    alerts: { subject: '告警通知', question: '告警能否送达', yes: '没有发送失败', no: '未能送达' },
  },
};

export const useSafetyTexts = textsHook({ en: EN, zh: ZH });
