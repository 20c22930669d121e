import type { CallView, Uses } from '../options/command-uses.ts';
import { idleIf, isOn, when } from '../options/common-uses.ts';
import { defineCommand, type OptionsOf } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { natsOpsFlags } from '../options/nats-options.ts';
import { needlessWord, valueFor } from '../options/near-misses.ts';
import { sshFlags } from '../options/ssh-options.ts';
import { checkFlags } from './check-flags.ts';

/** `etcd-ops check`: runs health checks on etcd, the store and the backups. */
export const checkCommand = defineCommand({
  name: 'check',
  task: 'monitor',
  summary: {
    en: 'check etcd, the store and the age of backups, for monitoring',
    zh: '检查 etcd、存储与备份是否正常，可用于监控',
  },
  description: {
    en: 'Checks each etcd endpoint, the store and its settings, and the backups. It checks that the backups are recent, have no gaps, belong to this cluster and can be decrypted. It checks the newest test restore and the object locks, and whether someone else deleted or replaced backups. It also warns if the off-site copy is unreachable, empty, damaged or out of date. Each check prints one line: OK, SKIP (could not be checked), WARN or FAIL, with the cause and the fix. The command needs no daemon. It writes and deletes one test object of 64 bytes. The first FAIL sets the exit code: 8 etcd, 9 store, 6 no recent backup, 11 failed verification or backups of another cluster, 13 decryption, 12 disk space, 4 damaged objects. If no check fails, a critical verdict gives the exit code 8, and warnings give 0.',
    zh: '检查 etcd 的每个 endpoint（版本、告警、法定人数、成员、复制延迟、权限、时钟）、存储（列表、写入、读取、条件写入、删除；版本控制、对象锁、生命周期规则、时钟、剩余空间）以及备份（时效、缺口、是否属于该集群、提供的密钥能否解密、最近一次恢复测试、他人的删除与替换、锁定保护）。还会读取异地副本，并在其无法访问、为空、损坏或延误时给出警告。每项一行，标为 OK、SKIP（无法检查）、WARN 或 FAIL，并给出对象、原因和处理方法。有无守护进程均可运行；除一个随即删除的 64 字节探测对象外不做任何改动。退出码取自第一个 FAIL：8 etcd，9 存储，6 没有足够新的备份，11 验证失败或备份属于其他集群，13 密钥，12 磁盘空间，4 对象损坏。使用 --strict 时，警告也视为失败。没有 FAIL 时，结论为严重则退出码为 8，只有警告则为 0。',
  },
  flags: checkFlags,
  help: {
    about: {
      en: 'Checks etcd, the store and the backups, and prints one line per check. It fails if a check fails or the verdict is critical, but not for warnings.',
      zh: '检查 etcd、存储与备份，每项一行，并给出原因和处理办法。有 FAIL 或结论为严重时命令失败，警告不会使其失败。',
    },
    flags: ['maxAge', 'maxDeltaAge', 'maxProofAge', 'etcd', 'fullProbe', 'recovery', 'strict'],
    instead: [
      { command: 'status', en: 'for a short summary of current problems', zh: '想得到供人阅读的简短结论' },
      { command: 'verify', en: 'to read every backup and test a restore', zh: '要读取全部备份并进行恢复测试' },
    ],
  },
  examples: [
    { command: 'etcd-ops check', en: 'on the host where the daemon runs', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops check --max-age 25h --max-delta-age 5m',
      en: 'for monitoring: also fail if the backups are older than this',
      zh: '用于监控：备份超过这些时长时也失败',
    },
    {
      command: 'etcd-ops check --no-etcd --bucket /var/backups/etcd --cluster-name prod',
      en: 'from a host without access to etcd',
      zh: '在无法访问 etcd 的主机上',
    },
    {
      command:
        'etcd-ops check --endpoints https://10.0.0.1:2379 --cacert ca.crt --bucket /var/backups/etcd --cluster-name prod',
      en: 'check a given etcd and its backups',
      zh: '检查指定的 etcd 及其备份',
    },
  ],
  uses: checkUses,
  flagScopes: [{ options: ['changesSince'], needs: ['versions'] }],
  inherits: () => ({ ...READ_BACKUPS, ...natsOpsFlags, ...etcdFlags, ...sshFlags }),
  strayWords: [
    needlessWord,
    valueFor('address', '--endpoints'),
    valueFor('snapshotFile', 'inspect'),
    valueFor('path', '--bucket'),
    valueFor('name', '--cluster-name'),
  ],
  exitCodes: [4, 5, 6, 8, 9, 11, 12, 13],
  run: async (options) => {
    const { runCheck } = await import('./run-check.ts');
    await runCheck(options);
  },
});

function checkUses({ options }: CallView<OptionsOf<typeof checkFlags>>): Uses {
  const because = { en: '--no-etcd skips the checks of the running cluster', zh: '--no-etcd 不检查运行中的集群' };
  const isWithEtcd = isOn(options, 'etcd');
  const isRehearsed = isOn(options, 'recovery');
  return {
    repository: 'finds',
    etcd: isRehearsed ? 'if-named' : when(isWithEtcd, 'of-backups'),
    takesNats: true,
    logsInOnHosts: isRehearsed,
    idle: [
      ...idleIf(!isWithEtcd && !isRehearsed, { sections: ['etcd'], because }),
      ...idleIf(!isRehearsed, {
        options: ['ssh', 'sudoPasswordFile'],
        because: { en: 'only --recovery logs in to the hosts', zh: '只有 --recovery 才会登录主机' },
      }),
    ],
  };
}
