import { EtcdOpsError, PLAIN_SURFACE, type Surface } from '@etcd-ops/core';
import { MOMENT_OPTIONS, shellLine, statesOffered } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import type { Call } from '../options/call.ts';
import { flagName } from '../options/define-command.ts';
import { flagsOf, readsConfigFile } from '../options/flag-index.ts';
import { withoutSecrets } from '../options/hide-secrets.ts';
import { givenFlags, TERMINAL } from '../output/reach-flags.ts';

/**
 * Makes the commands that an error's remedy suggests ready to paste, by adding the connection flags of the command that failed. For
 * example, `etcd-ops list` becomes `etcd-ops list --bucket /backups`.
 */
export function completeSuggestedCommands(error: EtcdOpsError, call: Call): EtcdOpsError {
  const { command, args } = call;
  if (!readsConfigFile(command)) return error;
  const given = failureTexts(error).remedy;
  const remedy = { ...failureTexts(error, error.facts['states'] === undefined ? TERMINAL : repeating(call)).remedy };
  const { code, message, facts, cause, retriable } = error;
  // LOSS_OPEN means that etcd lost data which still exists in an earlier timeline. Suggest running the failed command again on that
  // timeline, except in two cases. The first is a command line that contains a secret (`withoutSecrets` returns undefined if there is no
  // secret). The second is that two hosts have diverged histories, because only the user can choose between those histories.
  if (code === 'LOSS_OPEN' && facts['rival'] === undefined && withoutSecrets(args, command) === undefined) {
    const again = shellLine(['etcd-ops', command.name, ...args, '--timeline', String(facts['timeline'])]);
    remedy.en += ` To get the lost data back: \`${again}\`.`;
    remedy.zh += `找回丢失的数据：\`${again}\`。`;
  }
  // A refusal names the flag that overrides it in the fact `continueWith`.
  const override = facts['continueWith'];
  if (typeof override === 'string') {
    const again = shellLine(['etcd-ops', command.name, ...(withoutSecrets(args, command) ?? args), override]);
    remedy.en += ` To continue anyway: \`${again}\`.`;
    remedy.zh += `如果仍要继续：\`${again}\`。`;
  }
  if (code === 'TIME_UNCERTAIN') {
    const others = givenFlags((flag) => flag !== 'time' && flag !== 'timeline', call);
    const start = ['etcd-ops', command.name, ...call.words, ...others];
    for (const { timeline, revision, name } of statesOffered(facts)) {
      const again = shellLine([...start, '--revision', String(revision), '--timeline', String(timeline)]);
      remedy.en += ` To restore ${name.en}: \`${again}\`.`;
      remedy.zh += `恢复${name.zh}：\`${again}\`。`;
    }
  }
  if (remedy.en === given.en && remedy.zh === given.zh) return error;
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: !retriable });
}

/** Formats the command for a diverged history as the failed command with that history's `--snapshot`, or else as a restore. */
function repeating(call: Call): Surface {
  // A command with both flags works on one state, and not on a range of revisions.
  const names = flagsOf(call.command).map(({ name }) => name);
  if (!names.includes('snapshot') || !names.includes('allow-older')) return TERMINAL;
  const others = givenFlags((flag) => !MOMENT_OPTIONS.map(flagName).includes(flag), call);
  const words = call.command.argument?.name === 'moment' ? [] : call.words;
  const start = [call.command.name, ...words, ...others];
  const program =
    call.command.runsProgram === true && call.args.includes('--') ? call.args.slice(call.args.indexOf('--')) : [];
  return { ...TERMINAL, command: (_name, ...flags) => PLAIN_SURFACE.command(...start, ...flags, ...program) };
}
