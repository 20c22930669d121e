import { containerMemoryLimit, EtcdOpsError, type LocalizedText } from '@etcd-ops/core';

const MIB = 1024 ** 2;
/** The part of the memory limit that is left for the program itself, for opened backups and for garbage. */
const PROCESS_BYTES = 240 * MIB;
/** The part of V8's heap that is left for the program itself, and for the garbage collector to work in. */
const HEAP_BYTES = 96 * MIB;
/** V8 limits its heap to half of the memory, and below 15 GiB of memory to this size. Source: Heap::HeapSizeFromPhysicalMemory. */
const DEFAULT_HEAP_BYTES_MAX = 2048 * MIB;
const LIMIT_STEP_MIB = 256;

export interface MemoryLimits {
  /** The memory limit of the container, or else the memory of the machine. */
  processBytes: number;
  heapBytes: number;
}

export function limitsOfProcess(): MemoryLimits {
  // These modules are loaded only here, so that they do not slow the start of every command.
  return {
    processBytes: Math.min(containerMemoryLimit() ?? Infinity, process.getBuiltinModule('node:os').totalmem()),
    heapBytes: process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit,
  };
}

/** Returns how much memory all plans of a process may take together. */
export function budgetOf({ processBytes, heapBytes }: MemoryLimits): number {
  return Math.min(
    Math.max(processBytes - PROCESS_BYTES, processBytes / 8),
    Math.max(heapBytes - HEAP_BYTES, heapBytes / 4),
  );
}

/** What did not fit into memory: the selected keys, or the list of all deletions in a period. */
export type Excess = 'keys' | 'deletions';

/** Builds the refusal of a request for which a budget of `wantedBytes` would be enough. It names the limits that give this budget. */
export function tooLarge(excess: Excess, wantedBytes: number, limits: MemoryLimits): EtcdOpsError {
  const budgetMib = Math.floor(budgetOf(limits) / MIB);
  const inSteps = (bytes: number): number => Math.ceil(bytes / MIB / LIMIT_STEP_MIB) * LIMIT_STEP_MIB;
  const heapBytes = wantedBytes + HEAP_BYTES;
  const isHeapSetLower = limits.heapBytes < Math.min(limits.processBytes / 2, DEFAULT_HEAP_BYTES_MAX);
  const heapMib = isHeapSetLower || heapBytes > DEFAULT_HEAP_BYTES_MAX ? inSteps(heapBytes) : undefined;
  const limitMib = inSteps(Math.max(2 * heapBytes, wantedBytes + PROCESS_BYTES));
  const facts = {
    excess,
    parts: Math.ceil(wantedBytes / budgetOf(limits)),
    ...(limitMib * MIB > limits.processBytes && { limitMib }),
    ...(heapMib !== undefined && { heapMib }),
  };
  const subject =
    excess === 'keys'
      ? { en: 'The selected keys', zh: '所选的 key ' }
      : { en: 'The deletions in this period', zh: '这段时间内的删除记录' };
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `${subject.en} need more than ${budgetMib} MiB of memory, which is the most that this process can spare; nothing was written`,
      zh: `${subject.zh}需要超过 ${budgetMib} MiB 的内存，超出了此进程可用的上限；未写入任何内容`,
    },
    remedy: memoryRemedy(facts)!,
    facts,
  });
}

/** Returns the advice for the facts of a `tooLarge` error, which may come from another process. It is undefined for any other error. */
export function memoryRemedy({ excess, parts, limitMib, heapMib }: EtcdOpsError['facts']): LocalizedText | undefined {
  if (excess === undefined) return undefined;
  const settings = [
    limitMib !== undefined && {
      en: `${String(limitMib)} MiB of memory (with Compose, SERVICE_MEMORY=${String(limitMib)}m)`,
      zh: ` ${String(limitMib)} MiB 内存（使用 Compose 时设置 SERVICE_MEMORY=${String(limitMib)}m）`,
    },
    heapMib !== undefined && {
      en: `the environment variable NODE_OPTIONS=--max-old-space-size=${String(heapMib)}`,
      zh: `环境变量 NODE_OPTIONS=--max-old-space-size=${String(heapMib)}`,
    },
  ].filter((setting) => setting !== false);
  const fewer =
    excess === 'keys'
      ? {
          en: `Or split the selection into ${String(parts)} or more parts of similar size, by longer prefixes or by namespaces.`,
          zh: `也可以按更长的前缀或命名空间，把所选内容分成至少 ${String(parts)} 个大小相近的部分。`,
        }
      : {
          en: 'Or list a shorter period, and select the keys to undelete by prefix or namespace instead of by deletion.',
          zh: '也可以列出更短的时间段，并按前缀或命名空间（而不是按删除记录）选择要找回的 key。',
        };
  return {
    en: `Run the command or service with ${settings.map(({ en }) => en).join(' and ')}. ${fewer.en}`,
    zh: `请为该命令或服务提供${settings.map(({ zh }) => zh).join('和')}。${fewer.zh}`,
  };
}
