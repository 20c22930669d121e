import { EtcdOpsError, timelineLeftOut, type Lineage, type LocalizedText, type Surface } from '@etcd-ops/core';
import type { SelectionWords } from '../undelete/resolve-selection.ts';

/** Builds the error for a search that found no deletion. */
export function noDeletion(words: Partial<SelectionWords>, lineage: Lineage): EtcdOpsError {
  // `older` is an earlier timeline that the search did not cover, if there is one.
  const [{ timeline }, older] = [lineage.timeline, timelineLeftOut(lineage)];
  const isByKey = words.prefix !== undefined || (words.keys?.length ?? 0) > 0;
  // Keep these error codes, because scripts rely on the resulting exit codes. A search for Kubernetes objects fails with USAGE, unless the
  // user selected exactly one kind of object.
  const code = isByKey || words.kinds?.length === 1 ? 'REVISION_NOT_RESTORABLE' : 'USAGE';
  const key = words.keys?.length === 1 ? words.keys[0] : undefined;
  const rollbackHint = (say: Surface): LocalizedText => {
    const command = key === undefined ? '`etcd-ops rollback`' : say.command('rollback', key, '--last-change');
    return {
      en: `If a value was overwritten, ${command} restores the earlier value.`,
      zh: `若是值被覆盖，${command} 可找回之前的值。`,
    };
  };
  const remedy = (say: Surface): string[] => [
    ...(older === undefined
      ? []
      : [`If the deletion happened before the cluster was restored, add ${say.option('timeline', older)}.`]),
    rollbackHint(say).en,
    isByKey
      ? 'Check the spelling: keys are compared byte by byte. Write a binary key as `etcdctl get --hex` prints it.'
      : 'Check the spelling.',
    `To restore an earlier state without looking for a deletion, choose that state with ${say.option('time')} or ${say.option('revision')}. ${say.command('list')} shows the restorable range.`,
  ];
  const selection = describeSelection(words);
  return new EtcdOpsError(code, {
    facts: { deletions: 0 },
    message: {
      en: `The backups of timeline ${timeline} contain no deletion of ${selection.en}`,
      zh: `时间线 ${timeline} 的备份中没有以下内容的删除记录：${selection.zh.trim()}`,
    },
    remedy: (say) => ({
      en: remedy(say).join(' '),
      zh: `${older === undefined ? '' : `若删除发生在集群恢复之前，请加上 --timeline ${older}。`}${rollbackHint(say).zh}请检查拼写。若要回到更早的状态，请用 --time 或 --revision 指定；${say.command('list')} 可显示备份的范围。`,
    }),
  });
}

function describeSelection({ keys = [], prefix, namespaces, kinds, names }: Partial<SelectionWords>): LocalizedText {
  if (prefix !== undefined) return { en: `keys below ${prefix}`, zh: `${prefix} 下的 key` };
  if (keys.length > 0) return { en: keys.join(', '), zh: keys.join('、') };
  const named = names && { en: ` named ${names.join(', ')}`, zh: `名为 ${names.join('、')} ` };
  const within = namespaces && {
    en: ` in the namespace ${namespaces.join(', ')}`,
    zh: `命名空间 ${namespaces.join('、')} 中`,
  };
  const scope = `${within?.zh ?? ''}${named?.zh ?? ''}`;
  return {
    en: `${kinds?.join(', ') ?? 'objects'}${named?.en ?? ''}${within?.en ?? ''}`,
    zh: `${scope === '' ? '' : `${scope}的`}${kinds === undefined ? '对象' : ` ${kinds.join('、')}`}`,
  };
}
