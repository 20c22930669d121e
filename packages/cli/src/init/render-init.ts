import type { StoreSpec } from '@etcd-ops/core';
import { renderTable, shellLine, type Language } from '@etcd-ops/texts';
import { summarizePolicy } from '@etcd-ops/texts/retention';
import { parseUrlFile } from '@etcd-ops/alerting';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { flagName } from '../options/define-command.ts';
import type { InitResult } from './init-result.ts';
import { UNIT, VARIABLES_FILE } from './packaged-service.ts';
import type { InitPlan } from './plan-init.ts';
import { recipientsFingerprint } from '../store/confirm-recipients.ts';
import { flagWords } from '../options/flag-words.ts';
import { OFFSITE_KEEP_DEFAULT } from '@etcd-ops/texts/parse';
import { bucketUrl } from '../store/bucket-url.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { hasSharedKey, OFFSITE_SETTINGS } from './shared-secrets.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { parseSettings, type StorePrefix } from './settings-draft.ts';
import { credentialsPath } from './shell-credentials.ts';

const EN = {
  labels: {
    cluster: 'cluster',
    etcd: 'etcd',
    container: 'container',
    backups: 'backups',
    credentials: 'credentials',
    offsite: 'off-site copy',
    retention: 'retention',
    schedule: 'schedule',
    keys: 'encrypted to',
    recovery: 'recovery key',
    hostFiles: 'host files',
    filesKeys: 'host files key',
    webhook: 'webhook',
    heartbeat: 'heartbeat',
    notifyCommand: 'alert command',
    file: 'settings',
    copies: 'copied files',
    variables: 'environment',
    service: 'service',
    replaces: 'REPLACES',
  },
  members: (endpoints: string, names: string[]) => `${endpoints}, with the members ${names.join(', ')}`,
  unsaved: 'none are saved; each command uses its environment variables or the IAM role of this machine',
  isNew: 'new',
  joins: 'this host joins the existing backups',
  reads: 'this machine only reads the backups',
  recommended: 'a full snapshot every day; defragments etcd every three days',
  offsite: (location: string, keep: string) => `${location}, keeps every point in time for ${keep}`,
  offsiteProven: 'A backup from the off-site copy was also restored, and is EQUAL to etcd.',
  offsiteCommand: 'the credentials of the off-site store, and this command, in case the primary store is lost:',
  noWebhook: 'none',
  plain: 'no key: the backups are not encrypted',
  starts: (isStarted: boolean): string => (isStarted ? 'starts now, and at every boot' : 'is not started'),
  proven: (name: string) => `A backup of ${name} was restored, and is EQUAL to etcd.`,
  connected: (name: string) => `This machine is set up for the backups of ${name}.`,
  noDaemon: 'No daemon was started. For continuous backups, run:',
  restart: 'A running daemon keeps its old settings until you restart it. If no daemon is running, start one:',
  orInstall: 'On a host with systemd, `sudo etcd-ops init --install-service` installs the daemon as a service.',
  installs: 'will be installed first, with the system user etcd-ops',
  safe: 'Keep these in a safe place outside the cluster. They are all that a restore needs:',
  safeForEtcd: 'Keep these in a safe place outside the cluster. A restore of etcd needs them:',
  rotated:
    'This host now uses the new keys. Run the same command on every other host, and then delete the file that you passed to --rotate-key from all hosts.',
  moveKey: (path: string) => `the recovery key ${path}; after you have copied it, remove it from this host`,
  ownKey: 'your recovery key',
  credentials: 'the credentials of the store',
  command: 'this command, which also sets up the other hosts (with sudo) and your workstation:',
  kubernetes: 'The certificates and the encryption keys of Kubernetes are not in etcd. Keep a copy of them, too.',
  heartbeat:
    'If all hosts are lost, no daemon is left to send an alert. To be notified of that too, create a heartbeat in an external monitor such as Healthchecks.io, and run this on each host with its URL:',
  next: 'Next:',
  warning: 'WARNING: ',
};

