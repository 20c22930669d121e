import type { Disk, Outcome } from './installation.ts';
import type { Release } from './previous-releases.ts';

/** The parts of an outcome that differ between a release and this code. */
export type Changes = { [Part in keyof Outcome]?: { was: Outcome[Part]; is: Outcome[Part] } };

interface Difference {
  /** Words of the line in CHANGELOG.md that announces it, above the part of `release`. */
  changelog: string;
  release: Release;
  disks: readonly Disk[];
  /** By the name of the command line. */
  lines: Readonly<Record<string, Changes>>;
}

/**
 * Every difference that a script can see after an upgrade. List only additions and corrected results here, and fix any other difference.
 */
export const DIFFERENCES: readonly Difference[] = [];
