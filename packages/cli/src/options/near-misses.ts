import { type LocalizedText, shellLine } from '@etcd-ops/texts';

/** Words that people try for a task, and names of the manual's pages, by the command or topic for it. */
const TASK_WORDS: Readonly<Record<string, string>> = {
  'help changes':
    'change changes edit set config configure reconfigure reload restart pause resume suspend stop disable move relocate upgrade update uninstall remove leave decommission retire systemd operations',
  'help settings': 'configuration settings environment env variable yaml',
  'help retention': 'retention schedule keep cron frequency interval policy retain full delta chain concept glossary',
  'help encryption': 'encrypt decrypt encryption age identity recipient compress compression security',
  'help notifications':
    'alert alerts webhook notifications heartbeat slack teams discord pagerduty dingtalk feishu wecom chat email',
  'help storage': 'bucket store storage s3 minio aws oss azure gcs google nfs repository',
  'help etcd': 'tls ssl auth authentication login connect endpoint user',
  'help time': 'moment duration date pitr point-in-time',
  'help keys': 'naming',
  'help exit-codes': 'exit error failure',
  'help rotation': 'rotation renew password credential certificate certs token keygen recovery-key secret',
  'help copies': 'copies offsite off-site second replica replication',
  'help monitoring': 'monitoring monitor metric prometheus grafana nagios zabbix observability healthcheck log logging',
  'help maintenance': 'maintenance maintain defrag defragmentation compaction',
  'help audit': 'audit auditor report evidence compliance proof rehearse rehearsal drill rto rpo',
  'help erasure': 'erasure erase wipe redact scrub leak gdpr',
  init: 'install installation start enable workstation production kubernetes k8s kubeadm k3s rke2 distribution backup-distributions',
  'init --rotate-key FILE': 'rotate rotate-key rotate-keys rekey',
  demo: 'tutorial quickstart readme example',
  snapshot: 'daemon standby ha failover compose docker',
  apply: 'compose-fleet',
  service: 'operator scale',
  at: 'kubectl k9s helm past',
  deleted: 'deletion',
  pin: 'hold',
  protect: 'lock immutable ransomware',
  restore: 'elsewhere clone cluster-lost snapshot-file',
  import: 'migration gardener migrate',
  backup: 'save create take',
  list: 'ls show backups snapshots pins',
  status: 'health state problem warning fault troubleshoot runbook alarm',
  check: 'doctor diagnose disk',
  verify: 'test validate prove verification integrity',
  'gc plan': 'prune purge clean cleanup forget expire delete rm',
  rollback: 'undo revert',
  recover: 'repair fix recovery disaster control-plane-lost members-split',
  'recover member': 'member-lost data-damaged corrupt corruption',
  'recover quorum': 'quorum',
  'recover space': 'defragment shrink space nospace quota database-full',
  'restore --to-file FILE': 'download dump',
  'cluster list': 'clusters',
  copy: 'cp sync replicate',
  diff: 'compare',
  usage: 'du size',
  ui: 'console web dashboard sso',
};

/** The further steps of tasks that the suggested command does not finish alone. */
export const TASK_STEPS: Readonly<Record<string, LocalizedText>> = {
  'init --rotate-key FILE': {
    en: 'First make the new key with `age-keygen -o FILE`. ',
    zh: '请先用 `age-keygen -o FILE` 生成新密钥。',
  },
  'gc plan': {
    en: 'One backup cannot be deleted alone. `etcd-ops unpin NAME` leaves a named backup to the retention. To erase a value, delete it in etcd, unpin the backups that hold it, and run `etcd-ops backup` and `etcd-ops gc apply --before latest`. ',
    zh: '无法单独删除某一个备份。`etcd-ops unpin NAME` 把命名备份交由保留策略处理。要彻底清除某个值，请在 etcd 中删除它，对含有它的备份执行 unpin，再运行 `etcd-ops backup` 和 `etcd-ops gc apply --before latest`。',
  },
};

