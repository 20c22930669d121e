import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ownText, shellWord } from '@etcd-ops/texts';
import { CLIENTS, NAMES_CLUSTER, REMOVED_NAMES, type Environment } from './clients.ts';

export interface Launch {
  words: readonly string[];
  environment: Environment;
}

export interface ShellOptions {
  /** A private directory for the start-up files of the shell. */
  directory: string;
  /** The text to show in front of the prompt. It contains no characters that a shell expands in a prompt. */
  label: string;
  environment: Environment;
}

/** Matches the environment variables that point the clients at the temporary servers. */
const OWN_VARIABLES = /^(?:KUBE(?:CONFIG|CACHEDIR|RC)$|ETCDCTL_|ETCD_OPS_(?:ENDPOINTS|CACERT|CERT|KEY)$)/;
/** A shell command that lists the variables to unset. `ETCDCTL_API` and `ETCDCTL_WRITE_OUT` select no cluster, so they stay. */
const LIST_REMOVED = `env | sed -nE '/^ETCDCTL_(API|WRITE_OUT)=/d; s/^((${REMOVED_NAMES})[A-Z_]*)=.*/\\1/p'`;
/**
 * Shell commands that list the aliases and functions that select a cluster. Names that begin with an underscore are skipped, because they
 * are completion functions.
 */
const LIST_ALIASES = `alias | awk '/${NAMES_CLUSTER}/ { sub(/^alias /, ""); sub(/=.*/, ""); print }'`;
const LIST_FUNCTIONS = `typeset -f 2>/dev/null | awk '/^[^ \\t]+ \\(\\)/ { name = $1 } name !~ /^_/ && /${NAMES_CLUSTER}/ { print name }'`;

/** Whether a command line only opens a shell. */
export function isShell(words: readonly string[]): boolean {
  return words.length === 0 || (words.length === 1 && /^(?:ba|z|da|k|fi|)sh$/.test(basename(words[0]!)));
}

/**
 * Prepares the interactive shell of `etcd-ops at`, in which clients connect to a past state of the cluster. The user's start-up files often
 * export KUBECONFIG or define aliases that would lead to the live cluster. A guard function resets those variables and removes those
 * aliases. It runs after the start-up files, and again before each prompt. An unsupported shell is replaced by `/bin/sh`.
 */
