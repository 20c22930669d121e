import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { documentedCommands, RECORDED_BLOCK } from '../recipes/documented-commands.ts';
import { ROOT } from './node-host.ts';

/**
 * Returns the first command of a page that begins with these words, from a block or from a sentence.
 * The name is that of a page in docs/operations, or the path of another page.
 */
export function commandOf(name: string, beginning: string): string {
  const page = name.endsWith('.md') ? name : `docs/operations/${name}.md`;
  const inBlocks = [...documentedCommands(ROOT, page), ...documentedCommands(ROOT, page, RECORDED_BLOCK)];
  const inSentences = readFileSync(join(ROOT, page), 'utf8').match(/(?<= `)[^`\n]+(?=`)/g) ?? [];
  const found = [...inBlocks.map(({ text }) => text), ...inSentences].find((text) => text.startsWith(beginning));
  if (found === undefined) throw new Error(`${page} has no command "${beginning}"`);
  return found;
}

/** Replaces what the manual leaves to its reader, and fails if the text no longer has it. */
export function filledIn(text: string, values: Record<string, string>): string {
  return Object.entries(values).reduce((result, [written, value]) => {
    if (!result.includes(written)) throw new Error(`"${written}" is not in: ${text}`);
    return result.replace(written, () => value);
  }, text);
}
