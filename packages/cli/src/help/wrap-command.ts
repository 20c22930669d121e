import { displayWidth } from '@etcd-ops/texts';

/** Matches one shell word, including its quoted parts, such as `--time='yesterday 14:00'`. */
const WORDS = /(?:[^\s"']+|"[^"]*"|'[^']*')+/g;
const CONTINUES = ' \\';
const INDENT = '    ';

/** Breaks a shell command into lines that can still be pasted. A flag stays with its value, and no word is broken. */
export function wrapCommand(command: string, width: number): string[] {
  if (displayWidth(command) <= width) return [command];
  // First join each value to the word before it, unless that word already has one. Then fill the lines with these parts.
  const parts: string[] = [];
  for (const word of command.match(WORDS) ?? []) {
    const last = parts.at(-1);
    const isValue = !word.startsWith('-') && last !== undefined && !last.includes(' ');
    if (isValue) parts[parts.length - 1] = `${last} ${word}`;
    else parts.push(word);
  }
  const lines: string[] = [];
  for (const part of parts) {
    const joined = `${lines.at(-1) ?? ''} ${part}`;
    if (lines.length > 0 && displayWidth(joined + CONTINUES) <= width) lines[lines.length - 1] = joined;
    else lines.push(lines.length === 0 ? part : `${INDENT}${part}`);
  }
  return lines.map((line, index) => (index === lines.length - 1 ? line : `${line}${CONTINUES}`));
}
