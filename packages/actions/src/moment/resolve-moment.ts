import {
  isEtcdOpsError,
  lazily,
  planRestoreFrom,
  restorableRanges,
  type RestorePlan,
  type UnstoredChanges,
} from '@etcd-ops/core';
import type { WantedMoment } from '../restore/restore-request.ts';
import { readDaemonRecords } from './daemon-records.ts';
import type { ListedBackups } from './listed-backups.ts';
import { momentDoubts, type DoubtOptions } from './moment-doubts.ts';
import { settleMoment, type SettledMoment } from './settle-moment.ts';
import { explainByUnstored, unstoredWarnings } from './unstored-changes.ts';

/** Timeout of the flush before a read or a preview. It is short, because `nats req` waits 5 s by default. */
export const READ_FLUSH_MS = 3_000;

/** Backups whose newest changes may still wait in a daemon or fleet. */
export interface GrowingBackups<Listed extends ListedBackups = ListedBackups> {
  /** Has the changes up to a moment stored, or else all of them, and returns what is still missing. */
  flush: (upTo: WantedMoment | undefined) => Promise<UnstoredChanges | undefined> | undefined;
  list: () => Promise<Listed>;
}

export interface ResolvedMoment extends SettledMoment {
  /** Its warnings begin with the doubts about the moment. */
  plan: RestorePlan;
  backups: ListedBackups;
}

/** Lists the backups once they have the captured changes `upTo` a moment, or once the flush has failed. */
export async function listBackups<Listed extends ListedBackups>(
  { flush, list }: GrowingBackups<Listed>,
  upTo?: WantedMoment,
): Promise<Listed & Pick<ListedBackups, 'unstored'>> {
  const unstored = await flush(upTo);
  return { ...(await list()), unstored };
}

/**
 * Resolves a moment to a revision of a timeline, with the objects that restore it and all doubts about it.
 * @throws EtcdOpsError NO_BACKUP, REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE, NEWEST_NOT_RESTORABLE, STORE_...
 */
export async function resolveMoment(
  source: GrowingBackups | ListedBackups,
  to: WantedMoment,
  options: DoubtOptions & { allowOlder?: boolean | undefined } = {},
): Promise<ResolvedMoment> {
  const backups = 'list' in source ? await listBackups(source, to) : source;
  const { store, inventory, identities } = backups;
  const { signal, allowOlder } = options;
  // The records are read beside the plan, which often takes a round trip, too.
  const readRecords = lazily(async () => options.records ?? (await readDaemonRecords(backups, signal)));
  const reading = to.kind === 'revision' || to.kind === 'snapshot' ? undefined : readRecords();
  reading?.catch(() => undefined);
  try {
    const settled = await settleMoment(store, inventory, to, { identities, signal });
    const plan = await planRestoreFrom(store, inventory, settled.restoreTo, { identities, signal, allowOlder });
    const doubts = await momentDoubts(backups, to, plan, { ...options, records: await reading });
    return { ...settled, backups, plan: { ...plan, warnings: [...doubts, ...plan.warnings] } };
  } catch (error) {
    if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) throw error;
    const end = restorableRanges(inventory).at(-1);
    // What the backups lack at their end explains no revision before it.
    const isEarlier = to.kind === 'revision' && to.revision <= (end?.to ?? 0);
    const records = isEarlier ? undefined : await readRecords();
    throw explainByUnstored(error, unstoredWarnings(backups, records, options.nowMs));
  }
}
