import type { LocalizedText } from '@etcd-ops/texts';
import type { Flag } from './flag.ts';
import type { GivenValue } from './read-arguments.ts';

/** The placeholders of values that only tune a command. Any other value names something, such as a key, a cluster, a file or a moment. */
const TUNING = new Set(['count', 'bytes', 'size', 'duration', 'percent', 'level', 'cron', 'zone', 'port', 'host:port']);

/**
 * Returns a note for each value that names something and is replaced by a later value of the same flag. The last one counts, so that users
 * can override the flags of a script.
 */
export function replacedValueNotes(given: readonly GivenValue[]): LocalizedText[] {
  const replaced = given.filter(
    ({ named, text }) => namesOneThing(named.flag) && given.findLast((one) => one.named === named)!.text !== text,
  );
  return replaced.map(({ named: { flag }, spelling, text }) => {
    // The address of a webhook may hold a token.
    const shown = flag.secret === undefined && flag.value !== 'url' ? text : '...';
    return {
      en: `${spelling} ${shown} has no effect: only the last one counts.`,
      zh: `${spelling} ${shown} 不起作用：只有最后一个生效。`,
    };
  });
}

function namesOneThing({ kind, choices, value = '' }: Flag): boolean {
  return kind === 'value' && choices === undefined && !TUNING.has(value);
}
