import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { boolean, duration, time } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { outputFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { findingFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { sshFlags } from '../options/ssh-options.ts';

/** `etcd-ops check`: checks that everything is in place, and that the backups are recent enough. */
export const checkCommand = defineCommand({
  name: 'check',
  task: 'monitor',
  summary: {
    en: 'check etcd, the store and the age of backups, for monitoring',
    zh: '检查 etcd、存储与备份是否正常，可用于监控',
  },
  description: {
    en: 'Checks each endpoint of etcd, the store with its settings, and the backups: age, gaps, cluster, decryption, newest proof, deletions and replacements by others, protection by locks. Prints one line for each check: OK, SKIP (could not be checked), WARN or FAIL, with cause and remedy. Needs no daemon; writes and deletes one object of 64 bytes. Exit code of the first FAIL: 8 etcd, 9 store, 6 no recent backup, 11 a failed proof or backups of another cluster, 13 decryption, 12 disk space, 4 damaged objects.',
    zh: '检查 etcd 的每个 endpoint（版本、告警、法定人数、成员、复制延迟、权限、时钟）、存储（列表、写入、读取、条件写入、删除；版本控制、对象锁、生命周期规则、时钟、剩余空间）以及备份（时效、缺口、是否属于该集群、提供的密钥能否解密、最近一次恢复验证、他人的删除与替换、锁定保护）。每项一行，标为 OK、SKIP（无法检查）、WARN 或 FAIL，并给出对象、原因和处理方法。有无守护进程均可运行；除一个随即删除的 64 字节探测对象外不做任何改动。退出码：没有 FAIL 时为 0；否则为第一个 FAIL 的退出码：8 etcd，9 存储，6 没有足够新的备份，11 验证失败或备份属于其他集群，13 密钥，12 磁盘空间，4 对象损坏。使用 --strict 时，警告也视为失败。',
  },
  flags: {
    maxAge: duration({
      en: 'maximum age of the newest full',
      zh: '最新的全量备份早于该时长时失败',
    }),
    maxDeltaAge: duration({
      en: 'maximum age of the newest backed-up change, unless etcd shows none since',
      zh: '备份中最新的变更早于该时长、且 etcd（若可访问）此后又有变更时失败',
    }),
    maxProofAge: duration({
      en: 'maximum age of the newest proof',
      zh: '该时长内没有任何链通过恢复验证时失败',
    }),
    etcd: boolean({ default: true, en: 'check etcd; turn off with --no-etcd', zh: '检查 etcd；--no-etcd 则跳过' }),
    probe: boolean({
      default: true,
      en: 'write and delete an object of 64 bytes; use --no-probe for a read-only store',
      zh: '写入一个 64 字节的对象并随即删除；存储只读时使用 --no-probe',
    }),
    fullProbe: boolean({
      en: 'try each behaviour of the store that backups rely on; writes and deletes about 1,100 small objects and one of two parts',
      zh: '逐项尝试备份所依赖的存储行为；会写入并删除约 1,100 个小对象和一个分片上传的对象',
    }),
    versions: boolean({
      default: true,
      en: "look for changes by others in the bucket's versions, which lists all of them; turn off with --no-versions",
      zh: '在 bucket 的历史版本中查找他人的改动（需列出全部版本）；--no-versions 则跳过',
    }),
    changesSince: time({
      en: 'report only the changes by others from this time on, because the earlier ones are known',
      zh: '只报告该时刻之后他人的改动，此前的改动视为已知',
    }),
    deletions: boolean({
      en: 'fail while an alarm for a deletion has its pin',
      zh: '存在删除告警所建的固定点时失败',
    }),
    recovery: boolean({
      lineOnly: true,
      en: 'log in on the hosts and plan `recover cluster`, without changing anything',
      zh: '登录各主机并生成 `recover cluster` 的计划，不做任何改动',
    }),
    ...sshFlags,
    ssh: {
      ...sshFlags.ssh,
      en: 'with --recovery: the hosts, unless init has saved them',
      zh: '配合 --recovery：各主机；init 已保存时无需给出',
    },
    strict: boolean({ en: 'treat warnings as failures', zh: '警告也视为失败' }),
    failOnCritical: boolean({
      en: 'also fail on each critical problem, such as a stopped service',
      zh: '有任何严重问题（如服务已停止）时也失败',
    }),
    ...identityFlags,
    ...repositoryFlags,
    ...asOfFlags,
    ...findingFlags,
    ...natsOpsFlags,
    ...etcdFlags,
    ...outputFlags,
  },
  help: {
    about: {
      en: 'Checks etcd, the store and the backups, and prints one line for each check, with cause and remedy. The exit code is 0 unless a check fails. Needs no daemon.',
      zh: '检查 etcd、存储与备份，每项一行，并给出原因和处理办法。没有失败项时退出码为 0。无需守护进程。',
    },
    flags: ['maxAge', 'maxDeltaAge', 'maxProofAge', 'etcd', 'fullProbe', 'recovery', 'strict', 'failOnCritical'],
    instead: [
      { command: 'status', en: 'for a short answer that people read', zh: '想得到供人阅读的简短结论' },
      { command: 'verify', en: 'to read every backup and test a restore', zh: '要读取全部备份并试做恢复' },
    ],
  },
  examples: [
    { command: 'etcd-ops check', en: 'beside the daemon', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops check --max-age 25h --max-delta-age 5m --fail-on-critical',
      en: 'for monitoring: also fail on old backups and on critical problems',
      zh: '用于监控：备份过旧或有严重问题时也失败',
    },
    {
      command: 'etcd-ops check --no-etcd --bucket /var/backups/etcd --cluster-name prod',
      en: 'from a host without access to etcd',
      zh: '在无法访问 etcd 的主机上',
    },
    {
      command:
        'etcd-ops check --endpoints https://10.0.0.1:2379 --cacert ca.crt --bucket /var/backups/etcd --cluster-name prod',
      en: 'everything',
      zh: '各项是否正常？',
    },
  ],
  exitCodes: [4, 5, 6, 8, 9, 11, 12, 13],
  run: async (options) => {
    const { runCheck } = await import('../check/run-check.ts');
    await runCheck(options);
  },
});
