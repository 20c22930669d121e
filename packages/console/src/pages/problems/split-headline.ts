/** A longer message is split into a headline and a cause. */
const HEADLINE_LENGTH_MAX = 120;
/** A shorter text in brackets, such as a member's name, stays in the headline. */
const ASIDE_LENGTH_MAX = 24;
/** Matches quoted text, which is skipped, and the brackets and colons of English and Chinese. */
const MARKS = /"[^"]*"|“[^”]*”|`[^`]*`|[()（）：]|: /g;

/** Splits a long message at its first colon outside brackets and quotes. Without such a colon, a long text in brackets is the cause. */
export function splitHeadline(message: string): [headline: string, cause: string] {
  if (message.length <= HEADLINE_LENGTH_MAX) return [message, ''];
  let [depth, opening] = [0, 0];
  let aside: [from: number, to: number] | undefined;
  for (const { 0: mark, index } of message.matchAll(MARKS)) {
    if (mark === '(' || mark === '（') {
      if (depth++ === 0) opening = index;
    } else if ((mark === ')' || mark === '）') && depth > 0) {
      if (--depth === 0 && index - opening > ASIDE_LENGTH_MAX) aside ??= [opening, index];
    } else if ((mark === ': ' || mark === '：') && depth === 0) {
      return [message.slice(0, index), message.slice(index + mark.length)];
    }
  }
  if (aside === undefined) return [message, ''];
  const [from, to] = aside;
  return [message.slice(0, from).trimEnd() + message.slice(to + 1), message.slice(from + 1, to)];
}
