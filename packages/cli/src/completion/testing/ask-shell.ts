import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { toolsDirectory } from '@etcd-ops/local-servers';
import type { Shell } from '../shells.ts';

/**
 * A real shell. If it was unpacked rather than installed, also the folders of its parts, which it would look for at their installed paths.
 */
interface FoundShell {
  path: string;
  /** Folders with the functions that come with it. */
  functions: string[];
  /** Folders with its modules. */
  modules: string[];
  /** Folders with the libraries that it needs. */
  libraries: string[];
}

/** Prefix of each queried line in the output. */
const ASKED = 'asked: ';

/**
 * Returns what the shell itself offers on TAB after each line; undefined where the shell is not installed. `directory` holds the script,
 * named after the shell.
 */
export function askShell(shell: Shell, directory: string, lines: readonly string[]): string[][] | undefined {
  const found = findShell(shell);
  return found === undefined ? undefined : parseOffers(ASK[shell](found, directory, lines));
}

function parseOffers(output: string): string[][] {
  const offers: string[][] = [];
  for (const line of output.split('\n').map((text) => text.trim())) {
    if (line.startsWith(ASKED.trim())) offers.push([]);
    else if (line !== '') offers.at(-1)!.push(line);
  }
  return offers;
}

const ASK: Readonly<Record<Shell, (found: FoundShell, directory: string, lines: readonly string[]) => string>> = {
  bash: (found, directory, lines) => {
    const asked = lines.map(
      (line) => `${bashWords(line)}; COMPREPLY=(); _etcd_ops; printf '%s\\n' '${ASKED}' "\${COMPREPLY[@]}"`,
    );
    return run(found, ['--norc', '-c', ['source ./bash', ...asked].join('\n')], directory);
  },
  fish: (found, directory, lines) => {
    const functions = found.functions.map((path) => `set fish_function_path ${path}`);
    const asked = lines.map((line) => `echo '${ASKED}'; complete -C '${line}' | string replace -r '\\t.*' ''`);
    return run(found, ['--no-config', '-c', [...functions, 'source ./fish', ...asked].join('\n')], directory);
  },
  zsh: askZsh,
};

/** Splits words as readline does: a space at the end begins a new word, and "=" is a separate word. */
function bashWords(line: string): string {
  const words = line.split(/ +|(=)/).filter((word) => word !== undefined && word !== '');
  if (line.endsWith(' ')) words.push('');
  return `COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length - 1}`;
}

/** Returns the function that zsh uses to complete etcd-ops after the script was sourced; undefined where zsh is not installed. */
export function sourcedByZsh(directory: string): string | undefined {
  const found = findShell('zsh');
  if (found === undefined) return undefined;
  const script = [
    ...partsOf(found),
    'autoload -Uz compinit',
    'compinit -D -u',
    'source ./zsh',
    'print $_comps[etcd-ops]',
  ];
  return run(found, ['-f', '-c', script.join('\n')], directory).trim();
}

function partsOf({ modules, functions }: FoundShell): string[] {
  return [`module_path+=(${modules.join(' ')})`, `fpath+=(${functions.join(' ')})`];
}

/** Only zsh's line editor completes, and it needs a terminal: an outer zsh provides one for the inner zsh. */
function askZsh(found: FoundShell, directory: string, lines: readonly string[]): string {
  const parts = partsOf(found);
  const home = join(directory, 'zsh-home');
  const offers = join(home, 'offers');
  mkdirSync(join(home, 'functions'), { recursive: true });
  // Saved where the first lines of the script tell users to save it.
  writeFileSync(join(home, 'functions', '_etcd-ops'), readFileSync(join(directory, 'zsh')));
  writeFileSync(join(home, '.zshenv'), [...parts, `fpath+=(${join(home, 'functions')})`].join('\n'));
  writeFileSync(join(home, '.zshrc'), ZSHRC);
  writeFileSync(join(home, 'lines'), lines.join('\n'));
  const outer = [...parts, 'zmodload zsh/zpty', `zpty asked ${found.path} -d -i`, 'while zpty -r asked; do :; done'];
  run(found, ['-f', '-c', outer.join('\n')], directory, { ZDOTDIR: home });
  return readFileSync(offers, 'utf8');
}

/** Lists the choices for each line as soon as there is a prompt, and records what is added to the list. */
const ZSHRC = `autoload -Uz compinit
compinit -D -u
compadd() {
  # With -O, -A or -D nothing is added: such a call only asks what would match.
  if [[ " \${(j: :)@[1,(i)(-|--)]} " != *' -'[[:alpha:]]#[OAD]' '* ]]; then
    local -a matching
    builtin compadd -O matching "$@"
    print -rl -- $matching >>$ZDOTDIR/offers
  fi
  builtin compadd "$@"
}
zle -C offer list-choices _main_complete
zle-line-init() {
  for BUFFER in "\${(f)$(<$ZDOTDIR/lines)}"; do
    print -r -- '${ASKED}' >>$ZDOTDIR/offers
    CURSOR=$#BUFFER
    zle offer
  done
  exit
}
zle -N zle-line-init
`;

function run({ path, libraries }: FoundShell, args: string[], cwd: string, env: Record<string, string> = {}): string {
  const paths = libraries.length === 0 ? {} : { LD_LIBRARY_PATH: libraries.join(':') };
  return execFileSync(path, args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, ...paths, ...env, HOME: cwd, TERM: 'dumb' },
    timeout: 60_000,
  });
}

/** Returns the shell in PATH, or else the one that the tests' bootstrap unpacked. */
function findShell(shell: Shell): FoundShell | undefined {
  const installed = (process.env['PATH'] ?? '').split(delimiter).map((directory) => join(directory, shell));
  const path = installed.find((file) => existsSync(file));
  if (path !== undefined) return { path, functions: [], modules: [], libraries: [] };
  const find = (pattern: string): string[] => globSync(join(toolsDirectory(), 'deb', 'shells', pattern));
  const [unpacked] = find(`{usr/,}bin/${shell}`);
  if (unpacked === undefined) return undefined;
  return {
    path: unpacked,
    functions: find(shell === 'zsh' ? 'usr/share/zsh/functions/**/' : 'usr/share/fish/functions'),
    modules: find('usr/lib/*/zsh/*'),
    libraries: find('usr/lib/*-linux-gnu*'),
  };
}
