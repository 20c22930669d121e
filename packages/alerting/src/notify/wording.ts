import { describeProblem, type JudgedProblem } from '@etcd-ops/health';
import { shellLine, type Language } from '@etcd-ops/texts';

export const TEXT_LENGTH_MAX = 4_096;

/** Supplies the connection flags for the commands that a notification suggests. */
export interface CommandContext {
  /** Returns the connection flags for a command, which is given as a list of words. */
  flags?: (command: readonly string[]) => readonly string[];
  /** Whether the backups are encrypted and the services do not have the private key, so that the user must supply it. */
  lacksKey?: boolean | undefined;
}

export interface Wording extends CommandContext {
  language: Language;
}

/** Renders a problem for a notification: message, advice, command and runbook. The command has its own line, so that it can be copied. */
export function renderProblem(problem: JudgedProblem, cluster: string | undefined, wording: Wording): string {
  const { message, advice, command, manual } = describeProblem(problem, { ...wording, cluster });
  return {
    en: `${message} ${advice}\n${shellLine(command)}\nManual: ${manual}`,
    zh: `${message}${advice}\n${shellLine(command)}\n手册：${manual}`,
  }[wording.language];
}
