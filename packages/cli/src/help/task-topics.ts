import { httpFlags, metricsFlags } from '../options/metrics-options.ts';
import { offsiteFlags } from '../options/offsite-options.ts';
import { scheduleFlags } from '../options/schedule-options.ts';
import type { Topic } from './topic-list.ts';

const { defragSchedule, defragWindow, defragThreshold, etcdKeepHistory, etcdKeepRevisions, proofSchedule, timezone } =
  scheduleFlags;

/** The topics that give the steps of tasks for which there is no single command. */
export const TASK_TOPICS = {
  changes: {
    text: {
      en: 'These steps are for the service of `init`. Do them as root on every host, because a standby takes over from a stopped daemon. If you started the daemon by hand, stop it before a change, and start it afterwards. docs/operations/changes.md has the details, also for fleets.',
      zh: '以下步骤适用于 `init` 配置的服务。请以 root 身份在每台主机上执行，因为备用守护进程会接管已停止的那个。若守护进程是手动启动的，请在修改前停止它，完成后再启动。详细步骤及多集群部署的做法见 docs/zh/operations/changes.md。',
    },
    forms: [
      {
        command: 'change',
        en: 'Edit /etc/etcd-ops/config.yaml, and run `systemctl restart etcd-ops-snapshot`. Without root, the file is ~/.config/etcd-ops/config.yaml.',
        zh: '修改设置：编辑 /etc/etcd-ops/config.yaml，然后运行 `systemctl restart etcd-ops-snapshot`。非 root 用户的文件是 ~/.config/etcd-ops/config.yaml。',
      },
      {
        command: 'schedule',
        en: 'In that file, `schedule: 0 */6 * * *` takes a full every six hours.',
        zh: '备份频率：在该文件中写 `schedule: 0 */6 * * *`，即每六小时做一次全量备份。',
      },
      {
        command: 'retention',
        en: 'In that file, `keep-daily: 30` keeps a full of each of 30 days, and `point-in-time-window: 30d` every moment. See `etcd-ops help retention`.',
        zh: '保留时长：在该文件中，`keep-daily: 30` 保留 30 天内每天一个全量备份，`point-in-time-window: 30d` 保留其间的每个时刻。见 `etcd-ops help retention`。',
      },
      {
        command: 'webhook',
        en: 'Run `etcd-ops init --notify-url URL --overwrite`. The value none removes it. --heartbeat-url works alike.',
        zh: '运行 `etcd-ops init --notify-url URL --overwrite`；取值 none 表示移除。--heartbeat-url 的用法相同。',
      },
      {
        command: 'off site',
        en: 'Run `etcd-ops init --offsite-bucket s3://second`. See `etcd-ops help copies`.',
        zh: '异地副本：运行 `etcd-ops init --offsite-bucket s3://second`。见 `etcd-ops help copies`。',
      },
      {
        command: 'endpoints',
        en: 'Run `etcd-ops init --endpoints 10.0.0.9:2379 --overwrite`.',
        zh: 'etcd 的地址：运行 `etcd-ops init --endpoints 10.0.0.9:2379 --overwrite`。',
      },
      {
        command: 'rotate',
        en: "For the recovery key, the store's key, a password or a certificate, see `etcd-ops help rotation`.",
        zh: '轮换恢复密钥、存储的访问密钥、密码或证书：见 `etcd-ops help rotation`。',
      },
      {
        command: 'hosts',
        en: 'On a new host, run the `init` that the first one has printed. When one has left, run `etcd-ops snapshot --retire-standby HOST` on another.',
        zh: '增减主机：在新主机上运行第一台主机输出的 `init` 命令。某台主机撤除后，在另一台上运行 `etcd-ops snapshot --retire-standby HOST`。',
      },
      {
        command: 'pause',
        en: 'Run `systemctl stop etcd-ops-snapshot`, or end a daemon that you started by hand. It catches up when you start it again.',
        zh: '暂停：运行 `systemctl stop etcd-ops-snapshot`，或结束手动启动的守护进程。再次启动后它会补上进度。',
      },
      {
        command: 'move',
        en: 'Stop the daemon, and run `etcd-ops init --bucket s3://new --overwrite`, with --offsite-bucket again if you have one. It prints the command that copies the earlier backups.',
        zh: '迁移：停止守护进程，运行 `etcd-ops init --bucket s3://new --overwrite`；若有异地副本，请再次给出 --offsite-bucket。它会给出复制较早备份的命令。',
      },
      {
        command: 'upgrade',
        en: 'Install the new package, which restarts the service. Before you upgrade etcd itself, run `etcd-ops backup --name before-upgrade`.',
        zh: '升级：安装新的软件包，服务随之重启。升级 etcd 本身之前，请运行 `etcd-ops backup --name before-upgrade`。',
      },
      {
        command: 'uninstall',
        en: 'Run `systemctl disable --now etcd-ops-snapshot`. Then remove the package, or /etc/systemd/system/etcd-ops-* and the user etcd-ops. The backups stay, so keep the recovery key. Before that, `etcd-ops restore --to-file last.db` writes a snapshot for etcdutl.',
        zh: '卸载：运行 `systemctl disable --now etcd-ops-snapshot`，然后删除软件包，或删除 /etc/systemd/system/etcd-ops-* 与用户 etcd-ops。备份仍会保留，请保管好恢复密钥。卸载前可用 `etcd-ops restore --to-file last.db` 写出供 etcdutl 使用的快照。',
      },
    ],
  },
  rotation: {
    text: {
      en: 'To rotate a key or a password, run `init` again as root on every host. It restarts the service. If you started the daemon by hand, stop it first, and start it afterwards. docs/operations/changes.md has the details.',
      zh: '轮换密钥或密码时，请以 root 身份在每台主机上再次运行 `init`，它会重启服务。若守护进程是手动启动的，请先停止它，完成后再启动。详见 docs/zh/operations/changes.md。',
    },
    forms: [
      {
        command: 'recovery key',
        en: 'Make one new key with `age-keygen -o new-key.txt`, from the package age. Run `etcd-ops init --rotate-key new-key.txt` on every host, and `etcd-ops init --identity-file new-key.txt` on each workstation. Keep the old key for older backups.',
        zh: '恢复密钥：用 `age-keygen -o new-key.txt`（来自软件包 age）生成一把新密钥。在每台主机上运行 `etcd-ops init --rotate-key new-key.txt`，在每台工作站上运行 `etcd-ops init --identity-file new-key.txt`。请为较早的备份保留旧密钥。',
      },
      {
        command: 'second key',
        en: 'To let a colleague open new backups, run `etcd-ops init --encryption-recipients OURS,THEIRS --overwrite` with the public keys of both. `age-keygen -y FILE` prints a public key.',
        zh: '第二把密钥：要让同事也能打开新的备份，请用双方的公钥运行 `etcd-ops init --encryption-recipients OURS,THEIRS --overwrite`。`age-keygen -y FILE` 可输出公钥。',
      },
      {
        command: 'store key',
        en: 'Run `etcd-ops init --store-credentials-file FILE --overwrite`. If the old key came from variables, set the new ones instead, and run `etcd-ops init --overwrite`; sudo needs --preserve-env for them. Withdraw the old key last.',
        zh: '存储的访问密钥：运行 `etcd-ops init --store-credentials-file FILE --overwrite`。若旧密钥来自环境变量，也可设置新的变量后运行 `etcd-ops init --overwrite`；sudo 需要加上 --preserve-env。最后再吊销旧密钥。',
      },
      {
        command: 'off-site key',
        en: 'Run `etcd-ops init --offsite-credentials-file FILE --overwrite`.',
        zh: '异地存储的访问密钥：运行 `etcd-ops init --offsite-credentials-file FILE --overwrite`。',
      },
      {
        command: 'password',
        en: 'Change it in etcd, and run `etcd-ops init --etcd-username root --etcd-password-file FILE --overwrite`.',
        zh: 'etcd 密码：先在 etcd 中修改，再运行 `etcd-ops init --etcd-username root --etcd-password-file FILE --overwrite`。',
      },
      {
        command: 'certificate',
        en: 'One that is renewed in place needs no step. For other files, run `etcd-ops init --cacert ca.crt --cert client.crt --key client.key --overwrite`.',
        zh: '证书：原地续期无需任何操作。若换用其他文件，请运行 `etcd-ops init --cacert ca.crt --cert client.crt --key client.key --overwrite`。',
      },
      {
        command: 'webhook',
        en: 'Run `etcd-ops init --notify-url-file FILE --overwrite`.',
        zh: '运行 `etcd-ops init --notify-url-file FILE --overwrite`。',
      },
      {
        command: 'NATS',
        en: 'Only a fleet needs this: see --rotate in `etcd-ops nats-config -h`.',
        zh: '仅多集群部署需要：见 `etcd-ops nats-config -h` 中的 --rotate。',
      },
    ],
  },
  copies: {
    text: {
      en: 'The daemon can keep an off-site copy in a second store. Run `init` on every host, and restart a daemon that you started by hand. docs/operations/copies.md has the details.',
      zh: '守护进程可以在第二个存储中维护异地副本。请在每台主机上运行 `init`，并重启手动启动的守护进程。详见 docs/operations/copies.md。',
    },
    forms: [
      {
        command: 'add',
        en: 'Run `etcd-ops init --offsite-bucket s3://second`.',
        zh: '添加：运行 `etcd-ops init --offsite-bucket s3://second`。',
      },
      {
        command: 'test',
        en: 'Run `etcd-ops verify --destination offsite-copy --prove --newest`.',
        zh: '测试：运行 `etcd-ops verify --destination offsite-copy --prove --newest`。',
      },
      {
        command: 'restore',
        en: 'Run `etcd-ops restore --destination offsite-copy --data-dir restored`.',
        zh: '恢复：运行 `etcd-ops restore --destination offsite-copy --data-dir restored`。',
      },
      {
        command: 'repair',
        en: '`copy` replaces no object, not even a damaged one. If `etcd-ops verify --destination offsite-copy` passes, move the damaged object out of the first store. Then run `etcd-ops copy --destination offsite-copy --to-bucket /var/backups/etcd` with the address of that store, and `etcd-ops verify`.',
        zh: '修复：`copy` 不会替换任何对象，即使它已损坏。若 `etcd-ops verify --destination offsite-copy` 通过，请把损坏的对象移出第一个存储，再用该存储的地址运行 `etcd-ops copy --destination offsite-copy --to-bucket /var/backups/etcd`，最后运行 `etcd-ops verify`。',
      },
      {
        command: 'end',
        en: 'Run `etcd-ops init --offsite-bucket none --overwrite`. The copied backups stay.',
        zh: '停用：运行 `etcd-ops init --offsite-bucket none --overwrite`。已复制的备份仍会保留。',
      },
      {
        command: 'copy once',
        en: 'Run `etcd-ops copy --to-bucket /mnt/usb`.',
        zh: '只复制一次：运行 `etcd-ops copy --to-bucket /mnt/usb`。',
      },
    ],
    flags: { ...offsiteFlags },
  },
  monitoring: {
    text: {
      en: '`etcd-ops status` tells a person what is wrong. For unattended monitoring, use one of these. docs/operations/monitoring.md has the details.',
      zh: '`etcd-ops status` 供人查看当前的问题。无人值守的监控可用以下方式。详见 docs/zh/operations/monitoring.md。',
    },
    forms: [
      {
        command: 'cron, Nagios',
        en: 'Run `etcd-ops check --max-age 25h --fail-on-critical`, and alert unless its exit code is 0.',
        zh: '运行 `etcd-ops check --max-age 25h --fail-on-critical`，退出码不为 0 时告警。',
      },
      {
        command: 'Prometheus',
        en: 'The service of `init` has its metrics at http://127.0.0.1:9379/metrics, and a daemon that you start by hand takes any free port. The setting `http: HOST:PORT` chooses the address, as `etcd-ops help changes` shows.',
        zh: '`init` 配置的服务在 http://127.0.0.1:9379/metrics 提供指标，手动启动的守护进程则使用任一空闲端口。可用设置 `http: HOST:PORT` 指定地址，修改方法见 `etcd-ops help changes`。',
      },
      {
        command: 'alert rules',
        en: 'Beside the folder docs of your package, they are in deploy/prometheus/alerts.yml. Dashboards for Grafana are in deploy/grafana.',
        zh: '告警规则在软件包中与 docs 并列的 deploy/prometheus/alerts.yml 中，Grafana 仪表盘在 deploy/grafana 中。',
      },
      {
        command: 'chat, pager',
        en: 'The daemon calls a webhook and a heartbeat: see `etcd-ops help notifications`.',
        zh: '聊天与值班通知：守护进程会调用 webhook 与心跳地址，见 `etcd-ops help notifications`。',
      },
      {
        command: 'logs',
        en: 'Run `journalctl -u etcd-ops-snapshot`. A daemon that you start by hand logs to standard error.',
        zh: '日志：运行 `journalctl -u etcd-ops-snapshot`。手动启动的守护进程把日志写到标准错误。',
      },
    ],
    flags: { ...httpFlags, ...metricsFlags },
  },
  maintenance: {
    text: {
      en: "The daemon defragments the members one by one, and can compact etcd's history once that is in the backups. A restart or an upgrade of etcd needs no pause. `etcd-ops help changes` shows how to change the settings below, and how to pause.",
      zh: '守护进程会逐个对成员做碎片整理，也可以压缩已存入备份的 etcd 历史。重启或升级 etcd 无需暂停备份。修改下列设置以及暂停的方法见 `etcd-ops help changes`。',
    },
    forms: [
      {
        command: 'look',
        en: '`etcd-ops members` shows the free space of each member, and `etcd-ops usage` what fills it.',
        zh: '查看：`etcd-ops members` 显示各成员的空闲空间，`etcd-ops usage` 显示空间被什么占用。',
      },
      {
        command: 'defragment',
        en: 'To do it now, run `etcd-ops recover space --defragment`.',
        zh: '立即整理碎片：运行 `etcd-ops recover space --defragment`。',
      },
      {
        command: 'schedule',
        en: 'Set `defrag-schedule: 0 3 * * 0` for Sundays at 03:00, or `defrag-schedule: never`.',
        zh: '定期整理：`defrag-schedule: 0 3 * * 0` 表示每周日 03:00，`defrag-schedule: never` 表示关闭。',
      },
      {
        command: 'compact',
        en: 'Set `etcd-keep-history: 1d`, unless etcd or Kubernetes compacts already.',
        zh: '压缩历史：若 etcd 或 Kubernetes 没有自行压缩，请设置 `etcd-keep-history: 1d`。',
      },
    ],
    flags: { defragSchedule, defragWindow, defragThreshold, etcdKeepHistory, etcdKeepRevisions, timezone },
  },
  audit: {
    text: {
      en: 'The daemon proves its backups by test restores, and stores each result. None of these steps changes the cluster.',
      zh: '守护进程通过试恢复验证备份，并保存每次的结果。以下步骤都不会改动集群。',
    },
    forms: [
      {
        command: 'rehearse',
        en: '`etcd-ops verify --boot --record` restores the newest state, starts an etcd on it, measures the time, and stores the proof. `etcd-ops check --recovery` tries the login on the hosts.',
        zh: '演练：`etcd-ops verify --boot --record` 恢复最新状态、在其上启动 etcd、测量耗时并保存验证结果。`etcd-ops check --recovery` 会尝试登录各主机。',
      },
      {
        command: 'report',
        en: '`etcd-ops list --all` shows every backup and stored proof, and `etcd-ops status --verbose` the present state. Both take -o json.',
        zh: '报告：`etcd-ops list --all` 显示每个备份及已保存的验证结果，`etcd-ops status --verbose` 显示当前状态。二者都支持 -o json。',
      },
      {
        command: 'hold',
        en: '`etcd-ops backup --name audit` keeps the present state until you unpin it.',
        zh: '留存：`etcd-ops backup --name audit` 会保留当前状态，直到执行 unpin。',
      },
      {
        command: 'who, when',
        en: '`etcd-ops history KEY` shows when a key changed. etcd does not record who changed it. The page Audit of `etcd-ops ui` shows what people did in the console.',
        zh: '何人何时：`etcd-ops history KEY` 显示 key 何时被修改，etcd 不记录修改者。`etcd-ops ui` 的审计页面显示用户在控制台中的操作。',
      },
    ],
    flags: { proofSchedule },
  },
  erasure: {
    text: {
      en: 'To erase a value such as a leaked secret, all backups from before its deletion must go. No earlier moment can be restored afterwards.',
      zh: '要清除某个值（如泄露的机密），必须删除它被删除之前的全部备份。此后无法再恢复到更早的时刻。',
    },
    forms: [
      { command: '1', en: 'Delete or overwrite the value in etcd.', zh: '在 etcd 中删除或覆盖该值。' },
      {
        command: '2',
        en: 'Release each pin that holds it with `etcd-ops unpin NAME`. `etcd-ops list` shows the pins, also those that a rollback has made.',
        zh: '用 `etcd-ops unpin NAME` 解除含有该值的每个固定点。`etcd-ops list` 会列出它们，包括回滚时创建的。',
      },
      { command: '3', en: 'Run `etcd-ops backup`.', zh: '运行 `etcd-ops backup`。' },
      {
        command: '4',
        en: 'Run `etcd-ops gc apply --before latest`. If you have an off-site copy, add --include-offsite.',
        zh: '运行 `etcd-ops gc apply --before latest`。若有异地副本，请加上 --include-offsite。',
      },
      {
        command: '5',
        en: "Follow its report, which names what may still hold the value, such as etcd's own history.",
        zh: '按其报告处理可能仍含有该值的位置，如 etcd 自身的历史。',
      },
    ],
  },
} satisfies Record<string, Topic>;
