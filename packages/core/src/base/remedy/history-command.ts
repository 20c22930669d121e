import type { Surface } from './remedy.ts';

/** Returns the command that lists all changes from a time up to a revision. */
export function historyCommand(say: Surface, since: string, revision: number, timeline: number | undefined): string {
  const end = timeline === undefined ? String(revision) : `${revision}@${timeline}`;
  return say.command('history', '--prefix', '', '--since', since, '--revision', end);
}
