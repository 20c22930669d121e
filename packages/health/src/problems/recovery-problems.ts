import type { Surface } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { problemKind, type ProblemTexts } from './problem-kind.ts';

/** A recovery over SSH that is still running or was interrupted. */
export interface RecoveryFacts {
  /** The subcommand of `recover`, such as `cluster`. */
  action: string;
  /** The flags that chose the state to restore, such as `--time 10m`. */
  targetFlags: string[];
  /** The flags for connecting to the hosts. */
  hostFlags: string[];
  step: string;
  /** When the recovery first began. An outage that it causes is no emergency for `RECOVERY_MS` from then. */
  beganAt?: string | undefined;
  /** What is currently stopped by the recovery. `starting` means that etcd was started but has not responded yet. */
  stopped: 'etcd' | 'kubernetes' | 'starting' | 'nothing';
}

const STOPPED: Readonly<Record<RecoveryFacts['stopped'], LocalizedText>> = {
  etcd: {
    en: 'the unfinished recovery keeps etcd stopped, even after a reboot',
    zh: 'etcd 保持停止，重启主机后也是如此',
  },
  kubernetes: {
    en: 'the unfinished recovery keeps the control plane of Kubernetes stopped, but not etcd',
    zh: 'Kubernetes 控制平面保持停止，etcd 未被停止',
  },
  starting: { en: 'the unfinished recovery has started etcd again', zh: '已重新启动 etcd' },
  nothing: { en: 'the unfinished recovery does not keep etcd stopped', zh: 'etcd 未被它停止' },
};

/** Returns the message and advice for an unfinished recovery, with the command that resumes it. */
export function describeRecovery(facts: RecoveryFacts): ProblemTexts {
  const { action, targetFlags, hostFlags, step, stopped } = facts;
  const undo = (say: Surface): string => say.command('recover', 'undo', ...hostFlags);
  const undoHint = (say: Surface): LocalizedText =>
    action === 'undo'
      ? { en: '', zh: '' }
      : { en: `${undo(say)} rolls back to the old data. `, zh: `${undo(say)} 可回到旧数据。` };
  return {
    message: {
      en: `The command recover ${action} has not finished its step ${step}, and ${STOPPED[stopped].en}.`,
      zh: `recover ${action} 尚未完成步骤 ${step}，${STOPPED[stopped].zh}。`,
    },
    advice: (say) => ({
      en: `If that command is still running, wait for it. ${undoHint(say).en}To continue after an interruption:`,
      zh: `若该命令仍在运行，请等待。${undoHint(say).zh}若要在中断后继续：`,
    }),
    command: ['recover', action, ...targetFlags, ...hostFlags, '--resume'],
  };
}

export const RECOVERY_PROBLEMS = {
  'recovery-unfinished': problemKind<RecoveryFacts>({
    page: 'cluster-lost.md#after-an-interruption',
    describe: describeRecovery,
  }),
};
