import { MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { LOCATE_BACKUPS } from '../options/inherited-flags.ts';
import { protectFlags } from './protect-flags.ts';

/** `etcd-ops protect`: extends the object locks on the backups that are needed to restore a point in time. */
export const protectCommand = defineCommand({
  name: 'protect',
  task: 'maintain',
  summary: { en: 'extend the object locks on backups', zh: '延长备份的对象锁定' },
  description: {
    en: "Extends the locks in a bucket with object lock. Each lock starts when its object is uploaded, so the lock on a full snapshot expires before the locks on the later deltas that depend on it. If you give no point in time, each object stays locked as long as the newest object that depends on it. In addition, the newest state and all pinned backups are locked for the bucket's default period, starting now. With a point in time or --until, all objects needed to restore that point are locked until the time of --until, or by default for the bucket's default period. A lock in compliance mode cannot be removed.",
    zh: '用于已开启对象锁定的 bucket。锁定期从上传时算起，因此全量备份会早于依赖它的增量备份解锁。不指定时间点时，每个 revision 都获得其最新对象的保护期，最新状态与所有 pin 则从现在起再获得 bucket 的默认保护期。指定时间点或 --until 时，将该时间点所需的全部对象锁定到该时间点。compliance 模式的锁定无法撤销。',
  },
  argument: {
    name: 'point',
    required: false,
    en: 'a revision, a time such as 2026-11-20T06:00:00Z, latest, or a pin or full snapshot as `list` shows it',
    zh: 'revision、时间（如 2026-11-20T06:00:00Z）、latest，或 list 中的固定点或全量备份名称',
  },
  flags: protectFlags,
  help: {
    about: {
      en: 'Extends the locks in a bucket with object lock, so that all objects needed to restore a point in time stay locked. A lock in compliance mode cannot be removed.',
      zh: '延长已开启对象锁定的 bucket 中的锁定，使时间点所需的全部对象保持锁定。compliance 模式的锁定无法撤销。',
    },
    flags: ['until', 'plan', 'lockMode'],
    instead: [
      {
        command: 'pin',
        en: 'to exempt a point in time from retention, in any store',
        zh: '要在任意存储中使某个时间点不被清理',
      },
    ],
  },
  examples: [
    { command: 'etcd-ops protect --plan', en: 'show which locks would be extended', zh: '查看将延长哪些锁定' },
    {
      command: 'etcd-ops protect --bucket s3://backups --cluster-name prod',
      en: 'keep each full snapshot locked as long as its deltas',
      zh: '让每个全量备份与其增量备份锁定得一样久',
    },
    {
      command: 'etcd-ops protect 184467 --until 365d',
      en: 'protect revision 184467 from deletion for a year',
      zh: '一年内任何人都无法销毁 revision 184467',
    },
  ],
  uses: ({ options }) => ({ ...MAINTAINS_BACKUPS, flushes: true, writes: when(!options.plan, 'repository') }),
  inherits: () => LOCATE_BACKUPS,
  exitCodes: [5, 6, 9],
  run: async (options, point) => {
    const { runProtect } = await import('./run-protect.ts');
    await runProtect(options, point);
  },
});
