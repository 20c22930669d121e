import { EtcdOpsError, type Remedy } from '@etcd-ops/core';
import { isDataLost } from '@etcd-ops/undo/undelete';
import { keyNamer, type UndeleteResult } from './undelete-result.ts';

/**
 * If a key is skipped for one of these reasons, the undelete still counts as complete. These keys already exist, are recreated by
 * controllers, or were excluded by the request.
 */
const HARMLESS = new Set([
  'changed',
  'generated',
  'ephemeral',
  'event',
  'allocation',
  'lease',
  'held',
  'infrastructure',
  'protected',
  'kept',
  'finished',
  'not-copied',
]);
const NAMED_MAX = 3;

export type IncompleteCode = 'UNDELETE_INCOMPLETE' | 'ROLLBACK_INCOMPLETE';

export function isHarmless({ reason }: { reason: string }): boolean {
  return HARMLESS.has(reason);
}

/** Returns the requested keys and names that an undelete did not fully restore. `returns` lists the keys that it planned to write. */
export function missingKeys({
  returns,
  leftOut,
  notFound = [],
  changedMeanwhile = [],
  vanished = [],
  changedAgain = [],
  claims = [],
  refused = [],
  volumes = [],
  pendingDeletions = [],
  replacedClaims = [],
}: UndeleteResult): string[] {
  const keys = [
    ...leftOut.filter((one) => !isHarmless(one)).map(({ key }) => key),
    ...claims.filter((one) => isDataLost(one) || one.data === 'deleting').map(({ key }) => key),
    ...replacedClaims.map(({ key }) => key),
    // A volume that had been released may have lost its disk, even if it is bound again.
    ...volumes
      .filter(({ state, isBound = state === 'bound', wasReleased }) => !isBound || wasReleased === true)
      .map(({ key }) => key),
    ...pendingDeletions.filter(({ action }) => action !== 'cancelled').map(({ key }) => key),
    ...notFound,
    ...refused.map(({ key }) => key),
    ...changedMeanwhile,
    ...vanished.filter(({ generated }) => generated !== true).map(({ key }) => key),
    ...changedAgain.map(({ key }) => key),
    // A key whose lease got a guessed TTL is not restored exactly.
    ...returns.filter(({ guessedTtlSeconds }) => guessedTtlSeconds !== undefined).map(({ key }) => key),
  ];
  return [...new Set(keys)];
}

/** Returns the error for an undelete that did not restore everything that the user asked for. */
export function undeleteFailure(result: UndeleteResult): EtcdOpsError | undefined {
  return undoFailure(result, missingKeys(result), 'UNDELETE_INCOMPLETE');
}

/** Returns the most serious failure of an undelete or a rollback. */
export function undoFailure(
  result: Awaiting & Pick<UndeleteResult, 'claims' | 'volumes' | 'replacedClaims'>,
  missing: readonly string[],
  code: IncompleteCode,
): EtcdOpsError | undefined {
  return (
    lostDataFailure(result, code) ??
    namespaceFailure(result, code) ??
    diskFailure(result, code) ??
    incompleteFailure(missing, code)
  );
}

/** The part of a result about terminating namespaces. `heldNamespaces` lists the objects whose finalizers block them. */
export type Awaiting = Pick<UndeleteResult, 'terminating' | 'skipsTerminating' | 'heldNamespaces' | 'registryPrefixes'>;

