import { httpFlags, metricsFlags } from '../options/metrics-options.ts';
import { offsiteFlags } from '../options/offsite-options.ts';
import { scheduleFlags } from '../options/schedule-options.ts';
import type { Topic } from './topic-list.ts';

const { defragSchedule, defragWindow, defragThreshold, etcdKeepHistory, etcdKeepRevisions, proofSchedule, timezone } =
  scheduleFlags;

/** The help topics for tasks that no single command performs. Each topic lists the steps of its tasks. */
export const TASK_TOPICS = {
  changes: {
    text: {
      en: 'These steps apply to the systemd service that `init` sets up. Run them as root on every host, because a standby daemon on another host takes over when the active daemon stops. If you started the daemon by hand, stop it before a change, and start it afterwards. For details, and for the steps in a fleet of several clusters, see docs/operations/changes.md.',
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
        en: 'Set a cron schedule in the configuration file. For example, `schedule: 0 */6 * * *` takes a full snapshot every six hours.',
        zh: '备份频率：在配置文件中设置 cron 计划。例如 `schedule: 0 */6 * * *` 表示每六小时做一次全量备份。',
      },
      {
        command: 'retention',
        en: 'In the configuration file, `keep-daily: 30` keeps one full snapshot per day for 30 days, and `point-in-time-window: 30d` keeps every point in time for 30 days. See `etcd-ops help retention`.',
        zh: '保留时长：在配置文件中，`keep-daily: 30` 保留 30 天内每天一个全量备份，`point-in-time-window: 30d` 保留其间的每个时间点。见 `etcd-ops help retention`。',
      },
      {
        command: 'webhook',
        en: 'Run `etcd-ops init --notify-url URL --overwrite`. To remove the webhook, pass --notify-url none. To change or remove the heartbeat, use --heartbeat-url in the same command.',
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
        en: "For key rotation, and to replace the store's credentials, a password or a certificate, see `etcd-ops help rotation`.",
        zh: '轮换恢复密钥、存储的访问密钥、密码或证书：见 `etcd-ops help rotation`。',
      },
      {
        command: 'hosts',
        en: 'To add a host, run the command that `init` printed when you set up the first host. After you remove a host, run `etcd-ops snapshot --retire-standby HOST` on one of the remaining hosts.',
        zh: '增减主机：在新主机上运行第一台主机输出的 `init` 命令。某台主机撤除后，在另一台上运行 `etcd-ops snapshot --retire-standby HOST`。',
      },
      {
        command: 'pause',
        en: 'Run `systemctl stop etcd-ops-snapshot`, or stop the daemon that you started by hand. The daemon catches up when you start it again.',
        zh: '暂停：运行 `systemctl stop etcd-ops-snapshot`，或结束手动启动的守护进程。再次启动后它会补上进度。',
      },
      {
        command: 'move',
        en: 'Stop the daemon, and run `etcd-ops init --bucket s3://new --overwrite`. If you have an off-site copy, pass --offsite-bucket again. `init` prints the command that copies the existing backups to the new store.',
        zh: '迁移：停止守护进程，运行 `etcd-ops init --bucket s3://new --overwrite`；若有异地副本，请再次给出 --offsite-bucket。它会给出复制较早备份的命令。',
      },
      {
        command: 'upgrade',
        en: 'Install the new etcd-ops package. The installation restarts the service. Before you upgrade etcd itself, run `etcd-ops backup --name before-upgrade`.',
        zh: '升级：安装新的软件包，服务随之重启。升级 etcd 本身之前，请运行 `etcd-ops backup --name before-upgrade`。',
      },
      {
        command: 'uninstall',
        en: 'Run `systemctl disable --now etcd-ops-snapshot`. Then remove the package, or delete /etc/systemd/system/etcd-ops-* and the user etcd-ops. The backups are not deleted, so keep the recovery key. If you want a snapshot file for etcdutl, run `etcd-ops restore --to-file last.db` before you uninstall.',
        zh: '卸载：运行 `systemctl disable --now etcd-ops-snapshot`，然后删除软件包，或删除 /etc/systemd/system/etcd-ops-* 与用户 etcd-ops。备份仍会保留，请保管好恢复密钥。卸载前可用 `etcd-ops restore --to-file last.db` 写出供 etcdutl 使用的快照。',
      },
    ],
  },
  rotation: {
    text: {
      en: 'For key rotation, or to change a password, run `init` again as root on every host. `init` restarts the service. If you started the daemon by hand, stop it first, and start it afterwards. For details, see docs/operations/changes.md.',
      zh: '轮换密钥或密码时，请以 root 身份在每台主机上再次运行 `init`，它会重启服务。若守护进程是手动启动的，请先停止它，完成后再启动。详见 docs/zh/operations/changes.md。',
    },
    forms: [
      {
        command: 'recovery key',
        en: 'Create one new key with `age-keygen -o new-key.txt` (from the package age). Run `etcd-ops init --rotate-key new-key.txt` on every host, and `etcd-ops init --identity-file new-key.txt` on each workstation. Keep the old key to decrypt older backups.',
        zh: '恢复密钥：用 `age-keygen -o new-key.txt`（来自软件包 age）生成一把新密钥。在每台主机上运行 `etcd-ops init --rotate-key new-key.txt`，在每台工作站上运行 `etcd-ops init --identity-file new-key.txt`。请为较早的备份保留旧密钥。',
      },
      {
        command: 'second key',
        en: 'To let a colleague decrypt new backups, run `etcd-ops init --encryption-recipients OURS,THEIRS --overwrite` with both public keys. `age-keygen -y FILE` prints the public key of a key file.',
        zh: '第二把密钥：要让同事也能打开新的备份，请用双方的公钥运行 `etcd-ops init --encryption-recipients OURS,THEIRS --overwrite`。`age-keygen -y FILE` 可输出公钥。',
      },
      {
        command: 'credentials',
        en: "To replace the store's access key, run `etcd-ops init --store-credentials-file FILE --overwrite`. If the old key came from environment variables, put the new key in those variables instead, and run `etcd-ops init --overwrite` (with sudo, add --preserve-env). Revoke the old key only after these steps.",
        zh: '存储的访问密钥：运行 `etcd-ops init --store-credentials-file FILE --overwrite`。若旧密钥来自环境变量，也可设置新的变量后运行 `etcd-ops init --overwrite`；sudo 需要加上 --preserve-env。最后再吊销旧密钥。',
      },
      {
        command: 'off-site key',
        en: "To replace the off-site store's access key, run `etcd-ops init --offsite-credentials-file FILE --overwrite`.",
        zh: '异地存储的访问密钥：运行 `etcd-ops init --offsite-credentials-file FILE --overwrite`。',
      },
      {
        command: 'password',
        en: 'Change the password in etcd, and run `etcd-ops init --etcd-username root --etcd-password-file FILE --overwrite`.',
        zh: 'etcd 密码：先在 etcd 中修改，再运行 `etcd-ops init --etcd-username root --etcd-password-file FILE --overwrite`。',
      },
      {
        command: 'certificate',
        en: 'If a renewed certificate has the same path, you need not do anything. If the paths change, run `etcd-ops init --cacert ca.crt --cert client.crt --key client.key --overwrite`.',
        zh: '证书：原地续期无需任何操作。若换用其他文件，请运行 `etcd-ops init --cacert ca.crt --cert client.crt --key client.key --overwrite`。',
      },
      {
        command: 'webhook',
        en: 'Run `etcd-ops init --notify-url-file FILE --overwrite`.',
        zh: '运行 `etcd-ops init --notify-url-file FILE --overwrite`。',
      },
      {
        command: 'NATS',
        en: 'Only a fleet has NATS credentials to rotate. See --rotate in `etcd-ops nats-config -h`.',
        zh: '仅多集群部署需要：见 `etcd-ops nats-config -h` 中的 --rotate。',
      },
    ],
  },
  copies: {
    text: {
      en: 'The daemon can keep an off-site copy of the backups in a second store, for disaster recovery. Run `init` on every host. If you started the daemon by hand, restart it. For details, see docs/operations/copies.md.',
      zh: '守护进程可以在第二个存储中维护异地副本，用于灾难恢复。请在每台主机上运行 `init`，并重启手动启动的守护进程。详见 docs/operations/copies.md。',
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
        en: '`copy` never overwrites an object, even a damaged one. If `etcd-ops verify --destination offsite-copy` passes, move the damaged object out of the primary store. Then run `etcd-ops copy --destination offsite-copy --to-bucket /var/backups/etcd`, with your primary store as --to-bucket. Finally, run `etcd-ops verify`.',
        zh: '修复：`copy` 不会覆盖任何对象，即使它已损坏。若 `etcd-ops verify --destination offsite-copy` 通过，请把损坏的对象移出主存储，再用主存储的地址运行 `etcd-ops copy --destination offsite-copy --to-bucket /var/backups/etcd`，最后运行 `etcd-ops verify`。',
      },
      {
        command: 'turn off',
        en: 'Run `etcd-ops init --offsite-bucket none --overwrite`. The backups that were already copied are not deleted.',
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
      en: '`etcd-ops status` shows you the current problems. For automatic monitoring and alerting, use one of the following. For details, see docs/operations/monitoring.md.',
      zh: '`etcd-ops status` 供人查看当前的问题。无人值守的监控可用以下方式。详见 docs/zh/operations/monitoring.md。',
    },
    forms: [
      {
        command: 'cron, Nagios',
        en: 'Run `etcd-ops check --max-age 25h`, and alert unless its exit code is 0.',
        zh: '运行 `etcd-ops check --max-age 25h`，退出码不为 0 时告警。',
      },
      {
        command: 'Prometheus',
        en: 'The service that `init` sets up serves metrics at http://127.0.0.1:9379/metrics. A daemon that you start by hand uses any free port. To choose the address, set `http: HOST:PORT`; `etcd-ops help changes` shows how.',
        zh: '`init` 配置的服务在 http://127.0.0.1:9379/metrics 提供指标，手动启动的守护进程则使用任一空闲端口。可用设置 `http: HOST:PORT` 指定地址，修改方法见 `etcd-ops help changes`。',
      },
      {
        command: 'alert rules',
        en: "The package includes Prometheus alert rules in deploy/prometheus/alerts.yml, next to the package's docs directory. Grafana dashboards are in deploy/grafana.",
        zh: '告警规则在软件包中与 docs 并列的 deploy/prometheus/alerts.yml 中，Grafana 仪表盘在 deploy/grafana 中。',
      },
      {
        command: 'chat, pager',
        en: 'The daemon can call a webhook and a heartbeat URL. See `etcd-ops help notifications`.',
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
      en: "The daemon defragments the members one at a time, and can compact the part of etcd's history that is already backed up. You do not need to pause the backups to restart or upgrade etcd. `etcd-ops help changes` shows how to change the settings below, and how to pause.",
      zh: '守护进程会逐个对成员做碎片整理，也可以压缩已存入备份的 etcd 历史。重启或升级 etcd 无需暂停备份。修改下列设置以及暂停的方法见 `etcd-ops help changes`。',
    },
    forms: [
      {
        command: 'disk space',
        en: "`etcd-ops members` shows the free space of each member, and `etcd-ops usage` shows what takes up space in etcd's database.",
        zh: '查看：`etcd-ops members` 显示各成员的空闲空间，`etcd-ops usage` 显示空间被什么占用。',
      },
      {
        command: 'defragment',
        en: 'To defragment now, run `etcd-ops recover space --defragment`.',
        zh: '立即整理碎片：运行 `etcd-ops recover space --defragment`。',
      },
      {
        command: 'schedule',
        en: 'Set a cron schedule, such as `defrag-schedule: 0 3 * * 0` for Sundays at 03:00, or turn defragmentation off with `defrag-schedule: never`.',
        zh: '定期整理：`defrag-schedule: 0 3 * * 0` 表示每周日 03:00，`defrag-schedule: never` 表示关闭。',
      },
      {
        command: 'compact',
        en: 'Set `etcd-keep-history: 1d`, unless etcd or Kubernetes already compacts the history.',
        zh: '压缩历史：若 etcd 或 Kubernetes 没有自行压缩，请设置 `etcd-keep-history: 1d`。',
      },
    ],
    flags: { defragSchedule, defragWindow, defragThreshold, etcdKeepHistory, etcdKeepRevisions, timezone },
  },
  audit: {
    text: {
      en: 'The daemon verifies its backups with test restores, and saves each result in the store. The commands below do not change the cluster.',
      zh: '守护进程通过恢复测试验证备份，并保存每次的结果。以下步骤都不会改动集群。',
    },
    forms: [
      {
        command: 'drill',
        en: 'For a recovery drill, `etcd-ops verify --boot --record` restores the latest state, starts etcd on it, measures the recovery time, and saves the result. `etcd-ops check --recovery` tests the ssh login to the hosts.',
        zh: '演练：`etcd-ops verify --boot --record` 恢复最新状态、在其上启动 etcd、测量耗时并保存验证结果。`etcd-ops check --recovery` 会尝试登录各主机。',
      },
      {
        command: 'report',
        en: '`etcd-ops list --all` shows every backup and verification result, and `etcd-ops status --verbose` shows the current state. Both accept -o json.',
        zh: '报告：`etcd-ops list --all` 显示每个备份及已保存的验证结果，`etcd-ops status --verbose` 显示当前状态。二者都支持 -o json。',
      },
      {
        command: 'keep',
        en: '`etcd-ops backup --name audit` keeps a backup of the current state until you unpin it.',
        zh: '留存：`etcd-ops backup --name audit` 会保留当前状态，直到执行 unpin。',
      },
      {
        command: 'who, when',
        en: '`etcd-ops history KEY` shows when a key changed. etcd does not record who changed it. The Audit page of `etcd-ops ui` shows what users did in the web console.',
        zh: '何人何时：`etcd-ops history KEY` 显示 key 何时被修改，etcd 不记录修改者。`etcd-ops ui` 的审计页面显示用户在控制台中的操作。',
      },
    ],
    flags: { proofSchedule },
  },
  erasure: {
    text: {
      en: 'To erase a value, such as a leaked secret or personal data under the GDPR, first delete the value in etcd. Then remove all backups from before you deleted the value. Afterwards, no earlier point in time can be restored.',
      zh: '要清除某个值（如泄露的机密，或 GDPR 要求删除的个人数据），请先在 etcd 中删除该值，再删除在此之前的全部备份。此后无法再恢复到更早的时间点。',
    },
    forms: [
      { command: '1', en: 'Delete or overwrite the value in etcd.', zh: '在 etcd 中删除或覆盖该值。' },
      {
        command: '2',
        en: 'A pin protects a backup from deletion. If a pinned backup contains the value, run `etcd-ops unpin NAME`. `etcd-ops list` shows the pins, including those that a rollback created.',
        zh: '固定点会保护备份不被删除。若已固定的备份含有该值，请运行 `etcd-ops unpin NAME`。`etcd-ops list` 会列出固定点，包括回滚时创建的。',
      },
      { command: '3', en: 'Run `etcd-ops backup`.', zh: '运行 `etcd-ops backup`。' },
      {
        command: '4',
        en: 'Run `etcd-ops gc apply --before latest`. If you have an off-site copy, add --include-offsite.',
        zh: '运行 `etcd-ops gc apply --before latest`。若有异地副本，请加上 --include-offsite。',
      },
      {
        command: '5',
        en: "Read the report of `gc`. It lists where the value may still exist, such as in etcd's own history.",
        zh: '按其报告处理可能仍含有该值的位置，如 etcd 自身的历史。',
      },
    ],
  },
} satisfies Record<string, Topic>;
