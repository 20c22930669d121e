import { randomBytes } from 'node:crypto';
import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { AdvisedError, manual, runCommand } from '@etcd-ops/health/members';

/** The user's choice to resume or restart an unfinished recovery. `--yes` sets neither field. */
export interface ResumeChoice {
  resume?: boolean | undefined;
  restart?: boolean | undefined;
}

/** How the cluster relates to an unfinished recovery that was begun with the same command. */
export type UnfinishedState =
  /** There is nothing to resume. Either there is no unfinished recovery, or the cluster that it built has been largely lost again. */
  | { kind: 'none' }
  /** The cluster has not changed since the recovery was interrupted. */
  | { kind: 'interrupted' }
  /** The cluster may have changed since the interruption, so the same command may select a different state to restore. */
  | { kind: 'diverged'; message: LocalizedText; command: readonly string[] };

/**
 * Decides whether a run resumes an unfinished recovery, or begins a new one.
 * @throws EtcdOpsError RECOVERY_RUNNING if the user has to choose; NOTHING_TO_DO for --resume without an unfinished recovery.
 */
export function shouldResume(state: UnfinishedState, { resume, restart }: ResumeChoice): boolean {
  if (state.kind === 'none' && resume === true) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: {
        en: 'There is no unfinished recovery that this command could continue',
        zh: '没有可由该命令继续的未完成恢复',
      },
      remedy: { en: 'To begin a new recovery, omit --resume.', zh: '去掉 --resume 即可开始新的恢复。' },
    });
  }
  if (state.kind === 'none' || restart === true) return false;
  if (state.kind === 'interrupted' || resume === true) return true;
  throw new AdvisedError('RECOVERY_RUNNING', {
    message: state.message,
    wayOut: {
      manual: manual('check-hosts', { en: 'Nothing was changed.', zh: '未改动任何内容。' }),
      command: runCommand([...state.command, '--restart'], { en: 'To begin a new recovery', zh: '若要开始新的恢复' }),
      alternative: runCommand([...state.command, '--resume'], {
        en: 'To run only the remaining steps of the interrupted recovery',
        zh: '若只完成先前恢复的剩余步骤',
      }),
    },
  });
}

/** Returns a new initial cluster token. Each new cluster gets its own token, so that old members cannot join it. */
export function newRecoveryToken(): string {
  return `recovered-${randomBytes(4).toString('hex')}`;
}
