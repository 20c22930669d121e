import { containerMemoryLimit } from '../base/container-memory.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { exposedGc } from '../base/exposed-gc.ts';
import { podLimits, type PodLimit } from './pod-limits.ts';
import { formatBytes } from '../base/remedy/format-bytes.ts';
import { markJobActive, otherActiveJobs } from './pod-jobs.ts';

/** In-memory tables may fill this share of the memory limit. The rest is for allocations that are not checked. */
const USABLE_SHARE = 0.9;
/**
 * In-memory tables below this size are always allowed, without a check of the memory limit. Otherwise a small job could fail because
 * another job has a large table.
 */
const UNCHECKED_BYTES = 16 * 2 ** 20;

function limitOfContainer(): PodLimit | undefined {
  const bytes = containerMemoryLimit();
  const advice = {
    en: "Increase the container's memory limit. With Compose, set SERVICE_MEMORY.",
    zh: '请调大容器的内存上限。使用 Compose 时请设置 SERVICE_MEMORY。',
  };
  return bytes === undefined ? undefined : { bytes, advice };
}

/**
 * Checks that there is enough memory to enlarge an in-memory table, such as an index of all keys, by `bytes`. `existingBytes` is the
 * table's current size.
 * @throws EtcdOpsError MEMORY_FULL if the container is close to its memory limit.
 */
export function requireMemory(bytes: number, existingBytes: number): void {
  if (bytes + existingBytes < UNCHECKED_BYTES) return;
  const limit = podLimits()?.memory ?? limitOfContainer();
  if (limit === undefined) return;
  using active = markJobActive();
  active.job.usesMemory = true;
  const fits = (): boolean => process.memoryUsage.rss() + bytes <= limit.bytes * USABLE_SHARE;
  if (fits()) return;
  // Collect garbage first, because the in-memory tables of finished jobs count as used memory until they are collected.
  exposedGc()();
  if (fits()) return;
  const crowdedBy = otherActiveJobs(active.job).filter(({ usesMemory }) => usesMemory).length;
  throw new EtcdOpsError('MEMORY_FULL', {
    message: {
      en: `The keys of this database need more memory than the container's limit of ${formatBytes(limit.bytes)}`,
      zh: `该数据库的 key 所需的内存超过了容器的上限 ${formatBytes(limit.bytes)}`,
    },
    remedy: limit.advice,
    // Jobs are tracked only in a pod. Elsewhere, other jobs may have been in the way, so the failure is not reported as final.
    facts: crowdedBy > 0 ? { crowdedBy } : { ...(podLimits() && { podLimitBytes: limit.bytes }) },
  });
}
