import { type LocalizedText, shellLine } from '@etcd-ops/texts';

/** Maps each command or help topic to the words that users may type for it, including the names of the manual's pages. */
const TASK_WORDS: Readonly<Record<string, string>> = {
  'help changes':
    'change changes edit set config configure reconfigure reload restart pause resume suspend stop disable move relocate upgrade update uninstall remove leave decommission retire systemd operations self-update stanza-upgrade',
  'help settings': 'configuration settings environment env variable yaml',
  'help retention':
    'retention schedule keep cron frequency interval policy retain full delta incremental differential chain concept glossary',
  'help encryption': 'encrypt decrypt encryption age identity recipient compress compression security',
  'help notifications':
    'alert alerts webhook notifications heartbeat slack teams discord pagerduty dingtalk feishu wecom chat email',
  'help storage': 'bucket store storage s3 minio aws oss azure gcs google nfs repository iam permission',
  'help etcd': 'tls ssl auth authentication login connect endpoint user',
  'help time': 'moment duration date pitr point-in-time',
  'help keys': 'naming',
  'help exit-codes': 'exit error failure',
  'help rotation': 'rotation renew password credential certificate certs token keygen recovery-key secret key-rotation',
  'help copies': 'copies offsite off-site second replica replication',
  'help monitoring': 'monitoring monitor metric prometheus grafana nagios zabbix observability healthcheck log logging',
  'help maintenance': 'maintenance maintain defrag defragmentation compaction',
  'help audit': 'audit auditor report evidence compliance proof rehearse rehearsal drill rto rpo',
  'help erasure': 'erasure erase wipe redact scrub leak gdpr',
  init: 'install installation start enable workstation production kubernetes k8s kubeadm k3s rke2 distribution backup-distributions stanza-create',
  'init --rotate-key FILE': 'rotate rotate-key rotate-keys rekey',
  demo: 'tutorial quickstart readme example',
  snapshot: 'daemon standby ha high-availability failover compose docker archive-push',
  apply: 'compose-fleet',
  service: 'operator scale',
  at: 'kubectl k9s helm past mount browse',
  get: 'cat find read',
  history: 'events blame',
  setup: 'offline air-gapped',
  deleted: 'deletion',
  pin: 'hold tag',
  protect: 'lock immutable ransomware',
  restore: 'elsewhere clone cluster-lost snapshot-file',
  import: 'migration gardener migrate',
  backup: 'save create take',
  list: 'ls show backups snapshots pins repo-ls',
  status: 'health state describe problem warning fault troubleshoot runbook alarm',
  check: 'doctor diagnose disk',
  verify: 'test validate prove verification integrity',
  'gc plan': 'prune purge clean cleanup forget expire delete rm',
  rollback: 'undo revert',
  recover: 'repair fix recovery disaster control-plane-lost members-split split-brain',
  'recover member': 'member-lost data-damaged corrupt corruption',
  'recover quorum': 'quorum',
  'recover space': 'defragment shrink space nospace quota database-full',
  'restore --to-file FILE': 'download dump',
  'cluster list': 'clusters',
  copy: 'cp sync replicate',
  inspect: 'nats-set-aside set-aside aside backlog backlog-contradicts',
  diff: 'compare',
  usage: 'du size top',
  ui: 'console web dashboard sso',
};

/** Additional steps for tasks that need more than the suggested command. */
export const TASK_STEPS: Readonly<Record<string, LocalizedText>> = {
  'init --rotate-key FILE': {
    en: 'First create the new key with `age-keygen -o FILE`. ',
    zh: '请先用 `age-keygen -o FILE` 生成新密钥。',
  },
  'gc plan': {
    en: 'You cannot delete a single backup. To let the retention policy delete a named backup, run `etcd-ops unpin NAME`. To erase a value, delete it in etcd, unpin the backups that contain it, and run `etcd-ops backup` and `etcd-ops gc apply --before latest`. ',
    zh: '无法单独删除某一个备份。`etcd-ops unpin NAME` 把命名备份交由保留策略处理。要彻底清除某个值，请在 etcd 中删除它，对含有它的备份执行 unpin，再运行 `etcd-ops backup` 和 `etcd-ops gc apply --before latest`。',
  },
};

