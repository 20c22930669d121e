import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { shellWord } from '@etcd-ops/texts';
import { CLIENTS, REMOVED_NAMES, type Environment } from './clients.ts';

export interface Launch {
  words: readonly string[];
  environment: Environment;
}

export interface ShellOptions {
  /** A private directory for the start-up files. */
  directory: string;
  /** Goes before the prompt. It has no character that a prompt expands. */
  label: string;
  environment: Environment;
}

const OWN_VARIABLES = /^(?:KUBE(?:CONFIG|CACHEDIR|RC)$|ETCDCTL_|ETCD_OPS_(?:ENDPOINTS|CACERT|CERT|KEY)$)/;
const LIST_REMOVED = `env | sed -nE 's/^((${REMOVED_NAMES})[A-Z_]*)=.*/\\1/p'`;

/** Whether a command line only opens a shell. */
export function isShell(words: readonly string[]): boolean {
  return words.length === 0 || (words.length === 1 && /^(?:ba|z|da|k|fi|)sh$/.test(basename(words[0]!)));
}

/**
 * Prepares an interactive shell with the moment in its prompt. The user's start-up files often export KUBECONFIG or give the clients an
 * alias, so the variables are set again after them. A shell whose start cannot be extended is replaced by `/bin/sh`.
 */
export async function prepareShell(named: string | undefined, options: ShellOptions): Promise<Launch> {
  const { directory, label, environment } = options;
  const wanted = named ?? environment['SHELL'] ?? '';
  const shell = isShell([wanted]) ? wanted : '/bin/sh';
  const own = Object.entries(environment).filter(([name]) => OWN_VARIABLES.test(name));
  const prefix = shellWord(`(${label}) `);
  const clients = [...CLIENTS.keys()].join(' ');
  if (basename(shell) === 'fish') {
    const lines = [
      `for name in (${LIST_REMOVED}); set -e -g $name; end`,
      ...own.map(([name, value = '']) => `set -gx ${name} ${shellWord(value)}`),
      `functions -e ${clients}`,
      'if functions -q fish_prompt; functions -c fish_prompt __etcd_ops_prompt; else; function __etcd_ops_prompt; end; end',
      `function fish_prompt; printf %s ${prefix}; __etcd_ops_prompt; end`,
    ];
    return { words: [shell, '--init-command', lines.join('\n')], environment };
  }
  const reset = [
    `for __etcd_ops_name in $(${LIST_REMOVED}); do unset "$__etcd_ops_name"; done`,
    ...own.map(([name, value = '']) => `export ${name}=${shellWord(value)}`),
    `unalias ${clients} 2>/dev/null`,
    `__etcd_ops_prompt() { case $PS1 in *${prefix}*) ;; *) PS1=${prefix}$PS1 ;; esac; }`,
    '__etcd_ops_prompt',
  ];
  const write = async (name: string, lines: readonly string[]): Promise<string> => {
    await writeFile(join(directory, name), `${lines.join('\n')}\n`, { mode: 0o600 });
    return join(directory, name);
  };
  const source = (path: string): string => `[ ! -r ${path} ] || . ${path}`;
  // Themes build the prompt anew before each command, so the label is added after them each time.
  if (basename(shell) === 'bash') {
    const hook = String.raw`PROMPT_COMMAND=$PROMPT_COMMAND$'\n'__etcd_ops_prompt`;
    return { words: [shell, '--rcfile', await write('bashrc', [source('~/.bashrc'), ...reset, hook])], environment };
  }
  if (basename(shell) === 'zsh') {
    const home = environment['ZDOTDIR'] === undefined ? '$HOME' : shellWord(environment['ZDOTDIR']);
    const keep = `__etcd_ops_home=$ZDOTDIR ZDOTDIR=${shellWord(directory)}`;
    await write('.zshenv', [`ZDOTDIR=${home}`, source('"$ZDOTDIR/.zshenv"'), ...reset, keep]);
    const hook = 'precmd_functions+=(__etcd_ops_prompt)';
    await write('.zshrc', ['ZDOTDIR=$__etcd_ops_home', source('"$ZDOTDIR/.zshrc"'), ...reset, hook]);
    return { words: [shell], environment: { ...environment, ZDOTDIR: directory } };
  }
  const users = environment['ENV'] === undefined ? [] : [source(shellWord(environment['ENV']))];
  return { words: [shell], environment: { ...environment, ENV: await write('shrc', [...users, ...reset]) } };
}
