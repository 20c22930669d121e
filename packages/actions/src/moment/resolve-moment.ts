import {
  isEtcdOpsError,
  lazily,
  planRestoreFrom,
  restorableRanges,
  warningsAtStage,
  type RestorePlan,
  type UnstoredChanges,
} from '@etcd-ops/core';
import type { WantedMoment } from '../restore/restore-request.ts';
import { readWriterRecords } from './writer-records.ts';
import type { ListedBackups } from './listed-backups.ts';
import { momentDoubts, type DoubtOptions } from './moment-doubts.ts';
import { refuseFutureTime } from './refuse-time.ts';
import { settleMoment, type SettledMoment } from './settle-moment.ts';
import { explainByUnstored, unstoredWarnings } from './unstored-changes.ts';

/** How long a read or a preview waits for captured changes to be uploaded. It is short, because `nats req` waits only 5 s by default. */
export const READ_FLUSH_MS = 3_000;

/** Backups whose newest changes may have been captured by a daemon or fleet, but not yet uploaded. */
export interface GrowingBackups<Listed extends ListedBackups = ListedBackups> {
  /** Requests the upload of the changes up to a point in time, or of all changes, and returns those that are still not uploaded. */
  flush: (upTo: WantedMoment | undefined) => Promise<UnstoredChanges | undefined> | undefined;
  list: () => Promise<Listed>;
}

export interface ResolvedMoment extends SettledMoment {
  /** The backup files to restore from. Its list of warnings begins with those about the choice of the point in time. */
  plan: RestorePlan;
  backups: ListedBackups;
}

/** Requests the upload of the captured changes up to the point in time `upTo`, and then lists the backups, even if the upload failed. */
export async function listBackups<Listed extends ListedBackups>(
  { flush, list }: GrowingBackups<Listed>,
  upTo?: WantedMoment,
): Promise<Listed & Pick<ListedBackups, 'unstored'>> {
  const unstored = await flush(upTo);
  return { ...(await list()), unstored };
}

/**
 * Resolves a point in time to a revision of a timeline. The result includes the objects needed to restore that revision, and all warnings.
 * @throws EtcdOpsError USAGE for a future time; NO_BACKUP, REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE, NEWEST_NOT_RESTORABLE, STORE_...
 */
export async function resolveMoment(
  source: GrowingBackups | ListedBackups,
  to: WantedMoment,
  options: DoubtOptions & { allowOlder?: boolean | undefined } = {},
): Promise<ResolvedMoment> {
  refuseFutureTime(to, options.nowMs);
  const backups = 'list' in source ? await listBackups(source, to) : source;
  const { store, inventory, identities } = backups;
  const { signal, allowOlder } = options;
  // Read the writer records while the restore is being planned, because planning often needs a round trip to the store too.
  const readRecords = lazily(async () => options.records ?? (await readWriterRecords(backups, signal)));
  // An exact revision or backup needs no records. The `catch` avoids an unhandled rejection if planning fails first.
  const reading = to.kind === 'revision' || to.kind === 'snapshot' ? undefined : readRecords();
  reading?.catch(() => undefined);
  try {
    const settled = await settleMoment(store, inventory, to, { identities, signal });
    // A pin is passed by its name, because only a full snapshot that the user names by its file chooses between diverged histories.
    const target = to.kind === 'snapshot' ? to : settled.restoreTo;
    const plan = await planRestoreFrom(store, inventory, target, { identities, signal, allowOlder });
    const doubts = await momentDoubts(backups, to, plan, { ...options, records: await reading });
    // `timeAfterBackups` says all that `timeAfterLastCapture` does.
    const isUnknown = doubts.some(({ id }) => id === 'timeAfterBackups');
    const ofPlan = plan.warnings.filter(({ id }) => !isUnknown || id !== 'timeAfterLastCapture');
    return { ...settled, backups, plan: { ...plan, warnings: [...doubts, ...ofPlan] } };
  } catch (error) {
    if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) throw error;
    const newestRange = restorableRanges(inventory).at(-1);
    // If the requested revision is before the end of the backups, changes that are missing after that end do not explain the error.
    const isEarlier = to.kind === 'revision' && to.revision <= (newestRange?.to ?? 0);
    const records = isEarlier ? undefined : await readRecords();
    throw explainByUnstored(error, warningsAtStage(unstoredWarnings(backups, records, options.nowMs), options.stage));
  }
}