/** Maps flags of other tools to the etcd-ops flags for the same purpose. Only the flags that the command has are suggested. */
export const FLAG_WORDS: readonly (readonly [word: RegExp, meant: readonly string[]])[] = [
  [/^--(?:at|as-of|when|date)$/, ['--time', '--snapshot']],
  [/^--(?:target-time|timestamp|pitr|point-in-time)$/, ['--time']],
  [/^--(?:to|target|dest)$/, ['--to-endpoints', '--to-bucket', '--to-file']],
  [/^--(?:set|target-name)$/, ['--snapshot']],
  [/^(?:-r|--repo|--repository|--repo1-path)$/, ['--bucket']],
  [/^--(?:stanza|cluster)$/, ['--cluster-name']],
  [/^--(?:json|format)$/, ['--output json']],
  [/^--(?:dir|output-dir)$/, ['--data-dir']],
  [/^(?:-f|--file|--filename|--from)$/, ['--from-file', '--config']],
  [/^--include$/, ['--only-prefix']],
  [/^--force$/, ['--yes', '--overwrite']],
  [/^(?:-q|--quiet)$/, ['--progress none']],
  [/^--debug$/, ['--verbose']],
  [/^--read-data$/, ['--prove']],
  [/^--(?:retention|keep)$/, ['--keep-last', '--point-in-time-window']],
  [/^--(?:cron|interval)$/, ['--schedule']],
  [/^--compress$/, ['--enable-compression']],
  [/^--limit-upload$/, ['--upload-bandwidth']],
  [/^--region$/, ['--store-region']],
  [/^--endpoint-url$/, ['--store-endpoint']],
];

/** Returns a word, followed by guesses at its other grammatical forms, such as `rotate` for `rotating`. */
export function formsOf(word: string): string[] {
  const stem = /^(.{3,}?)(?:s|es|ed|ing)$/.exec(word)?.[1];
  return stem === undefined ? [word, `${word}s`] : [word, stem, `${stem}e`];
}

/** Returns the command for a word that names a task, such as `gc plan` for `prune`. */
export function commandForWord(word: string): string | undefined {
  return Object.keys(TASK_WORDS).find((command) => TASK_WORDS[command]!.split(' ').includes(word.toLowerCase()));
}

/** Patterns that classify an unexpected positional argument. */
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

/** Given an argument that `command` does not accept, returns the command line that the user may have meant, without `etcd-ops`. */
export type StrayWordRule = (word: string, command: string) => string | undefined;

/** Recognises a word that adds nothing, as in `backup now`. */
export const needlessWord: StrayWordRule = (word, command) =>
  /^(?:now|latest|backups?)$/.test(word) ? command : undefined;

/** Recognises a verb that other tools put after a noun, as in `backup list` and `service stop`. */
export const verbOfOtherTool: StrayWordRule = (word) =>
  /^(?:list|status|restore|verify|members|deleted)$/.test(word) ? word : commandForWord(word);

/**
 * Returns a rule for an unexpected argument that matches the pattern `form`. The rule suggests putting `meant` before the argument. `meant`
 * is either a flag of the running command, or the start of another command.
 */
export function valueFor(form: keyof typeof WORD_FORMS, meant: string): StrayWordRule {
  return (word, command) => {
    if (!WORD_FORMS[form].test(word)) return undefined;
    return `${meant.startsWith('--') ? `${command} ` : ''}${meant} ${shellLine([word])}`;
  };
}

interface GuessingCommand {
  name: string;
  strayWords?: readonly StrayWordRule[];
}

/** Given an argument that the command does not accept, suggests the command line that the user may have meant. */
export function suggestCall({ name, strayWords = [] }: GuessingCommand, word: string): LocalizedText | undefined {
  const call = strayWords.map((rule) => rule(word, name)).find((meant) => meant !== undefined);
  if (call === undefined) return undefined;
  const { en = '', zh = '' } = TASK_STEPS[call] ?? {};
  return { en: `Did you mean \`etcd-ops ${call}\`? ${en}`.trimEnd(), zh: `是否想写 \`etcd-ops ${call}\`？${zh}` };
}

/** Suggests a call for another tool's verb that is followed by names, as in Velero's `backup delete NAME`. */
export function suggestForVerb(command: GuessingCommand, [verb, name]: readonly string[]): LocalizedText | undefined {
  if (verb === undefined || name === undefined || command.strayWords?.includes(verbOfOtherTool) !== true) {
    return undefined;
  }
  const meant = verbOfOtherTool(verb, command.name);
  // In `backup create NAME`, only the name needs a correction.
  return meant === undefined ? undefined : suggestCall(command, meant === command.name ? name : verb);
}
