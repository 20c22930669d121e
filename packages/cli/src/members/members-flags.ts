import type { OptionsOf } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { boolean, choice, clusterName, directory, duration, list, texts } from '../options/flag.ts';
import { outputFlags, progressFlags, yesFlags } from '../options/general-flags.ts';
import { joinFlags } from '../options/join-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags, recipientFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

const { clusterName: _, ...storeFlags } = repositoryFlags;

const changeFlags = {
  peerUrls: list({
    value: 'urls',
    en: 'only for `members add` and `members update`: peer URLs of the member, such as https://10.0.0.4:2380',
    zh: '仅用于 `members add` 和 `members update`：该成员的 peer URL，如 https://10.0.0.4:2380',
    notInFile: true,
  }),
  plan: boolean({
    aliases: ['dry-run'],
    en: 'only show the steps, and their effect on the quorum',
    zh: '只显示将要做的事及其对法定人数的影响',
    notInFile: true,
  }),
  timeout: duration({
    default: '5m',
    en: 'only for `members promote`: how long to wait for the learner to catch up',
    zh: '仅用于 `members promote`：等待 learner 完成数据同步的最长时间',
  }),
  backup: boolean({
    default: true,
    en: 'only for `members promote`, `members remove` and `members update`: take a full snapshot before the change; --no-backup skips it',
    zh: '仅用于 `members promote`、`members remove` 和 `members update`：先做一次全量备份；--no-backup 跳过',
    notInFile: true,
  }),
  ...joinFlags,
};

export const membersFlags = {
  watch: duration({
    bare: '2s',
    value: 'duration',
    en: 'refresh every 2 s, or at this interval, until Ctrl-C; with -o json, prints one line per refresh',
    zh: '持续刷新（默认每 2 秒），直到 Ctrl-C；配合 -o json 时每次输出一行',
  }),
  hash: choice(['auto', 'always', 'never'], {
    default: 'auto',
    bare: 'always',
    en: "compare the members' data by HashKV; writes are blocked during the comparison. `auto` skips the comparison with --watch and for databases above 100 MB, except in `members add` and `members promote`",
    zh: '用 HashKV 比较各成员的数据；计算期间该成员无法写入，因此 auto 会跳过超过 100 MB 的数据库和 --watch，但 add 和 promote 总会比较',
  }),
  ...changeFlags,
  ...etcdFlags,
  ...storeFlags,
  ...identityFlags,
  ...recipientFlags,
  clusterName: clusterName({
    section: 'daemon',
    en: 'with --nats or --state-dir: show only this cluster; without those flags: the repository to back up to before a member is changed (default: etcd.bak)',
    zh: '配合 --nats 或 --state-dir：只查看该集群；否则为变更前备份所用的仓库，默认 etcd.bak',
  }),
  label: texts({
    section: 'daemon',
    value: 'key=value',
    en: 'with --nats or --state-dir: only clusters with this label',
    zh: '配合 --nats 或 --state-dir：只查看带有该标签的集群',
  }),
  stateDir: directory({
    section: 'daemon',
    en: 'show the clusters of the daemon with this state directory',
    zh: '使用该状态目录的守护进程所备份的集群',
  }),
  ...natsFlags,
  nats: {
    ...natsFlags.nats,
    defaultText: { en: 'the cluster of --endpoints', zh: '无：使用 --endpoints 的集群' },
    en: 'show the clusters of the fleet that uses this NATS server, such as nats://host:4222',
    zh: '使用该 NATS 的所有集群，如 nats://host:4222',
  },
  ...natsOpsFlags,
  ...yesFlags,
  ...outputFlags,
  ...progressFlags,
};

export type MembersOptions = OptionsOf<typeof membersFlags>;
