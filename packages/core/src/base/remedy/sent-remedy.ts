import { PLAIN_SURFACE, type Surface } from './remedy.ts';

/** A command or option that a message suggests to the user, with its offset in the plain form of that message (see `PLAIN_SURFACE`). */
type Part = [offset: number, kind: keyof Surface, first: string, ...more: (string | number)[]];

/** Returns the suggested commands and options in a text as JSON. Another process can then format them for its own `Surface`. */
export function recordParts(text: (say: Surface) => string): string | undefined {
  // Use a random separator, because the text may quote users' keys, which could contain any fixed separator.
  const separator = `\0${Math.random()}\0`;
  const record = (...words: (string | number | undefined)[]): string =>
    separator + JSON.stringify(words.filter((word) => word !== undefined)) + separator;
  const pieces = text({ command: record.bind(null, 'command'), option: record.bind(null, 'option') }).split(separator);
  const parts: Part[] = [];
  for (let index = 1, offset = 0; index < pieces.length; index += 2) {
    const part = [offset + pieces[index - 1]!.length, ...JSON.parse(pieces[index]!)] as Part;
    parts.push(part);
    offset = part[0] + renderPart(part, PLAIN_SURFACE).length;
  }
  return parts.length === 0 ? undefined : JSON.stringify(parts);
}

/**
 * Renders a text for another `Surface`, using the commands and options that `recordParts` recorded. Returns the plain text if the recorded
 * data is missing, is truncated, or belongs to another text.
 */
export function renderParts(plain: string, recorded: string | number | undefined, say: Surface): string {
  try {
    return (JSON.parse(String(recorded ?? '[]')) as Part[]).reduceRight((text, part) => {
      const [offset, written] = [part[0], renderPart(part, PLAIN_SURFACE)];
      if (!plain.startsWith(written, offset)) return text;
      return text.slice(0, offset) + renderPart(part, say) + text.slice(offset + written.length);
    }, plain);
  } catch {
    return plain;
  }
}

function renderPart([, kind, first, ...more]: Part, say: Surface): string {
  return kind === 'command' ? say.command(first, ...more.map(String)) : say.option(first, more[0]);
}
