import { REPLACED_OPTIONS, type FormatRestore } from '@etcd-ops/actions/restore';
import { commandPrefix, restoreFlagWords, shellLine, withCommandPrefix } from '@etcd-ops/texts';
import { flagName } from '../options/define-command.ts';
import { givenFlags } from '../output/reach-flags.ts';

const OMITTED = new Set([...REPLACED_OPTIONS, 'plan', 'output'].map(flagName));

/** Formats the running `restore` for one member, with the user's other flags. */
export const formatMemberCommand: FormatRestore = (member) => {
  const words = ['etcd-ops', 'restore', ...restoreFlagWords(member), ...givenFlags((name) => !OMITTED.has(name))];
  return withCommandPrefix(shellLine(words), commandPrefix());
};
