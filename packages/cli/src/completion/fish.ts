import type { Command } from '../options/define-command.ts';
import { flagsOf, type NamedFlag } from '../options/flag-index.ts';
import { completedFlags, helpWords } from './completed-flags.ts';

/**
 * A fish function that tests the first non-flag word on the command line. With an argument, the function succeeds if the word equals that
 * argument. Without an argument, it succeeds if no non-flag word has been typed yet.
 */
const FIRST_WORD_FUNCTION = `function __etcd_ops_first_word
  set -l words (commandline -opc)
  for word in $words[2..-1]
    string match -q -- '-*' $word; and continue
    test "$word" = "$argv[1]"
    return
  end
  test -z "$argv[1]"
end`;

/** Returns the completion script for fish. In `complete`, -n is a condition, -a lists values, and -f or -F turns file names off or on. */
export function fishCompletion(commands: readonly Command[]): string {
  return [
    '# fish completion of etcd-ops; save it as ~/.config/fish/completions/etcd-ops.fish',
    FIRST_WORD_FUNCTION,
    'complete -c etcd-ops -f',
    'complete -c etcd-ops -s h -l help -d "show help"',
    'complete -c etcd-ops -l help-all -d "show all flags"',
    'complete -c etcd-ops -n __etcd_ops_first_word -s v -l version -d "show the version"',
    `complete -c etcd-ops -n '__etcd_ops_first_word help' -a ${quote(helpWords(commands))}`,
    ...commands.flatMap(commandLines),
  ].join('\n');
}

function commandLines(command: Command): string[] {
  const condition = `-n '__etcd_ops_first_word ${command.name}'`;
  const { choices, completes } = command.argument ?? {};
  return [
    `complete -c etcd-ops -n __etcd_ops_first_word -a ${command.name} -d ${quote(command.summary.en)}`,
    ...(choices === undefined ? [] : [`complete -c etcd-ops ${condition} -a ${quote(choices.join(' '))}`]),
    ...(completes === undefined ? [] : [`complete -c etcd-ops ${condition} -F`]),
    ...completedFlags(flagsOf(command)).flatMap((named) => flagLines(named, condition)),
  ];
}

function flagLines({ name, flag }: NamedFlag, condition: string): string[] {
  const short = flag.short === undefined ? '' : ` -s ${flag.short}`;
  const description = `-d ${quote(flag.en)}`;
  if (flag.kind === 'boolean') {
    return [
      `complete -c etcd-ops ${condition}${short} -l ${name} ${description}`,
      `complete -c etcd-ops ${condition} -l no-${name} -d ${quote(`not: ${flag.en}`)}`,
    ];
  }
  // -r means that the flag requires a value, and -x means -r without file names.
  const values =
    flag.choices !== undefined
      ? ` -x -a ${quote(flag.choices.join(' '))}`
      : flag.completes === undefined
        ? ' -x'
        : flag.completes === 'file'
          ? ' -r -F'
          : " -x -a '(__fish_complete_directories)'";
  return [`complete -c etcd-ops ${condition}${short} -l ${name}${values} ${description}`];
}

function quote(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
}
