import type { OptionsOf } from './define-command.ts';
import { boolean, choice, count, duration, file, list, text, texts } from './flag.ts';
import { fieldShowingDefault } from './spec-fields.ts';

const shown = (value: string) => ({ en: value, zh: value });

/** The flags of `snapshot` and `cluster add` that define which deletions trigger an alert. */
export const alarmFlags = {
  deletionAlarm: boolean({
    field: 'deletionAlarm.enabled',
    section: 'alarm',
    default: true,
    en: 'alert when a namespace, a CRD, or a large share of the keys of a prefix or kind is deleted',
    zh: '命名空间、CRD，或某个前缀或类型的大部分被删除时告警',
  }),
  alarmKeys: count({
    ...fieldShowingDefault('deletionAlarm.keysMin'),
    section: 'alarm',
    en: 'minimum number of deleted keys of one prefix or kind that triggers an alert',
    zh: '某个前缀或类型至少失去这么多 key 才告警',
  }),
  alarmPercent: count({
    ...fieldShowingDefault('deletionAlarm.percentMin'),
    section: 'alarm',
    value: 'percent',
    en: 'minimum percentage of deleted keys of one prefix or kind that triggers an alert',
    zh: '某个前缀或类型至少失去该百分比的 key 才告警',
  }),
  alarmIgnore: list({
    field: 'deletionAlarm.ignore',
    section: 'alarm',
    value: 'patterns',
    en: "namespaces, CRDs and keys whose deletion never triggers an alert, such as 'ci-*,/queue/*'",
    zh: "删除这些命名空间、CRD 或 key 时不告警，如 'ci-*,/queue/*'",
  }),
  alarmPin: duration({
    ...fieldShowingDefault('deletionAlarm.pinMs'),
    off: { value: 0, field: 'deletionAlarm.pinsMax', to: 0 },
    section: 'alarm',
    en: 'after a deletion alert, how long to protect (pin) the backup from just before the deletion against retention; 0 creates no pin',
    zh: '发生删除告警后，固定删除前的备份、使其不被保留策略删除的时长；0 表示不固定',
  }),
};

/** Notification flags of `snapshot` and `notify`. They correspond to `notifications` in the file of `up`. */
export const notifyFlags = {
  notifyUrl: text({
    section: 'notify',
    value: 'url',
    secret: 'whole',
    conflicts: ['notify-url-file'],
    en: 'webhook URL for notifications; if the URL contains a token, use --notify-url-file',
    zh: '接收通知的 webhook 地址；含令牌的地址请放入 --notify-url-file',
  }),
  notifyUrlFile: file({ section: 'notify', en: 'file that contains the webhook URL', zh: '存放 webhook 地址的文件' }),
  notifyFormat: choice(['json', 'slack', 'dingtalk', 'feishu', 'wecom', 'teams', 'discord', 'pagerduty'], {
    section: 'notify',
    defaultText: {
      en: 'detected from the URL of a known chat service, otherwise json',
      zh: '聊天服务的官方地址用其格式，否则为 json',
    },
    en: 'message format of the webhook',
    zh: 'webhook 接受的格式',
  }),
  notifySecretFile: file({
    section: 'notify',
    en: 'file with the secret that signs messages to DingTalk or Feishu, or the integration key of PagerDuty',
    zh: '存放钉钉或飞书加签密钥、或 PagerDuty 集成密钥的文件',
  }),
  notifyHeadersFile: file({
    section: 'notify',
    en: "file of HTTP headers for the webhook, one 'Name: value' per line",
    zh: "webhook 请求头文件，每行为 'Name: value'",
  }),
  notifyCommand: texts({
    section: 'notify',
    value: 'word',
    en: 'program that receives each notification as JSON on standard input; runs without a shell, so repeat the flag for each argument',
    zh: '从标准输入接收 JSON 的程序，不经过 shell；每个参数重复一次该选项',
  }),
  notifyOn: list({
    section: 'notify',
    value: 'events',
    defaultText: {
      en: 'every problem and event',
      zh: '所有问题与事件',
    },
    en: 'kinds of event to send: problem, failure, gap (unrestorable revisions), fork (diverged history), proof (failed verification), dead-letter (unreadable task), deletion',
    zh: '要通知的事件：problem、failure、gap、fork、proof、dead-letter、deletion',
  }),
  notifyLanguage: choice(['en', 'zh'], {
    section: 'notify',
    defaultText: shown('en'),
    en: 'language of the notifications',
    zh: '通知文本的语言',
  }),
  notifyInterval: duration({
    section: 'notify',
    defaultText: shown('10s'),
    en: 'minimum interval between notifications; events in between are sent together',
    zh: '两次调用的最小间隔；其间的事件合并发送',
  }),
  notifyTimeout: duration({
    section: 'notify',
    defaultText: shown('10s'),
    en: 'timeout for sending one notification',
    zh: '单次调用的超时',
  }),
  notifyAttempts: count({
    section: 'notify',
    defaultText: shown('5'),
    en: 'how often to try to send a one-time event before it is dropped; a notification about an ongoing problem is retried until it is delivered',
    zh: '放弃一个事件前的尝试次数；问题会一直重发，直到被接受',
  }),
  heartbeatUrl: text({
    section: 'notify',
    value: 'url',
    secret: 'whole',
    conflicts: ['heartbeat-url-file'],
    en: 'URL to call every 30 s while the backups are up to date',
    zh: '备份保持最新时，每 30 秒调用一次的地址',
  }),
  heartbeatUrlFile: file({ section: 'notify', en: 'file that contains the heartbeat URL', zh: '存放心跳地址的文件' }),
};

export type NotifyOptions = Partial<OptionsOf<typeof notifyFlags>>;
