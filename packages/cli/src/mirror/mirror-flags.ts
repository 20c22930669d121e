import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, choice, count, directory, duration, text, time } from '../options/flag.ts';
import { LOG_LEVELS, outputFlags, progressFlags } from '../options/general-flags.ts';
import { cacheFlags, repositoryFlagsBesideKeys } from '../options/keys-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { liveFlags } from '../options/live-options.ts';
import { mirrorFlags, targetEtcdFlags } from '../options/mirror-options.ts';
import { OLDER_WILL_DO } from '../options/moment-options.ts';
import { httpFlags } from '../options/metrics-options.ts';
import { runningNatsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';

export const mirrorCommandFlags = {
  fromRepository: boolean({
    en: 'read only the backups; without --delay, update the target once and exit',
    zh: '只读取备份；未指定 --delay 时，达到某个状态后退出',
  }),
  fromCluster: boolean({
    conflicts: ['from-repository', 'delay'],
    en: 'read only the running cluster at --endpoints: needs neither backups nor a daemon',
    zh: '只读取 --endpoints 处运行中的集群；无需备份或守护进程',
  }),
  ...mirrorFlags,
  deletionsBelow: text({
    value: 'prefix',
    form: 'verbatim',
    lineOnly: true,
    en: 'only for `mirror skip`: skip all deletions made so far under this prefix',
    zh: '仅用于 `mirror skip`：跳过此前缀下截至目前的删除',
  }),
  repair: boolean({
    en: 'only for `mirror compare`: make the mirror rewrite the keys that differ in the target; only with --replace does this apply skipped changes',
    zh: '仅用于 `mirror compare`：让镜像重写不一致的 key；只有加上 --replace 才会应用已跳过的变更',
  }),
  wait: duration({
    default: '5m',
    en: 'only for `mirror promote` and `mirror compare`: how long to wait for the mirror to catch up',
    zh: '仅用于 `mirror promote` 和 `mirror compare`：等待镜像到达的最长时间',
  }),
  revision: count({
    section: 'point',
    value: 'revision',
    conflicts: ['time'],
    en: 'with --from-repository or promote: the revision to stop at; with skip: the revision to skip',
    zh: '与 --from-repository、promote 或 skip 同用：该 revision',
  }),
  time: time({
    section: 'point',
    conflicts: ['revision'],
    en: 'with --from-repository or promote: stop at the last revision that is known to have existed at this time',
    zh: '与 --from-repository 或 promote 同用：不晚于该时间的最后一个 revision',
  }),
  snapshot: text({
    section: 'point',
    value: 'name',
    lineOnly: true,
    conflicts: ['revision', 'time'],
    en: 'with --from-repository or promote: stop at this named backup or pin',
    zh: '与 --from-repository 或 promote 同用：该已命名的备份或固定点',
  }),
  allowOlder: boolean({ section: 'point', conflicts: ['revision', 'time'], ...OLDER_WILL_DO }),
  ...liveFlags,
  ...targetEtcdFlags,
  ...repositoryFlagsBesideKeys,
  ...asOfFlags,
  ...destinationFlags,
  ...adoptingFlags,
  ...identityFlags,
  ...cacheFlags,
  stateDir: directory({
    section: 'daemon',
    defaultText: { en: '~/.local/state/etcd-ops/<store>/<cluster>', zh: '~/.local/state/etcd-ops/<store>/<cluster>' },
    en: 'state directory of the daemon that backs up the source',
    zh: '备份源集群的守护进程的状态目录',
  }),
  ...runningNatsFlags,
  nats: { ...runningNatsFlags.nats, conflicts: ['from-repository'] },
  ...httpFlags,
  logLevel: choice(LOG_LEVELS, {
    section: 'general',
    defaultText: { en: 'info; for a single run on a terminal, warn', zh: 'info；在终端上单次运行时为 warn' },
    en: 'log level',
    zh: '日志级别',
  }),
  ...outputFlags,
  ...progressFlags,
};

export type MirrorCommandOptions = OptionsOf<typeof mirrorCommandFlags> & { verbose?: boolean };