const TEXTS: Record<Language, typeof EN> = {
  en: EN,
  zh: {
    labels: {
      cluster: '集群',
      etcd: 'etcd',
      container: '容器',
      backups: '备份',
      credentials: '凭证',
      offsite: '异地副本',
      retention: '保留策略',
      schedule: '定时任务',
      keys: '加密给',
      recovery: '恢复密钥',
      hostFiles: '主机文件',
      filesKeys: '文件的密钥',
      webhook: 'webhook',
      heartbeat: '心跳',
      notifyCommand: '告警命令',
      file: '设置',
      copies: '复制的文件',
      variables: '环境变量',
      service: '服务',
      replaces: '将替换',
    },
    members: (endpoints, names) => `${endpoints}，成员有 ${names.join('、')}`,
    unsaved: '未保存；各命令使用其环境变量或本机的角色',
    isNew: '新建',
    joins: '本机参与备份',
    reads: '本机只读取',
    recommended: '每天一次全量备份；每三天整理一次 etcd 的碎片',
    offsite: (location, keep) => `${location}，保留 ${keep} 内的每个时间点`,
    offsiteProven: '从异地副本恢复的备份同样一致。',
    offsiteCommand: '异地存储的凭证，以及下面这条在主存储丢失后使用的命令：',
    noWebhook: '无',
    plain: '无密钥：备份不加密',
    starts: (isStarted) => (isStarted ? '现在启动，并随系统启动' : '不启动'),
    proven: (name) => `已恢复 ${name} 的一份备份，与 etcd 完全一致（EQUAL）。`,
    connected: (name) => `本机已完成 ${name} 备份的设置。`,
    noDaemon: '尚未启动守护进程。如需持续备份，请运行：',
    restart: '已在运行的守护进程在重启之前仍使用原先的设置。若没有守护进程在运行，请启动：',
    orInstall: '在使用 systemd 的主机上，可用 `sudo etcd-ops init --install-service` 将其安装为服务。',
    installs: '会先安装该服务及用户 etcd-ops',
    safe: '请把以下内容妥善保管在集群之外。有了它们就能恢复：',
    safeForEtcd: '请把以下内容妥善保管在集群之外。恢复 etcd 需要它们：',
    rotated: '本机的设置现已改用新密钥。请在其他每台主机上运行同一命令，然后从所有主机上删除传给 --rotate-key 的文件。',
    moveKey: (path) => `恢复密钥 ${path}；随后请将它从本机删除`,
    ownKey: '你的恢复密钥',
    credentials: '存储的凭证',
    command: '下面这条命令；它也用于设置其他主机（需 sudo）和你的工作站：',
    kubernetes: 'Kubernetes 的证书与加密密钥不在 etcd 中，也请另存一份。',
    heartbeat:
      '若所有主机都丢失，就没有守护进程能发出告警。要在这种情况下也收到通知，请在 Healthchecks.io 等外部监控中创建一个心跳，并在每台主机上用它的 URL 运行：',
    next: '下一步：',
    warning: '警告：',
  },
};

/** The settings that another machine needs to find the backups. */
const LOCATION_SETTINGS = [
  'bucket',
  'storageProvider',
  'storeFolder',
  'storeEndpoint',
  'storeRegion',
  'storeAccount',
  'storeAddressing',
  'clusterName',
] as const;

/** Renders the table that shows what `init` is going to set up. */
export function renderPlan(
  { name, draft, etcd, container, service, storeSpec }: InitPlan,
  result: InitResult,
  language: Language,
): string {
  const { labels, ...texts } = TEXTS[language];
  // Returns one row per defined value, with the label only in the first. Without values, there is no row, or one with `otherwise`.
  const rows = (label: string, values: readonly (string | undefined)[], otherwise?: string): string[][] => {
    const known = values.filter((value) => value !== undefined);
    return (known.length === 0 && otherwise !== undefined ? [otherwise] : known).map((value, index) => [
      index === 0 ? label : '',
      value,
    ]);
  };
  // Only the host name is shown, because the path of a webhook URL is a secret.
  const [webhook, heartbeat] = (['notifyUrlFile', 'heartbeatUrlFile'] as const).map((key) =>
    etcd && draft.has(key) ? parseUrlFile(draft.readSecret(key)!, draft.get(key)!).host : undefined,
  );
  const credentials = (of: StorePrefix): string | undefined =>
    [draft.credentialSources.get(of), credentialsPath(draft, of)].filter(Boolean).join(' -> ') || undefined;
  const profile = draft.has('storeProfile') ? `profile ${draft.get('storeProfile')}` : undefined;
  const { variables = [] } = result;
  const offsiteLocation = [result.offsiteBucket, draft.get('offsiteEndpoint')].filter(Boolean).join(' @ ');
  const hostRows = etcd && [
    [labels.etcd, texts.members(draft.values.get('endpoints')!.join(','), etcd.members.toSorted())],
    ...rows(labels.container, [container]),
    [labels.retention, summarizePolicy(clusterFromOptions(parseSettings(draft.values)).retention)[language]],
    ...rows(labels.schedule, [result.isNew && draft.earlier.size === 0 ? texts.recommended : undefined]),
    ...rows(labels.keys, [...result.recipients, draft.get('encryptionRecipientsFile')], texts.plain),
    ...rows(labels.recovery, [result.recoveryKeyFile]),
    ...rows(labels.hostFiles, result.controlPlaneFiles),
    ...rows(labels.filesKeys, result.controlPlaneFiles.length === 0 ? [] : draft.values.get('filesRecipients')!),
    ...rows(labels.webhook, [webhook], texts.noWebhook),
    ...rows(labels.heartbeat, [heartbeat]),
    ...rows(labels.notifyCommand, [draft.get('notifyCommand')]),
  ];
  return renderTable(
    [labels.cluster, name],
    [
      [
        labels.backups,
        `${result.bucket} (${etcd === undefined ? texts.reads : result.isNew ? texts.isNew : texts.joins})`,
      ],
      ...(storeSpec.provider === 'Local'
        ? []
        : rows(labels.credentials, [credentials('store'), profile], texts.unsaved)),
      ...rows(labels.offsite, [
        result.offsiteBucket && texts.offsite(offsiteLocation, draft.get('offsiteKeep') ?? OFFSITE_KEEP_DEFAULT),
      ]),
      ...rows(labels.credentials, [result.offsiteBucket && credentials('offsite')]),
      ...(hostRows ?? []),
      [labels.file, draft.path],
      ...rows(labels.copies, service?.copies.map(({ original }) => original) ?? []),
      // Only the names are shown, because a proxy URL can contain a password.
      ...rows(labels.variables, [variables.length > 0 ? `${variables.join(', ')} -> ${VARIABLES_FILE}` : undefined]),
      ...rows(labels.service, [
        service && `${UNIT} ${texts.starts(service.isStarted)}`,
        service?.unitSource && texts.installs,
      ]),
      ...rows(labels.replaces, result.replaced),
    ],
  );
}

