import { RESERVE_VARIABLE, type Shortage } from './disk-reserve.ts';
import { isEtcdOpsError, type ErrorDetails, type EtcdOpsError } from '../base/errors.ts';
import type { LocalizedText } from '../base/localized-text.ts';
import { formatBytes } from '../base/remedy/format-bytes.ts';
import { renderOn, type Remedy } from '../base/remedy/remedy.ts';

/** Builds the error details for a write that does not fit on the disk of `path`. `advice` tells the user how to choose another folder. */
export function describeShortage(path: string, shortage: Shortage, advice: Remedy): ErrorDetails {
  const { neededBytes, usableBytes, freeBytes, reserveBytes, purpose, isMemoryLimited, limit, crowdedBy } = shortage;
  const [needed, usable, free, reserve] = [neededBytes, usableBytes, freeBytes, reserveBytes].map(formatBytes);
  // `isOutOfSpaceFailure` recognises this error by the fact `reserveBytes`.
  const facts = { path, neededBytes, reserveBytes, purpose, ...(crowdedBy !== undefined && { crowdedBy }) };
  const messageWith = (why: LocalizedText): LocalizedText => ({
    en: `There is not enough space in ${path}: this operation needs at least ${needed} but may use only ${usable}, ${why.en}`,
    zh: `${path} 的空间不足：至少需要 ${needed}，但只能使用 ${usable}，${why.zh}`,
  });
  if (limit !== undefined) {
    const size = formatBytes(limit.bytes);
    // A retry can succeed only if other jobs of the pod are using the space.
    const isFinal = crowdedBy === undefined;
    return {
      message: messageWith({
        en: `because the pod's volume is limited to ${size}`,
        zh: `因为 Pod 的卷上限为 ${size}`,
      }),
      remedy: limit.advice,
      facts: { ...facts, ...(isFinal && { podLimitBytes: limit.bytes }) },
      isFinal,
    };
  }
  const why = isMemoryLimited
    ? { en: 'because that directory is on an in-memory file system', zh: '因为该目录位于内存中' }
    : {
        en: `because the disk has ${free} free and ${reserve} is reserved`,
        zh: `因为磁盘剩余 ${free}，预留空间为 ${reserve}`,
      };
  // Suggest releasing the reserve only if the write would then fit.
  const reserveHint =
    isMemoryLimited || neededBytes >= freeBytes
      ? { en: '', zh: '' }
      : {
          en: ` If etcd does not need the reserved disk space, set ${RESERVE_VARIABLE}=0 to release it.`,
          zh: `若 etcd 用不到这些空间，可用 ${RESERVE_VARIABLE}=0 取消预留。`,
        };
  return {
    message: messageWith(why),
    remedy: (say) => {
      const { en, zh } = renderOn(advice, say);
      return { en: en + reserveHint.en, zh: zh + reserveHint.zh };
    },
    facts,
  };
}

export function adviseOtherFolder(settings: readonly string[]): LocalizedText {
  return {
    en: `Free up space there, or choose a directory on another disk with ${settings.join(' and ')}.`,
    zh: `请在那里腾出空间，或用 ${settings.join(' 和 ')} 指定其他磁盘上的目录。`,
  };
}

export function isOutOfSpace(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && isOutOfSpaceFailure(error);
}

/** Like `isOutOfSpace`, for a failure that another process has recorded. */
export function isOutOfSpaceFailure({ code, facts = {} }: { code?: string; facts?: object }): boolean {
  // The code DISK_FAILED has other causes too. Only `describeShortage` adds the fact `reserveBytes`.
  return code === 'SPOOL_FULL' || 'reserveBytes' in facts;
}
