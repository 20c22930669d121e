import { randomBytes } from 'node:crypto';
import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { AdvisedError, manual, runCommand } from '@etcd-ops/health/members';

/** What the user has decided about an unfinished recovery. `--yes` sets neither. */
export interface ResumeChoice {
  resume?: boolean | undefined;
  restart?: boolean | undefined;
}

/** How the cluster relates to an unfinished recovery that was begun with the same command. */
export type UnfinishedState =
  /** There is none, or too little is left of its cluster. */
  | { kind: 'none' }
  /** The cluster is as that recovery left it. */
  | { kind: 'interrupted' }
  /** The cluster may have changed since, so the same command may now mean another state. */
  | { kind: 'diverged'; message: LocalizedText; command: readonly string[] };

/**
 * Decides whether a call continues an unfinished recovery, or begins a new one.
 * @throws EtcdOpsError RECOVERY_RUNNING if the user has to choose; NOTHING_TO_DO for --resume without such a recovery.
 */
export function shouldResume(state: UnfinishedState, { resume, restart }: ResumeChoice): boolean {
  if (state.kind === 'none' && resume === true) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: {
        en: 'There is no unfinished recovery that this command could continue',
        zh: '没有可由该命令继续的未完成恢复',
      },
      remedy: { en: 'Without --resume, it begins a new one.', zh: '去掉 --resume 即可开始新的恢复。' },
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
        en: 'To do only the remaining steps of the earlier one',
        zh: '若只完成先前恢复的剩余步骤',
      }),
    },
  });
}

/** Each new cluster gets its own initial cluster token, so that old members cannot join it. */
export function newRecoveryToken(): string {
  return `recovered-${randomBytes(4).toString('hex')}`;
}
