import { consoleFlags } from '../options/console-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, directory, file, text } from '../options/flag.ts';
import { logFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { rehearsalFlags } from '../options/rehearsal-options.ts';
import { restoreRootFlags } from '../options/restore-root-options.ts';
import { metricsFlags } from '../options/metrics-options.ts';
import { natsFlags } from '../options/nats-options.ts';
import { presetFlags } from '../options/preset-option.ts';

export const upFlags = {
  config: file({
    default: 'etcd-ops.yaml',
    en: 'YAML file that lists the clusters; see docs/operations/fleet.md',
    zh: '集群配置文件；完整示例见 docs/zh/operations/fleet.md',
    notInFile: true,
  }),
  check: boolean({
    aliases: ['dry-run'],
    en: 'only validate the configuration file and the files that it refers to',
    zh: '只读取并检查配置文件及其引用的文件',
  }),
  stateDir: directory({
    section: 'daemon',
    defaultText: {
      en: '`stateDir` in the configuration file, else ~/.local/state/etcd-ops/<store>/up',
      zh: '文件中的 stateDir，否则为 ~/.local/state/etcd-ops/<store>/up',
    },
    en: 'data directory of the private NATS server',
    zh: '内置 NATS 的数据目录',
  }),
  http: text({
    section: 'daemon',
    form: 'ascii',
    value: 'host:port',
    defaultText: { en: '`http` in the configuration file, else 127.0.0.1:0', zh: '文件中的 http 或 127.0.0.1:0' },
    en: 'address for /livez, /readyz and /metrics',
    zh: '/livez、/readyz 和 /metrics 的监听地址',
  }),
  ...presetFlags,
  ...consoleFlags,
  ...metricsFlags,
  ...identityFlags,
  ...restoreRootFlags,
  ...rehearsalFlags,
  ...natsFlags,
  ...logFlags,
};

export type UpOptions = OptionsOf<typeof upFlags> & { verbose?: boolean };
