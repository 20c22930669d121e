/** A shell expands no tilde after a slash. */
const PLAIN = /^(?:[\w@%+=:,./-]|(?<=\/)~)+$/;

/** Quotes a word for a POSIX shell, where it needs quotes. */
export function shellWord(word: string): string {
  return PLAIN.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** As `shellWord`, but control characters are escaped so that a person sees them. That form needs bash, zsh or a shell of POSIX 2024. */
export function visibleShellWord(word: string): string {
  if (!/\p{Cc}/u.test(word)) return shellWord(word);
  return `$'${word.replaceAll(/[\\']/g, (found) => `\\${found}`).replaceAll(/\p{Cc}/gu, escapeControl)}'`;
}

function escapeControl(letter: string): string {
  const names: Readonly<Record<string, string>> = { '\n': String.raw`\n`, '\r': String.raw`\r`, '\t': String.raw`\t` };
  return names[letter] ?? `\\x${letter.codePointAt(0)!.toString(16).padStart(2, '0')}`;
}

/** Formats a command on one line, for a person to paste. A terminal would not show its control characters, so they are escaped. */
export function shellLine(words: readonly string[]): string {
  return words.map(visibleShellWord).join(' ');
}

/** Formats a command for a POSIX shell, with each flag and its value on a line. */
export function shellCommand(words: readonly string[]): string {
  return words.map(shellWord).reduce((line, word) => `${line}${word.startsWith('--') ? ' \\\n  ' : ' '}${word}`);
}

/**
 * Joins commands that depend on each other. A shell reads the whole list before it runs any, so none takes the others for its input. A
 * failure stops the rest without `set -e`, which would close an interactive shell.
 * @param gap What stands between two commands, beside the `&&`.
 */
export function shellSequence(lines: readonly string[], gap = '\n'): string {
  return lines.join(` &&${gap}`);
}
