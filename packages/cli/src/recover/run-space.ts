import { applySpaceRecovery, planSpaceRecovery, type SpaceResult } from '@etcd-ops/actions/recover';
import { formatBytes, formatCount, ownText, renderTable, type LocalizedText } from '@etcd-ops/texts';
import { canAsk, confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { runRecovery } from './run-recover.ts';
import type { RecoverOptions } from './recover-flags.ts';

const COMPACT_QUESTION = {
  en: "A backup will be taken, and etcd's history up to that backup will be compacted. Each member then pauses while it is defragmented.",
  zh: '将先做一次备份，再从 etcd 中删除此前的历史；每个成员在碎片整理期间会暂停服务。',
};
const DEFRAG_QUESTION = {
  en: 'The members will be defragmented one at a time, and each member pauses during its defragmentation. Keys and history are kept.',
  zh: '各成员将依次暂停服务以整理碎片。key 与历史均保留。',
};
const HEADINGS = [
  { en: 'member', zh: '成员' },
  { en: 'before', zh: '之前' },
  { en: 'after', zh: '之后' },
];

/** Frees space in a cluster near its quota. */
export async function runRecoverSpace(given: RecoverOptions): Promise<void> {
  await runRecovery(given, async ({ options, cluster, context }) => {
    const { hash, skipDiskCheck } = options;
    // On a terminal, defragmentation is always offered, because the user can see how much space it would free and then decide. A scheduled
    // job cannot be asked, so it defragments only with --defragment.
    const canAskUser = canAsk(options);
    const defragment = options.defragment || canAskUser;
    const request = { defragTimeoutMs: cluster.timeouts.defragMs, hash, defragment, skipDiskCheck };
    const plan = await planSpaceRecovery(request, context);
    if (options.plan) {
      if (options.output === 'json') return emitJson(plan.result);
      return emitText(
        [ownText(plan.why), ...plan.steps.map((step) => `  ${step}`), ...diskSpaceNotes(plan).map(ownText)].join('\n'),
      );
    }
    for (const note of [plan.why, ...diskSpaceNotes(plan)]) say(note);
    const what = plan.steps.includes('compact') ? COMPACT_QUESTION : DEFRAG_QUESTION;
    if (plan.steps.includes('defragment')) await confirm({ what, yes: options.yes });
    const result = await applySpaceRecovery(plan, context);
    if (options.output === 'json') emitJson(result);
    else report(result);
  });
}

function diskSpaceNotes({ diskNeeded }: Pick<SpaceResult, 'diskNeeded'>): LocalizedText[] {
  if (diskNeeded.length === 0) return [];
  const sizes = diskNeeded.map(({ name, bytes }) => `${name} ${formatBytes(bytes)}`).join(', ');
  return [
    {
      en: `defragmentation writes a second copy of the data that is in use, so each member needs up to this much free disk space: ${sizes}`,
      zh: `碎片整理会把保留的数据再写一份，因此每个成员的磁盘都需要空间，最多为：${sizes}`,
    },
  ];
}

function report({ members = [], backup }: SpaceResult): void {
  const rows = members.map(({ name, bytesBefore, bytesAfter }) => [
    name,
    formatBytes(bytesBefore),
    formatBytes(bytesAfter),
  ]);
  if (rows.length > 0) {
    emitText(
      renderTable(
        HEADINGS.map((heading) => ownText(heading)),
        rows,
      ),
    );
  }
  if (backup === undefined) return;
  const revision = formatCount(backup.revision);
  emitText(
    ownText({
      en: `\nThe history up to revision ${revision} is kept in the backups. To see what filled the database, run: etcd-ops usage`,
      zh: `\n此前的历史保存在备份中（revision ${revision}）。查看空间被什么占用：etcd-ops usage`,
    }),
  );
}
