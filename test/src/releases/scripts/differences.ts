import type { Disk, Outcome } from './installation.ts';

/** The parts of an outcome that differ between the previous release and this code. */
export type Changes = { [Part in keyof Outcome]?: { was: Outcome[Part]; is: Outcome[Part] } };

interface Difference {
  /** Words of the line in CHANGELOG.md that announces it. */
  changelog: string;
  disks: readonly Disk[];
  /** By the name of the command line. */
  lines: Readonly<Record<string, Changes>>;
}

/** Every difference that a script can see after an upgrade. List one only if users gain from it, and fix any other. */
export const DIFFERENCES: readonly Difference[] = [];
