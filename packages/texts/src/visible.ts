/** Control characters other than tabs and line feeds, and marks that change the direction of text. */
const TERMINAL_CONTROLS = /(?![\n\t])[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;
const KEPT_AT_EACH_END = 120;

/**
 * Replaces control characters by visible escapes, so that a terminal does not interpret them. A JSON text stays valid, because it never
 * contains the replaced ASCII control characters in unescaped form.
 */
export function visible(text: string): string {
  return text.replaceAll(TERMINAL_CONTROLS, (found) => {
    const hex = found.codePointAt(0)!.toString(16);
    return found < '\u007F' ? `\\x${hex.padStart(2, '0')}` : `\\u${hex.padStart(4, '0')}`;
  });
}

/** Leaves out the middle of a text that is longer than `lengthMax`. */
export function shortened(text: string, lengthMax = 4 * KEPT_AT_EACH_END): string {
  if (text.length <= lengthMax) return text;
  return `${text.slice(0, KEPT_AT_EACH_END)} [...] ${text.slice(-KEPT_AT_EACH_END)}`.toWellFormed();
}

/** Cuts off the end of a text that is longer than `lengthMax`, and marks the cut with an ellipsis. */
export function truncated(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1).toWellFormed()}…`;
}