/** Returns the error for namespaces that are still being deleted. It names one object that blocks a namespace's deletion. */
export function namespaceFailure(result: Awaiting, code: IncompleteCode): EtcdOpsError | undefined {
  const { terminating, skipsTerminating, heldNamespaces = [] } = result;
  if (terminating === undefined) return undefined;
  const outcome =
    skipsTerminating === true
      ? { en: 'only the other namespaces were written', zh: '只写入了其他命名空间' }
      : { en: 'nothing was written', zh: '未写入任何内容' };
  const message = {
    en: `The namespace ${terminating.join(', ')} is still being deleted; ${outcome.en}`,
    zh: `命名空间 ${terminating.join('、')} 仍在删除中；${outcome.zh}`,
  };
  const blocked = heldNamespaces.find(({ holders }) => holders.length > 0);
  if (blocked === undefined) {
    const command = `kubectl get namespace ${terminating.join(' ')} -o yaml`;
    const remedy: Remedy = (say) => ({
      en: `Check the namespace's finalizers with \`${command}\`. Then run the command again, or wait longer with ${say.option('wait')}.`,
      zh: `请用 \`${command}\` 查看阻塞原因（finalizers）后重新执行本命令，或用 --wait 延长等待。`,
    });
    return new EtcdOpsError(code, { message, remedy });
  }
  const holder = blocked.holders[0]!;
  const [object, finalizers] = [keyNamer(result)(holder.key), holder.finalizers.join(', ')];
  const remedy = {
    en: `${object} blocks the deletion of ${blocked.name} with the finalizer ${finalizers}. Wait for the controller of that finalizer to finish, or remove the finalizer, and then run the command again.`,
    zh: `${object} 的 finalizer ${finalizers} 阻止了 ${blocked.name} 的删除。请等其控制器处理完毕或移除该 finalizer，然后重新执行本命令。`,
  };
  return new EtcdOpsError(code, { message, remedy });
}

/** Builds the error for PersistentVolumeClaims whose disks are gone. It has its own message, because repeating the command cannot help. */
function lostDataFailure(
  { claims = [] }: Pick<UndeleteResult, 'claims'>,
  code: IncompleteCode,
): EtcdOpsError | undefined {
  const lost = claims.filter(isDataLost).map(({ key }) => key);
  if (lost.length === 0) return undefined;
  const more = lost.length > NAMED_MAX ? ` and ${lost.length - NAMED_MAX} more` : '';
  return new EtcdOpsError(code, {
    message: {
      en: `The volumes of these PersistentVolumeClaims are lost: ${lost.slice(0, NAMED_MAX).join(', ')}${more}`,
      zh: `这些 PVC 已失去各自的卷：${lost.slice(0, NAMED_MAX).join('、')}（共 ${lost.length} 个）`,
    },
    remedy: {
      en: 'Backups of etcd do not contain the data on disks. Restore that data from your storage system. The report lists anything else that is missing.',
      zh: 'etcd 的备份不包含磁盘。请从存储系统恢复数据。其他未恢复的内容见报告。',
    },
  });
}

/**
 * Builds the error for PersistentVolumeClaims that were recreated without their disks, or for volumes that had already been released.
 * Running the command again cannot fix either case.
 */
function diskFailure(
  { volumes = [], replacedClaims = [] }: Pick<UndeleteResult, 'volumes' | 'replacedClaims'>,
  code: IncompleteCode,
): EtcdOpsError | undefined {
  const releasedVolumes = volumes.filter(({ wasReleased }) => wasReleased === true);
  const names = (replacedClaims.length > 0 ? replacedClaims : releasedVolumes)
    .slice(0, NAMED_MAX)
    .map(({ key }) => key)
    .join(', ');
  if (names === '') return undefined;
  return new EtcdOpsError(code, {
    message:
      replacedClaims.length > 0
        ? {
            en: `These PersistentVolumeClaims were recreated without their old disks: ${names}`,
            zh: `这些 PVC 已被重新创建，没有使用原来的磁盘：${names}`,
          }
        : {
            en: `It is unknown whether these volumes still have their disks: ${names}`,
            zh: `无法确定这些卷的磁盘是否还在：${names}`,
          },
    remedy: {
      en: 'Follow the steps in the report, which also lists anything else that is missing.',
      zh: '请按报告中的步骤操作。其他未恢复的内容也见报告。',
    },
  });
}

function incompleteFailure(missing: readonly string[], code: IncompleteCode): EtcdOpsError | undefined {
  if (missing.length === 0) return undefined;
  const more = missing.length > NAMED_MAX ? ` and ${missing.length - NAMED_MAX} more` : '';
  return new EtcdOpsError(code, {
    message: {
      en: `These keys were not fully restored: ${missing.slice(0, NAMED_MAX).join(', ')}${more}`,
      zh: `未能恢复原状：${missing.slice(0, NAMED_MAX).join('、')}（共 ${missing.length} 个）`,
    },
    remedy: {
      en: 'The report gives the reason for each key. Fix the cause, and run the same command again to restore what is still missing.',
      zh: '报告中列出了各自的原因。排除后重新执行同一命令，即可继续恢复缺失的部分。',
    },
  });
}
