import type { Inventory } from '../inventory.ts';
import { isFull, timeOf, type Backup } from './backup-signs.ts';

const STATE_NAME = /^rev([1-9]\d{0,14})@(\d+(?:-\d+){1,2})$/;

/**
 * Names a revision in one of several diverged histories, such as `rev55@52-61-1799428151253`. The part after the `@` has the numbers in the
 * file name of a backup that only this history has. Users give the name wherever they can name a snapshot or a pin, so it
 * begins with a letter, as the name of a pin does.
 */
export function stateName(revision: number, backup: Backup): string {
  return `rev${revision}@${numbersOf(backup)}`;
}

export function isStateName(word: string): boolean {
  return STATE_NAME.test(word);
}

/** Returns the revision in a state's name, or NaN for any other word. */
export function revisionOfState(word: string): number {
  return Number(STATE_NAME.exec(word)?.[1]);
}

/** Returns the revision and the backup that a state's name refers to. `backup` is undefined if it no longer exists. */
export function findState(
  { timelines }: Pick<Inventory, 'timelines'>,
  word: string,
): { revision: number; backup: Backup | undefined } | undefined {
  const [, revision, numbers] = STATE_NAME.exec(word) ?? [];
  if (revision === undefined) return undefined;
  const backups = timelines.flatMap(({ fulls, deltas }): Backup[] => [...fulls, ...deltas]);
  return { revision: Number(revision), backup: backups.find((backup) => numbersOf(backup) === numbers) };
}

function numbersOf(backup: Backup): string {
  return (isFull(backup) ? [backup.revision, backup.createdAtMs] : [backup.first, backup.last, timeOf(backup)]).join(
    '-',
  );
}
