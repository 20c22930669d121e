import { defineCommand } from '../options/define-command.ts';
import { outputFlags } from '../options/general-flags.ts';

/** `etcd-ops setup`: lists the external programs in use. The launcher (bin/etcd-ops) has fetched the missing ones before this runs. */
export const setupCommand = defineCommand({
  name: 'setup',
  task: 'shell',
  summary: { en: 'fetch nats-server and etcd where they are missing', zh: '获取缺少的 nats-server 和 etcd' },
  description: {
    en: 'Fetches the programs that `snapshot`, `up` and `demo` need, if they are not installed: on Debian and Ubuntu from the packages of the system, without root, into a folder of the user. Starts nothing. Later, these commands need no network to start.',
    zh: '获取 `snapshot`、`up` 和 `demo` 要启动的程序（若尚未安装）：在 Debian 和 Ubuntu 上取自系统软件包，无需 root，存放在用户目录中。不启动任何程序。此后这些命令无需联网即可启动。',
  },
  flags: { ...outputFlags },
  help: { flags: ['output'] },
  examples: [
    { command: 'etcd-ops setup', en: 'while the machine has a network', zh: '联网时提前准备' },
    {
      command: 'etcd-ops setup -o json',
      en: 'show which programs are used, for scripts',
      zh: '显示将使用的程序，JSON 输出',
    },
    {
      command: 'etcd-ops setup && etcd-ops demo',
      en: 'and then try that everything works',
      zh: '随后试一试是否一切可用',
    },
  ],
  exitCodes: [12, 69],
  run: async ({ output }) => {
    const { runSetup } = await import('./run-setup.ts');
    await runSetup(output);
  },
});
