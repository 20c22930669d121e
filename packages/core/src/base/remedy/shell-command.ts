/** Matches words that need no quotes. A tilde is safe after a slash, because a shell does not expand it there. */
const PLAIN = /^(?:[\w@%+=:,./-]|(?<=\/)~)+$/;

/** Quotes a word for a POSIX shell, where it needs quotes. */
export function shellWord(word: string): string {
  return PLAIN.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Like `shellWord`, but escapes control characters so that they are visible. That syntax needs bash, zsh or a POSIX 2024 shell. */
export function visibleShellWord(word: string): string {
  if (!/\p{Cc}/u.test(word)) return shellWord(word);
  return `$'${word.replaceAll(/[\\']/g, (found) => `\\${found}`).replaceAll(/\p{Cc}/gu, escapeControl)}'`;
}

function escapeControl(letter: string): string {
  const names: Readonly<Record<string, string>> = { '\n': String.raw`\n`, '\r': String.raw`\r`, '\t': String.raw`\t` };
  return names[letter] ?? `\\x${letter.codePointAt(0)!.toString(16).padStart(2, '0')}`;
}

/** Formats a command on one line, for the user to paste. Control characters are escaped, because a terminal would not show them. */
export function shellLine(words: readonly string[]): string {
  return words.map(visibleShellWord).join(' ');
}

/** Formats a command for a POSIX shell. Each flag is put on its own line, together with its value. */
export function shellCommand(words: readonly string[]): string {
  return words.map(shellWord).reduce((line, word) => `${line}${word.startsWith('--') ? ' \\\n  ' : ' '}${word}`);
}

/**
 * Joins commands that depend on each other with `&&`, for the user to paste. A shell reads the whole `&&` list before it runs anything, so
 * no command can consume the following commands as its input. A failure also skips the remaining commands. `set -e` would do that too, but
 * would close an interactive shell.
 * @param gap The text between two commands, in addition to the `&&`.
 */
export function shellSequence(lines: readonly string[], gap = '\n'): string {
  return lines.join(` &&${gap}`);
}