export async function prepareShell(named: string | undefined, options: ShellOptions): Promise<Launch> {
  const { directory, label, environment } = options;
  const wanted = named ?? environment['SHELL'] ?? '';
  const shell = isShell([wanted]) ? wanted : '/bin/sh';
  const ownVariables = Object.entries(environment).filter(([name]) => OWN_VARIABLES.test(name));
  const promptPrefix = shellWord(`(${label}) `);
  const binDirectory = shellWord(join(directory, 'bin'));
  const clients = [...CLIENTS.keys()].join(' ');
  if (basename(shell) === 'fish') {
    const lines = [
      'function __etcd_ops_guard --on-event fish_prompt',
      `for name in (${LIST_REMOVED}); set -e -g $name; end`,
      ...ownVariables.map(([name, value = '']) => `set -gx ${name} ${shellWord(value)}`),
      `functions -e ${clients}`,
      `for name in (functions -n); if string match -qr -- '${NAMES_CLUSTER}' (functions $name); functions -e $name; end; end`,
      `test "$PATH[1]" = ${binDirectory}; or set -gx PATH ${binDirectory} $PATH`,
      'end',
      '__etcd_ops_guard',
      'if functions -q fish_prompt; functions -c fish_prompt __etcd_ops_prompt; else; function __etcd_ops_prompt; end; end',
      `function fish_prompt; printf %s ${promptPrefix}; __etcd_ops_prompt; end`,
    ];
    return { words: [shell, '--init-command', lines.join('\n')], environment };
  }
  const forEachName = (list: string, command: string): string =>
    `for __etcd_ops_name in ${list}; do ${command} "$__etcd_ops_name" 2>/dev/null; done`;
  // Shell themes rebuild the prompt before each command. The guard function, which adds our label to the prompt, must run after the theme.
  const bashHook = String.raw`case $PROMPT_COMMAND in *__etcd_ops_guard*) ;; *) PROMPT_COMMAND=$PROMPT_COMMAND$'\n'__etcd_ops_guard ;; esac`;
  // The guard for all other shells: unset, export, remove aliases and functions, and restore PATH and the prompt.
  const guardLines = [
    '__etcd_ops_guard() {',
    forEachName(`$(${LIST_REMOVED})`, 'unset'),
    ...ownVariables.map(([name, value = '']) => `export ${name}=${shellWord(value)}`),
    forEachName(`${clients} $(${LIST_ALIASES})`, 'unalias'),
    forEachName(`${clients} $(${LIST_FUNCTIONS})`, 'unset -f'),
    `case $PATH in ${binDirectory}:*) ;; *) PATH=${binDirectory}:$PATH ;; esac`,
    `case $PS1 in *${promptPrefix}*) ;; *) PS1=${promptPrefix}$PS1 ;; esac`,
    ...(basename(shell) === 'bash' ? [bashHook] : []),
    '}',
    '__etcd_ops_guard',
  ];
  const write = async (name: string, lines: readonly string[]): Promise<string> => {
    await writeFile(join(directory, name), `${lines.join('\n')}\n`, { mode: 0o600 });
    return join(directory, name);
  };
  const sourceIfReadable = (path: string): string => `[ ! -r ${path} ] || . ${path}`;
  if (basename(shell) === 'bash') {
    // This trap runs the guard function after each `source` command, because the sourced file may have removed it from PROMPT_COMMAND.
    const hook = 'trap __etcd_ops_guard RETURN';
    return {
      words: [shell, '--rcfile', await write('bashrc', [sourceIfReadable('~/.bashrc'), ...guardLines, hook])],
      environment,
    };
  }
  if (basename(shell) === 'zsh') {
    // zsh reads its start-up files from ZDOTDIR. Each of our files reads the user's file first. Our .zshenv then sets ZDOTDIR back to our
    // directory, so that zsh also reads our .zshrc.
    const home = environment['ZDOTDIR'] === undefined ? '$HOME' : shellWord(environment['ZDOTDIR']);
    const restoreZdotdir = `__etcd_ops_home=$ZDOTDIR ZDOTDIR=${shellWord(directory)}`;
    await write('.zshenv', [`ZDOTDIR=${home}`, sourceIfReadable('"$ZDOTDIR/.zshenv"'), ...guardLines, restoreZdotdir]);
    const hook = 'precmd_functions+=(__etcd_ops_guard)';
    await write('.zshrc', ['ZDOTDIR=$__etcd_ops_home', sourceIfReadable('"$ZDOTDIR/.zshrc"'), ...guardLines, hook]);
    return { words: [shell], environment: { ...environment, ZDOTDIR: directory } };
  }
  // Other shells cannot run a function before each prompt, and dash cannot list its functions. So in these shells, nothing could remove
  // settings that lead to the live cluster. These shells are therefore started without start-up files, and their `.` command is blocked.
  const refusal = ownText({
    en: 'etcd-ops: the file was not sourced, because it could connect this shell to the running cluster. Use bash, zsh or fish, or source it anyway with: command . FILE',
    zh: 'etcd-ops: 文件可能使此 shell 访问运行中的集群。请改用 bash、zsh 或 fish；若仍要读取，请执行：command . FILE',
  });
  const lockLines = [
    'readonly KUBECONFIG ETCDCTL_ENDPOINTS',
    `__etcd_ops_refuse() { echo ${shellWord(refusal)} >&2; return 1; }`,
    'alias .=__etcd_ops_refuse source=__etcd_ops_refuse',
  ];
  return { words: [shell], environment: { ...environment, ENV: await write('shrc', [...guardLines, ...lockLines]) } };
}
