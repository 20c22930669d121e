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

/** Returns a word, and then what its other grammatical forms may be, such as `rotate` for `rotating`. */
export function formsOf(word: string): string[] {
  const stem = /^(.{3,}?)(?:s|es|ed|ing)$/.exec(word)?.[1];
  return stem === undefined ? [word, `${word}s`] : [word, stem, `${stem}e`];
}

/** Returns the command for a word that names a task, such as `gc plan` for `prune`. */
export function commandForWord(word: string): string | undefined {
  return Object.keys(TASK_WORDS).find((command) => TASK_WORDS[command]!.split(' ').includes(word.toLowerCase()));
}

/** The forms by which a word without a flag is recognised. */
const WORD_FORMS = {
  snapshotFile: /\.(?:db|snap|snapshot|gz|zst|zip|tar)$/,
  yamlFile: /\.ya?ml$/,
  address: /^https?:\/\/|^[\w.-]+:\d{4,5}(?:,|$)/,
  url: /^\w+:\/\//,
  revision: /^\d+(?:@\d+)?$/,
  time: /^\d+[smhdw]|\d:\d\d|^\d{4}-\d\d|\bago$|^yesterday/,
  path: /\//,
  name: /^\p{L}/u,
};

/** Returns the words after `etcd-ops` that the user may have meant by a word that `command` does not take. */
export type StrayWordRule = (word: string, command: string) => string | undefined;

/** Recognises a word that adds nothing, as in `backup now`. */
export const needlessWord: StrayWordRule = (word, command) =>
  /^(?:now|latest|backups?)$/.test(word) ? command : undefined;

/** Recognises a verb that other tools put behind a noun, as in `backup list` and `service stop`. */
export const verbOfOtherTool: StrayWordRule = (word) =>
  /^(?:list|status|restore|verify|members|deleted)$/.test(word) ? word : commandForWord(word);

/** Takes a word of this form for the value of `meant`, which is a flag of the same command or the start of another command. */
export function valueFor(form: keyof typeof WORD_FORMS, meant: string): StrayWordRule {
  return (word, command) => {
    if (!WORD_FORMS[form].test(word)) return undefined;
    return `${meant.startsWith('--') ? `${command} ` : ''}${meant} ${shellLine([word])}`;
  };
}

/** Suggests the call that was meant by a word that the command does not take. */
export function suggestCall(
  { name, strayWords = [] }: { name: string; strayWords?: readonly StrayWordRule[] },
  word: string,
): LocalizedText | undefined {
  const call = strayWords.map((rule) => rule(word, name)).find((meant) => meant !== undefined);
  return call === undefined
    ? undefined
    : { en: `Did you mean \`etcd-ops ${call}\`?`, zh: `是否想写 \`etcd-ops ${call}\`？` };
}
