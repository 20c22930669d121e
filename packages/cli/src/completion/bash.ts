import type { Command } from '../options/define-command.ts';
import { flagsOf, type NamedFlag } from '../options/flag-index.ts';
import { completedFlags, helpWords, longSpellings } from './completed-flags.ts';

/** Returns the completion script for bash. It works with bash 3.2, as on macOS, and needs no bash-completion package. */
export function bashCompletion(commands: readonly Command[]): string {
  return `# bash completion of etcd-ops; load it with: eval "$(etcd-ops completion bash)"
_etcd_ops() {
  local word=\${COMP_WORDS[COMP_CWORD]} previous= command= index
  [ "$COMP_CWORD" -gt 0 ] && previous=\${COMP_WORDS[COMP_CWORD-1]}
  # "=" is a word of its own: --flag=val is three words.
  if [ "$word" = '=' ]; then word=; elif [ "$previous" = '=' ]; then previous=\${COMP_WORDS[COMP_CWORD-2]}; fi
  for ((index = 1; index < COMP_CWORD; index++)); do
    case \${COMP_WORDS[index]} in -*) ;; *) command=\${COMP_WORDS[index]}; break ;; esac
  done
  COMPREPLY=()
  case $command in
    '') COMPREPLY=($(compgen -W '${[...commands.map(({ name }) => name), 'help', '--help', '--help-all', '--version'].join(' ')}' -- "$word")) ;;
    help) COMPREPLY=($(compgen -W '${helpWords(commands)}' -- "$word")) ;;
${commands.map(commandCase).join('\n')}
  esac
}
complete -o filenames -o bashdefault -F _etcd_ops etcd-ops
`.trimEnd();
}

/** Returns the `case` branch of one command. It completes the value of the previous flag, or else a flag or the argument. */
function commandCase(command: Command): string {
  const flags = completedFlags(flagsOf(command));
  const valueCases = flags.flatMap(valueCase);
  const words = [...flags.flatMap(longSpellings), '--help', '--help-all'];
  const { choices = [], completes } = command.argument ?? {};
  const argument = completes === 'file' ? '-f' : `-W '${choices.join(' ')}'`;
  return `    ${command.name})
      case $previous in
${[...valueCases, `        *) case $word in -*) COMPREPLY=($(compgen -W '${words.join(' ')}' -- "$word")) ;; *) COMPREPLY=($(compgen ${argument} -- "$word")) ;; esac ;;`].join('\n')}
      esac ;;`;
}

/** Returns the branch that completes a flag's value. In `compgen`, -W offers words, -f files and -d directories. */
function valueCase({ name, flag }: NamedFlag): string[] {
  if (flag.kind === 'boolean') return [];
  const patterns = [
    ...(flag.short === undefined ? [] : [`-${flag.short}`]),
    `--${name}`,
    ...(flag.aliases ?? []).map((alias) => `--${alias}`),
  ].join(' | ');
  if (flag.choices !== undefined) {
    return [`        ${patterns}) COMPREPLY=($(compgen -W '${flag.choices.join(' ')}' -- "$word")) ;;`];
  }
  if (flag.completes !== undefined) {
    return [`        ${patterns}) COMPREPLY=($(compgen ${flag.completes === 'file' ? '-f' : '-d'} -- "$word")) ;;`];
  }
  return [`        ${patterns}) ;;`];
}
