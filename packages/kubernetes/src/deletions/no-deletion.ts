import { EtcdOpsError, timelineLeftOut, type Lineage } from '@etcd-ops/core';
import type { SelectionWords } from '../undelete/resolve-selection.ts';

/** The failure of a search that found no deletion. */
export function noDeletion(words: Partial<SelectionWords>, lineage: Lineage): EtcdOpsError {
  const [{ timeline }, older] = [lineage.timeline, timelineLeftOut(lineage)];
  const isByKey = words.prefix !== undefined || (words.keys?.length ?? 0) > 0;
  // Released exit codes: objects without a deletion are a matter of usage, unless they are of one kind.
  const code = isByKey || words.kinds?.length === 1 ? 'REVISION_NOT_RESTORABLE' : 'USAGE';
  const remedy = [
    ...(older === undefined ? [] : [`If it was deleted before the cluster was restored, add --timeline ${older}.`]),
    isByKey
      ? 'Check the spelling: keys are compared byte by byte (one that is no text is given as `etcdctl get --hex` prints it).'
      : 'Check the spelling.',
    'To go back to an earlier state without a deletion, name it with --time or --revision; `etcd-ops list` shows how far the backups reach.',
  ];
  return new EtcdOpsError(code, {
    message: {
      en: `The backups of timeline ${timeline} contain no deletion of ${describeSelection(words)}`,
      zh: `时间线 ${timeline} 的备份中没有以下内容的删除记录：${describeSelectionZh(words).trim()}`,
    },
    remedy: {
      en: remedy.join(' '),
      zh: `${older === undefined ? '' : `若删除发生在集群恢复之前，请加上 --timeline ${older}。`}请检查拼写。若要回到更早的状态，请用 --time 或 --revision 指定；\`etcd-ops list\` 可显示备份的范围。`,
    },
  });
}

function describeSelection({ keys = [], prefix, namespaces, kinds, names }: Partial<SelectionWords>): string {
  if (prefix !== undefined) return `keys below ${prefix}`;
  if (keys.length > 0) return keys.join(', ');
  const named = names === undefined ? '' : ` named ${names.join(', ')}`;
  const within = namespaces === undefined ? '' : ` in the namespace ${namespaces.join(', ')}`;
  return `${kinds?.join(', ') ?? 'objects'}${named}${within}`;
}

function describeSelectionZh({ keys = [], prefix, namespaces, kinds, names }: Partial<SelectionWords>): string {
  if (prefix !== undefined) return ` ${prefix} 下的 key`;
  if (keys.length > 0) return ` ${keys.join('、')}`;
  const within = namespaces === undefined ? '' : `命名空间 ${namespaces.join('、')} 中`;
  const named = names === undefined ? '' : `名为 ${names.join('、')} `;
  return `${within}${named}${within === '' && named === '' ? '' : '的'}${kinds === undefined ? '对象' : ` ${kinds.join('、')}`}`;
}
