import type { LocalizedText } from '@etcd-ops/texts';
import type { Flag } from './flag.ts';
import type { GivenValue } from './read-arguments.ts';

/**
 * Value placeholders, such as `count` in `--limit <count>`. A flag with one of these placeholders only tunes a command, so repeating the
 * flag causes no warning.
 */
const TUNING = new Set(['count', 'bytes', 'size', 'duration', 'percent', 'level', 'cron', 'zone', 'port', 'host:port']);

/**
 * Returns a warning for each value that a repeated flag overrides, such as `a` in `--bucket a --bucket b`. The last value wins, so that
 * users can override the flags of a script. Only flags that name something (a key, cluster, file or time) are reported.
 */
export function replacedValueNotes(given: readonly GivenValue[]): LocalizedText[] {
  const replaced = given.filter(
    ({ named, text }) => namesOneThing(named.flag) && given.findLast((one) => one.named === named)!.text !== text,
  );
  return replaced.map(({ named: { flag }, spelling, text }) => {
    // The address of a webhook may hold a token.
    const shown = flag.secret === undefined && flag.value !== 'url' ? text : '...';
    return {
      en: `${spelling} ${shown} has no effect: only the last value is used.`,
      zh: `${spelling} ${shown} 不起作用：只有最后一个生效。`,
    };
  });
}

function namesOneThing({ kind, choices, value = '' }: Flag): boolean {
  return kind === 'value' && choices === undefined && !TUNING.has(value);
}
