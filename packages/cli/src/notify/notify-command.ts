import { defineCommand } from '../options/define-command.ts';
import { notifyCommandFlags } from './notify-flags.ts';

/** `etcd-ops notify test`: sends a test message to the receivers of notifications. */
export const notifyCommand = defineCommand({
  name: 'notify',
  task: 'monitor',
  summary: { en: 'send a test notification', zh: '发送一条测试通知' },
  description: {
    en: 'Sends one test message to each receiver, and reports whether it was accepted. The receivers come from the flags (the same as for `snapshot`), from the configuration file of `up`, or from ETCD_OPS_SCHEDULER_NOTIFICATIONS. It exits with code 12 if a receiver does not accept the message.',
    zh: '向每个接收方发送一条测试消息，并报告对方是否接受。接收方取自命令行参数（与 `snapshot` 相同）、`up` 的配置文件或 ETCD_OPS_SCHEDULER_NOTIFICATIONS。退出码 12 表示有接收方未接受。',
  },
  argument: { name: 'action', required: false, choices: ['test'], en: 'the action: test', zh: '操作：test' },
  flags: notifyCommandFlags,
  help: {
    about: {
      en: 'Sends one test message to each receiver of notifications, and reports whether it was accepted. `snapshot` has the same flags.',
      zh: '向每个通知接收方发送一条测试消息，并报告对方是否接受。`snapshot` 使用相同的参数。',
    },
    flags: ['notifyUrl', 'notifyUrlFile', 'notifyFormat', 'notifySecretFile', 'file'],
  },
  examples: [
    {
      command: 'etcd-ops notify test --notify-url https://hooks.example.com/etcd',
      en: 'a webhook',
      zh: '一个 webhook',
    },
    {
      command:
        'etcd-ops notify test --notify-url-file hook-url --notify-format dingtalk --notify-secret-file hook-secret',
      en: 'a DingTalk robot with signatures',
      zh: '启用加签的钉钉机器人',
    },
    {
      command: 'etcd-ops notify test --file clusters.yaml',
      en: 'the receivers in the configuration file of `up`',
      zh: '`up` 的接收方',
    },
  ],
  uses: ({ settings }) => ({
    needsSavedReceivers: ![...settings.keys()].some((key) => /^(?:notify|heartbeat|file)/.test(key)),
  }),
  exitCodes: [12],
  run: async (options) => {
    const { runNotify } = await import('./run-notify.ts');
    await runNotify(options);
  },
});
