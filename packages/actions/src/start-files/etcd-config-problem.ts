import { UsageError, type UsageProblem } from '@etcd-ops/texts';
import { isSetting, parseMemberConfig } from './member-config.ts';

/** Settings that only an etcd server has. Many others, such as `name` and `data-dir`, are also flags of etcd-ops. */
const SERVER_ONLY_SETTINGS = ['listen-peer-urls', 'listen-client-urls', 'advertise-client-urls'];
/**
 * If a file has none of `SERVER_ONLY_SETTINGS`, it is treated as etcd's own configuration only if it has at least this many etcd settings.
 * With fewer, it may be an etcd-ops configuration that contains mistakes.
 */
const SETTINGS_MIN = 3;

const FORMS = {
  configuration: { en: 'a configuration file of etcd itself', zh: ' etcd 自身的配置文件' },
  environment: { en: 'an environment file of etcd itself', zh: ' etcd 自身的环境变量文件' },
  pod: { en: "the manifest of etcd's static pod", zh: ' etcd 静态 Pod 的清单' },
};

/** Runs `read` on a `--config` file. If that fails because the file is etcd's own, one error says so, instead of one for each line. */
export function withEtcdConfigRefused<Settings>(name: string, text: string, read: () => Settings): Settings {
  try {
    return read();
  } catch (error) {
    if (error instanceof UsageError) refuseEtcdConfig(name, text);
    throw error;
  }
}

/** @throws UsageError if an invalid `--config` file turns out to be a configuration of etcd itself. */
export function refuseEtcdConfig(name: string, text: string): void {
  const problem = etcdConfigProblem(name, text);
  if (problem !== undefined) throw new UsageError([problem]);
}

/** Returns the usage problem if the text given to `--config` configures etcd itself, and not etcd-ops. */
export function etcdConfigProblem(name: string, text: string): UsageProblem | undefined {
  const config = parseMemberConfig(text);
  if (config === undefined) return undefined;
  const names = [...config.flags.keys()];
  const isOfServer =
    names.some((one) => SERVER_ONLY_SETTINGS.includes(one)) || (names.length >= SETTINGS_MIN && names.every(isSetting));
  // An environment file or a pod is always etcd's. A YAML file may also be meant for etcd-ops.
  if (config.form === 'configuration' && !isOfServer) return undefined;
  const { en, zh } = FORMS[config.form];
  return {
    message: {
      en: `${name} is ${en}, but --config expects the settings of etcd-ops`,
      zh: `${name} 是${zh}，而 --config 需要的是 etcd-ops 的设置`,
    },
    remedy: {
      en: 'To use the settings in this file for --start-files, pass the file with --member-config. To connect to this etcd, use --endpoints.',
      zh: '要把其中的设置带入 --start-files，请用 --member-config 指定它。要连接该 etcd，请用 --endpoints。',
    },
  };
}
