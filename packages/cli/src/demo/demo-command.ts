import { defineCommand } from '../options/define-command.ts';
import { boolean, count, text } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';

/** `etcd-ops demo`: shows backup, loss and exact restore with a real etcd on this machine. */
export const demoCommand = defineCommand({
  name: 'demo',
  task: 'try',
  summary: {
    en: 'try it: back up, lose and exactly restore a real etcd',
    zh: '演示：备份、销毁并精确恢复一个真实的 etcd',
  },
  description: {
    en: 'Starts a real etcd, backs it up under load, deletes a prefix, and destroys the etcd. Then restores both the latest state and the point in time before the deletion, and compares them with the original data. Exit code 0 means that both restores matched.',
    zh: '启动一个真实的 etcd，在写入负载下备份，误删一个前缀，再销毁 etcd；然后恢复最新状态和误删之前的时间点，并与原集群的内容逐一比较。全部一致时退出码才为 0。',
  },
  flags: {
    keep: boolean({
      en: 'keep the demo running afterwards, and print commands to try',
      zh: '结束后保持运行，并给出可以尝试的命令',
    }),
    ui: boolean({
      homonyms: ['ui'],
      en: 'open the web console instead, on a cluster with a day of history and an accidental deletion to undo',
      zh: '改为打开控制台：集群已有一天的历史，以及一次可撤销的误删',
    }),
    etcdVersion: text({
      value: 'version',
      defaultText: { en: 'the newest', zh: '最新' },
      en: 'which installed etcd version to use',
      zh: '使用本机已有的哪个 etcd 版本',
    }),
    seed: count({ value: 'number', default: 20_261_120, en: 'random seed for the test writes', zh: '负载的随机种子' }),
    ...outputFlags,
  },
  help: { flags: ['ui', 'keep', 'etcdVersion'] },
  examples: [
    {
      command: 'etcd-ops demo',
      en: 'back up, lose and restore an etcd, in under a minute',
      zh: '一分钟内完成备份、销毁与恢复',
    },
    { command: 'etcd-ops demo --ui', en: 'undo an accidental deletion in the browser', zh: '在浏览器中撤销一次误删' },
    {
      command: 'etcd-ops demo --keep',
      en: 'run the demo, and keep everything running to try commands',
      zh: '演示后保留现场',
    },
  ],
  exitCodes: [11, 12],
  run: async (options) => {
    if (options.ui) {
      const { runDemoConsole } = await import('../ui/run-demo-console.ts');
      return await runDemoConsole(options);
    }
    const { runDemo } = await import('@etcd-ops/demo');
    const { emitJson, emitText } = await import('../output/emit.ts');
    await runDemo({
      ...options,
      onReport: (report, table) => (options.output === 'json' ? emitJson(report) : emitText(table)),
    });
  },
});
