import { defineCommand } from '../options/define-command.ts';
import { outputFlags } from '../options/general-flags.ts';

/** `etcd-ops setup`: lists the external programs in use. The launcher (bin/etcd-ops) has fetched the missing ones before this runs. */
export const setupCommand = defineCommand({
  name: 'setup',
  task: 'shell',
  summary: { en: 'download nats-server and etcd if they are missing', zh: '获取缺少的 nats-server 和 etcd' },
  description: {
    en: "Downloads the programs that `snapshot`, `up` and `demo` need, unless they are installed. On Debian and Ubuntu, it unpacks the distribution's packages into a directory that belongs to you, so it does not need root. It does not start the programs. Afterwards, `snapshot`, `up` and `demo` can start offline.",
    zh: '获取 `snapshot`、`up` 和 `demo` 要启动的程序（若尚未安装）：在 Debian 和 Ubuntu 上取自系统软件包，无需 root，存放在用户目录中。不启动任何程序。此后这些命令无需联网即可启动。',
  },
  flags: { ...outputFlags },
  help: { flags: ['output'] },
  examples: [
    { command: 'etcd-ops setup', en: 'prepare for offline use while the network is available', zh: '联网时提前准备' },
    {
      command: 'etcd-ops setup -o json',
      en: 'print the programs in use as JSON',
      zh: '显示将使用的程序，JSON 输出',
    },
    {
      command: 'etcd-ops setup && etcd-ops demo',
      en: 'then check that everything works',
      zh: '随后试一试是否一切可用',
    },
  ],
  exitCodes: [12, 69],
  run: async ({ output }) => {
    const { runSetup } = await import('./run-setup.ts');
    await runSetup(output);
  },
});
