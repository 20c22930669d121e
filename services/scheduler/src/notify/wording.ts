import { describeProblem, type HealthProblem } from '@etcd-ops/actions/health';
import { shellLine, type Language } from '@etcd-ops/texts';

export const TEXT_LENGTH_MAX = 4_096;

/** How the command of a message finds its cluster. */
export interface CommandContext {
  /** Returns the flags for the command with these words. */
  flags?: (command: readonly string[]) => readonly string[];
  /** Adds them to the commands that a sentence names. */
  inText?: (text: string) => string;
  /** The backups are encrypted, and only the reader knows where the key is. */
  lacksKey?: boolean | undefined;
}

export interface Wording extends CommandContext {
  language: Language;
}

/** Returns the sentence, the advice, the command and the runbook. The command has a line of its own, so that it can be copied. */
export function renderProblem(problem: HealthProblem, cluster: string | undefined, wording: Wording): string {
  const { message, advice: bare, command, manual } = describeProblem(problem, { ...wording, cluster });
  const advice = wording.inText?.(bare) ?? bare;
  return {
    en: `${message} ${advice}\n${shellLine(command)}\nManual: ${manual}`,
    zh: `${message}${advice}\n${shellLine(command)}\n手册：${manual}`,
  }[wording.language];
}
