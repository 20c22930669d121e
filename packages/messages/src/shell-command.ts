const PLAIN = /^[\w@%+=:,./-]+$/;

/** Quotes a word for a POSIX shell, where it needs quotes. */
export function shellWord(word: string): string {
  return PLAIN.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Formats a command for a POSIX shell on one line. */
export function shellLine(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

/** Formats a command for a POSIX shell, with each flag and its value on a line. */
export function shellCommand(words: readonly string[]): string {
  return words.map(shellWord).reduce((line, word) => `${line}${word.startsWith('--') ? ' \\\n  ' : ' '}${word}`);
}
