import type { UndeleteResult, VolumeDialog, VolumeReport } from '@etcd-ops/actions/undelete';
import { isEtcdOpsError } from '@etcd-ops/core';
import { inEachLanguage, terminalLanguage } from '@etcd-ops/texts';
import { canAsk, confirm } from '../output/confirm.ts';
import { writeStderr } from '../output/say.ts';
import { askOtherCluster, requireWriter, type WriterNames } from './permissions.ts';
import { reportOf, type Report } from './report-undelete.ts';
import { endangeredLines, volumeOutcomeLines } from './report-volumes.ts';
import type { UndoCommandOptions } from './undelete-options.ts';
import { VOLUME_TEXTS } from './volume-texts.ts';

type Planned = Omit<UndeleteResult, 'returns'>;
type Options = WriterNames &
  Pick<UndoCommandOptions, 'kubeconfig' | 'nats' | 'plan' | 'yes'> &
  Partial<Pick<UndoCommandOptions, 'allowOtherCluster' | 'cancelDeletion' | 'orphans'>>;

/**
 * The terminal dialog about PersistentVolumes whose disks are about to be deleted. Before an undelete or rollback shows its planned
 * changes, the dialog asks the user whether to keep these volumes. It records the outcome for the final report.
 */
export class UrgentVolumes implements VolumeDialog<Planned> {
  readonly #options: Options;
  readonly #kept = new Map<string, NonNullable<VolumeReport['volumes']>[number]>();
  readonly #cancelled: NonNullable<VolumeReport['pendingDeletions']> = [];

  constructor(options: Options) {
    this.#options = options;
  }

  /** Asks about endangered volumes first, because a disk may be deleted while the user reads a long plan. */
  async askToKeep(planned: Planned): Promise<{ allowOtherCluster: boolean; cancelDeletion: boolean }> {
    const options = this.#options;
    const report = reportFor(planned);
    const endangered = planned.volumes?.filter(({ state }) => state === 'endangered') ?? [];
    printParagraph(endangeredLines(endangered, report));
    const allowed = await askOtherCluster({ allowOtherCluster: options.allowOtherCluster === true }, planned, options);
    // Only a direct write to etcd needs an etcd user for writing.
    if ((options.nats ?? options.kubeconfig) === undefined) requireWriter(options);
    await confirm({
      what: inEachLanguage((language) => VOLUME_TEXTS[language].question(endangered.length)),
      yes: options.yes,
    });
    // Kubernetes may have begun to delete the volume. That deletion is normally cancelled later, so that it is still listed when the
    // planned changes are shown again. It is cancelled now only if a terminating namespace would otherwise delete the volume.
    const cancelDeletion = options.cancelDeletion === true && planned.terminating !== undefined;
    return { ...allowed, cancelDeletion };
  }

  onKept(outcome: Planned): void {
    printParagraph(volumeOutcomeLines({ volumes: this.#recordOutcome(outcome) }, reportFor(outcome)));
  }

  /** Asks whether to cancel the pending deletions in a plan. --yes does not answer this question. */
  async askToCancel(planned: Planned): Promise<boolean> {
    const options = this.#options;
    // An object whose owner is gone would be deleted again, unless --orphans removes the reference.
    const cancellable =
      planned.pendingDeletions?.filter(({ lostOwner }) => lostOwner === undefined || options.orphans === true) ?? [];
    // The Kubernetes API cannot remove a deletionTimestamp.
    if (options.kubeconfig !== undefined) return false;
    if (cancellable.length === 0 || options.plan || options.cancelDeletion === true || !canAsk(options)) return false;
    const names = cancellable.map(({ key }) => reportFor(planned).fullNameOf(key)).join(', ');
    return await isConfirmed(
      confirm({ what: inEachLanguage((language) => VOLUME_TEXTS[language].cancelQuestion(names)), yes: false }),
    );
  }

  /**
   * Adds to the result the volume changes from before the final plan was computed, which can no longer be seen in the cluster. These are
   * the volumes that had been released, the volumes outside the user's selection that were retained, and the deletions that were cancelled.
   */
  complete<Result extends VolumeReport>(result: Result): Result {
    const { volumes: planned = [], pendingDeletions: stillPending = [] } = result;
    const volumes = [
      ...planned.map((one) => (this.#kept.get(one.key)?.wasReleased === true ? { ...one, wasReleased: true } : one)),
      ...[...this.#kept.values()].filter(({ key }) => planned.every((one) => one.key !== key)),
    ];
    const pendingDeletions = [
      ...this.#cancelled.filter(({ key }) => stillPending.every((one) => one.key !== key)),
      ...stillPending,
    ];
    return {
      ...result,
      ...(volumes.length > 0 && { volumes }),
      ...(pendingDeletions.length > 0 && { pendingDeletions }),
    };
  }

  #recordOutcome({ volumes = [], pendingDeletions = [] }: VolumeReport): typeof volumes {
    for (const one of volumes) if (one.state === 'kept' && !this.#kept.has(one.key)) this.#kept.set(one.key, one);
    this.#cancelled.push(...pendingDeletions.filter(({ action }) => action === 'cancelled'));
    return volumes;
  }
}

/** Converts the result of `confirm`, which throws if the answer is no, into a boolean. */
async function isConfirmed(question: Promise<void>): Promise<boolean> {
  try {
    await question;
    return true;
  } catch (error) {
    if (!isEtcdOpsError(error, 'CANCELLED')) throw error;
    return false;
  }
}

function reportFor(planned: Planned): Report {
  return reportOf(planned, { language: terminalLanguage(), showAll: true, nowMs: Date.now() });
}

function printParagraph(lines: readonly string[]): void {
  writeStderr(`${lines.join('\n')}\n\n`);
}
