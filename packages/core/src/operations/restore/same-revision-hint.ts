import { Warning } from '../../base/warnings.ts';

/**
 * Returns a warning to restore the remaining members at the same revision. Backups grow meanwhile, and members that start with different
 * revisions are never equal again. The list is empty when all members are restored at once, or when the request named the restore point in
 * a way that also works for the other members.
 */
export function sameRevisionHint(options: {
  restored: number;
  members: number;
  isNamed: boolean;
  /** How to request the same revision for the others. */
  ask: string;
}): Warning[] {
  const { restored, members, isNamed, ask } = options;
  if (isNamed || restored >= members) return [];
  return [new Warning('sameRevisionForOthers', { ask })];
}
