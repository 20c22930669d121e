import type { NotifiedEvent } from '@etcd-ops/bus';
import { withCommandPrefix, type Language, shownPrefix } from '@etcd-ops/texts';
import type { ChatFormat } from './chat-formats.ts';

/**
 * The maximum number of chat messages for one notification. For further events, only their number is shown, so that the chat stays
 * readable.
 */
const MESSAGES_MAX = 5;
/** Every message has this prefix, because a bot can be configured to accept only messages with a keyword. */
const PREFIX = '[etcd-ops] ';
/** The bytes that a chat message reserves for its line with the number of omitted events. */
const OMITTED_NOTE_BYTES = 120;

/** Returns the chat messages for some events, each within the service's size limit. Deletions come first. */
export function chatMessages(events: readonly NotifiedEvent[], format: ChatFormat, language: Language): string[] {
  const bytesMax = format.textBytesMax - OMITTED_NOTE_BYTES - Buffer.byteLength(shownPrefix());
  const ordered = events.toSorted(
    (left, right) => Number(right.what === 'deletion') - Number(left.what === 'deletion'),
  );
  const messages: string[] = [];
  for (const [index, { text }] of ordered.entries()) {
    const line = cut(format.escape(PREFIX + text), bytesMax);
    const joined = `${messages.at(-1)}\n\n${line}`;
    if (messages.length > 0 && Buffer.byteLength(joined) <= bytesMax) messages[messages.length - 1] = joined;
    else if (messages.length < MESSAGES_MAX) messages.push(line);
    else {
      const omitted = ordered.length - index;
      const omittedNote = {
        en: `${omitted} more: see \`etcd-ops status\`.`,
        zh: `另有 ${omitted} 条，请查看 \`etcd-ops status\`。`,
      };
      return messages.with(messages.length - 1, `${messages.at(-1)}\n\n${withCommandPrefix(omittedNote[language])}`);
    }
  }
  return messages;
}

export function cut(text: string, bytesMax: number): string {
  if (Buffer.byteLength(text) <= bytesMax) return text;
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax - '...'.length));
  return `${text.slice(0, read)}...`;
}
