import {
  chains,
  EtcdOpsError,
  isEtcdOpsError,
  planRestoreFrom,
  resolveTime,
  without,
  type Identities,
  type Inventory,
  type ObjectStore,
  type RestorePlan,
} from '@etcd-ops/core';
import { parseDuration } from '@etcd-ops/texts/parse';
import { compactRequestSchema, type CompactRequest } from './compact-request.ts';

export interface CompactPlan {
  /** The list of backup files. It omits full snapshots that are already compacted past the oldest revision that must be kept. */
  inventory: Inventory;
  plan: RestorePlan;
  /** Every revision from this one on can be restored from the new full snapshot. */
  compactAt: number;
}

interface PlanContext {
  store: ObjectStore;
  inventory: Inventory;
  identities: Identities | undefined;
  nowMs: number;
  signal: AbortSignal;
}

/**
 * Plans `etcd-ops compact`, which merges a chain into a new full snapshot without contacting etcd. Returns the revision to compact at, and
 * the backups to build from. If the newest full snapshot has already lost the requested history to compaction, the plan starts from an
 * older snapshot and applies more deltas.
 * @throws EtcdOpsError NO_BACKUP, USAGE, REVISION_NOT_RESTORABLE, NEWEST_NOT_RESTORABLE.
 */
export async function planCompaction(request: CompactRequest, context: PlanContext): Promise<CompactPlan> {
  const { store, inventory, identities, signal } = context;
  const options = compactRequestSchema.parse(request);
  const { allowOlder } = options;
  const newest = await planRestoreFrom(store, inventory, { kind: 'latest' }, { identities, signal, allowOlder });
  const compactAt = await resolveCompactRevision(options, newest, context);
  // No history is to be kept, so any chain to the newest revision will do.
  if (compactAt === newest.revision) return { inventory, plan: newest, compactAt };
  // Plan again with only the full snapshots that still have the history from `compactAt` on.
  const timelines = without(inventory, newest.history?.excluded ?? new Set())
    .timelines.filter(({ timeline }) => timeline === newest.timeline)
    .map((found) => ({ ...found, fulls: found.fulls.filter(({ manifest }) => manifest.compactRevision <= compactAt) }));
  const narrowed: Inventory = { ...inventory, timelines };
  if (timelines.every(({ fulls }) => fulls.length === 0)) throw noHistory(compactAt, newest);
  // Without the full snapshots that have too little history, the backups may not reach the newest revision. `allowOlder` lets the plan
  // succeed anyway, so that `noHistory` is thrown below.
  const plan = await planRestoreFrom(store, narrowed, { kind: 'latest' }, { identities, signal, allowOlder: true });
  if (plan.revision !== newest.revision || plan.full.manifest.compactRevision > compactAt) {
    throw noHistory(compactAt, newest);
  }
  return { inventory: narrowed, plan, compactAt };
}

/** Returns the oldest revision to keep. It is the given `revision`, or follows from `keepHistory`, or else is the newest one (`head`). */
async function resolveCompactRevision(
  { revision, keepHistory }: CompactRequest,
  { revision: head, timeline }: RestorePlan,
  { store, inventory, identities, nowMs, signal }: PlanContext,
): Promise<number> {
  if (revision !== undefined) {
    if (revision >= 1 && revision <= head) return revision;
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message: {
        en: `Revision ${revision} is outside the range of the backups, 1 to ${head}`,
        zh: `revision ${revision} 不在备份所含的 1 至 ${head} 之内`,
      },
      remedy: {
        en: `Only the newest timeline, ${timeline}, can be compacted. A restore of the cluster usually begins a new timeline. Revisions of earlier timelines can be restored with \`restore --timeline\`.`,
        zh: `只压缩最新的时间线 ${timeline}。较早时间线的 revision 可用 \`restore --timeline\` 恢复。`,
      },
    });
  }
  if (keepHistory === undefined) return head;
  // `keepHistory` is a number of revisions, or a duration such as `24h`.
  if (/^\d+$/.test(keepHistory)) return Math.max(1, head - Number(keepHistory));
  try {
    const timeMs = nowMs - durationOf(keepHistory);
    const { revision: oldest } = await resolveTime(store, inventory, timeMs, { timeline, identities, signal });
    return Math.max(1, oldest);
  } catch (error) {
    if (!isEtcdOpsError(error, 'TIME_NOT_RESTORABLE')) throw error;
    return oldestUnbrokenRevision(inventory, { timeline, revision: head });
  }
}

/**
 * Returns the first revision of the longest unbroken run of backups that leads to the newest revision. If the backups have less history
 * than requested, or have a gap, the history is kept from the returned revision on.
 */
function oldestUnbrokenRevision(
  inventory: Inventory,
  { timeline, revision }: { timeline: number; revision: number },
): number {
  const chainsToNewest = inventory.timelines
    .filter((found) => found.timeline === timeline)
    .flatMap(chains)
    .filter(({ to }) => to >= revision);
  return chainsToNewest.reduce((least, { from }) => Math.min(least, from), revision);
}

function durationOf(text: string): number {
  try {
    return parseDuration(text);
  } catch (cause) {
    const message = `--keep-history ${text}: expected a duration, such as 24h, or a number of revisions`;
    throw new EtcdOpsError('USAGE', {
      message: { en: message, zh: `--keep-history ${text}：应为时长（如 24h）或 revision 个数` },
      cause,
    });
  }
}

function noHistory(compactAt: number, { revision, timeline }: RestorePlan): EtcdOpsError {
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: {
      en: `In timeline ${timeline}, no full snapshot with its incremental backups has the complete history from revision ${compactAt} to ${revision}`,
      zh: `时间线 ${timeline} 中没有既包含自 revision ${compactAt} 起的历史、又能到达 ${revision} 的全量备份`,
    },
    remedy: {
      en: 'Keep less history, with a smaller --keep-history or a later --revision. `list` shows the full snapshots and the revision at which each was compacted.',
      zh: '请少保留一些历史；`list` 会列出各全量备份及其压缩位置。',
    },
  });
}