/**
 * Renders the summary at the end of `init`. `config` is the `--config` flag for the printed commands, and is empty for a default file.
 * `initAgain` is the command that runs `init` with the same file.
 */
export function renderOutcome(
  plan: InitPlan,
  result: InitResult,
  { language, config, initAgain }: { language: Language; config: string[]; initAgain: string[] },
): string {
  const texts = TEXTS[language];
  const { name, draft, service } = plan;
  const asAdmin = (...words: string[]): string => shellLine([...(service === undefined ? [] : ['sudo']), ...words]);
  // Without a key, other hosts cannot authenticate the off-site settings in the bucket, so the printed command includes them.
  const offsiteKeys = plan.offsite === undefined || hasSharedKey(draft) ? [] : OFFSITE_SETTINGS;
  const locationFlags = [...LOCATION_SETTINGS, ...offsiteKeys].flatMap((key) =>
    draft.has(key) ? [`--${flagName(key)}`, draft.get(key)!] : [],
  );
  const fingerprint =
    result.recipients.length === 0 ? [] : ['--fingerprint', recipientsFingerprint(name, result.recipients)];
  const keyItem = result.recoveryKeyFile === undefined ? texts.ownKey : texts.moveKey(result.recoveryKeyFile);
  const itemsToKeep = [
    result.recipients.length > 0 && keyItem,
    plan.storeSpec.provider !== 'Local' && texts.credentials,
    texts.command,
  ].filter((item) => item !== false);
  const lacksFiles = plan.isKubernetes === true && result.controlPlaneFiles.length === 0;
  const startCommand =
    service === undefined ? asAdmin('etcd-ops', 'snapshot', ...config) : asAdmin('systemctl', 'enable', '--now', UNIT);
  // Each entry is a paragraph, or false if it does not apply.
  return [
    result.steps.includes('proof')
      ? [texts.proven(name), ...(plan.offsite === undefined ? [] : [texts.offsiteProven])].join('\n')
      : texts.connected(name),
    result.role === 'host' &&
      [
        lacksFiles ? texts.safeForEtcd : texts.safe,
        ...itemsToKeep.map((item) => `  - ${item}`),
        `      ${shellLine(['etcd-ops', 'init', ...locationFlags, ...fingerprint])}`,
        ...(plan.offsite === undefined
          ? []
          : [`  - ${texts.offsiteCommand}`, `      ${commandForCopy(name, plan.offsite.store)}`]),
      ].join('\n'),
    lacksFiles && texts.kubernetes,
    plan.isRotation && texts.rotated,
    result.steps.includes('backup')
      ? `${draft.earlier.has('standby') ? texts.restart : texts.noDaemon}\n    ${startCommand}`
      : `${texts.next} ${asAdmin('etcd-ops', 'status', ...config)}`,
    result.role === 'host' && service === undefined && config.length === 0 && texts.orInstall,
    result.role === 'host' &&
      !draft.has('heartbeatUrlFile') &&
      `${texts.heartbeat}\n    ${shellLine([...initAgain, '--heartbeat-url', 'URL'])}`,
    // Repeat the warnings about values that were not saved. Otherwise the success message could suggest that they were saved.
    ...draft.notTaken.map((note) => renderWarning(note[language], language)),
  ]
    .filter((paragraph) => paragraph !== false)
    .join('\n\n');
}

function commandForCopy(clusterName: string, store: StoreSpec): string {
  const options = optionsOfStore(store);
  const { storeEndpoint, storeRegion, storeAccount, storeAddressing } = options;
  const location = {
    bucket: bucketUrl(options),
    storeEndpoint,
    storeRegion,
    storeAccount,
    storeAddressing,
    clusterName,
  };
  return shellLine(['etcd-ops', 'init', '--role', 'workstation', ...flagWords(location, repositoryFlags)]);
}

export function renderWarning(text: string, language: Language): string {
  return TEXTS[language].warning + text;
}