/** Flags of other tools, and ours for the same purpose. */
export const FLAG_WORDS: readonly (readonly [word: RegExp, meant: readonly string[]])[] = [
  [/^--(?:at|as-of|when|date)$/, ['--time', '--snapshot']],
  [/^--(?:to|target|dest)$/, ['--to-endpoints', '--to-bucket', '--to-file']],
];

/** Flags whose meaning depends on the command, and what to write there instead. */
export const FLAG_HINTS: readonly (readonly [command: string, word: RegExp, hint: LocalizedText])[] = [
  ['backup', /^--(?:tag|label)$/, { en: 'Did you mean --name? ', zh: '是否想写 --name？' }],
  [
    'diff',
    /^--(?:from|to|since|until|time)$/,
    {
      en: 'The points in time are arguments, as in `etcd-ops diff 10m latest`. ',
      zh: '时间点应写成位置参数，如 `etcd-ops diff 10m latest`。',
    },
  ],
];

/** Returns a word, and then what its other grammatical forms may be, such as `rotate` for `rotating`. */
export function formsOf(word: string): string[] {
  const stem = /^(.{3,}?)(?:s|es|ed|ing)$/.exec(word)?.[1];
  return stem === undefined ? [word, `${word}s`] : [word, stem, `${stem}e`];
}

/** Returns the command for a word that names a task, such as `gc plan` for `prune`. */
export function commandForWord(word: string): string | undefined {
  return Object.keys(TASK_WORDS).find((command) => TASK_WORDS[command]!.split(' ').includes(word.toLowerCase()));
}

const SNAPSHOT_FILE = /\.(?:db|snap|snapshot|gz|zst|zip|tar)$/;
const ADDRESS = /^https?:\/\/|^[\w.-]+:\d{4,5}(?:,|$)/;
const TIME = /^\d+[smhdw]|\d:\d\d|^\d{4}-\d\d|\bago$|^yesterday/;
const PLACE = /\//;
const NAME = /^\p{L}/u;

/** The first row that has the command, and matches a word without a flag, gives what belongs before that word. */
const MISSING_FLAGS: readonly (readonly [commands: string, word: RegExp, meant: string])[] = [
  ['mirror', ADDRESS, '--to-endpoints'],
  ['backup snapshot init check status members', ADDRESS, '--endpoints'],
  ['backup snapshot export', SNAPSHOT_FILE, 'restore --to-file'],
  ['verify check', SNAPSHOT_FILE, 'inspect'],
  ['restore', SNAPSHOT_FILE, '--from-file'],
  ['restore', /^\w+:\/\//, '--bucket'],
  ['restore', /^\d+(?:@\d+)?$/, '--revision'],
  ['restore', TIME, '--time'],
  ['restore', PLACE, '--data-dir'],
  ['restore', NAME, '--snapshot'],
  ['copy', PLACE, '--to-bucket'],
  ['up snapshot', /\.ya?ml$/, '--config'],
  ['backup snapshot init check status list verify ui', PLACE, '--bucket'],
  ['backup', NAME, '--name'],
  ['check status list verify', NAME, '--cluster-name'],
];

/** Suggests the call that was meant by a word that the command does not take. */
export function suggestCall(command: string, word: string): LocalizedText | undefined {
  const call = meantCall(command, word);
  return call === undefined
    ? undefined
    : { en: `Did you mean \`etcd-ops ${call}\`?`, zh: `是否想写 \`etcd-ops ${call}\`？` };
}

function meantCall(command: string, word: string): string | undefined {
  if (/^(?:now|latest|backups?)$/.test(word) && /^(?:backup|restore|verify|check)$/.test(command)) return command;
  // Other tools put a verb behind these nouns, as in `backup list` and `service stop`.
  if (/^(?:backup|snapshot|service|list)$/.test(command)) {
    const task = /^(?:list|status|restore|verify|members|deleted)$/.test(word) ? word : commandForWord(word);
    if (task !== undefined) return task;
  }
  const row = MISSING_FLAGS.find(([commands, form]) => commands.split(' ').includes(command) && form.test(word));
  if (row === undefined) return undefined;
  const [, , meant] = row;
  return `${meant.startsWith('--') ? `${command} ` : ''}${meant} ${shellLine([word])}`;
}
