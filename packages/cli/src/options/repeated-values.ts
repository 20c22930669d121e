import type { LocalizedText, UsageProblem } from '@etcd-ops/texts';
import type { Flag } from './flag.ts';
import type { GivenValue } from './read-arguments.ts';

/** The placeholders of values that only tune a command. Any other value names something, such as a key, a cluster, a file or a moment. */
const TUNING = new Set(['count', 'bytes', 'size', 'duration', 'percent', 'level', 'cron', 'zone', 'port', 'host:port']);

/**
 * Finds values that name something and are replaced by a later value of the same flag. The last one counts, so that users can override the
 * flags of a script, and a note names the others. A flag that selects what a command changes is refused instead.
 */
export function findRepeatedValues(given: readonly GivenValue[]): { problems: UsageProblem[]; notes: LocalizedText[] } {
  const replaced = given.filter(
    ({ named, text }) => namesOneThing(named.flag) && given.findLast((one) => one.named === named)!.text !== text,
  );
  const refused = new Set(replaced.filter(({ named }) => named.flag.notRepeatable === true).map(({ named }) => named));
  return {
    problems: [...refused].map(({ name }) => ({
      message: {
        en: `--${name} is given more than once, but takes one value`,
        zh: `--${name} 只接受一个值，却给出了多次`,
      },
      remedy: { en: 'Run the command once for each value.', zh: '请对每个值分别执行一次命令。' },
    })),
    notes: replaced.map(({ named: { flag }, spelling, text }) => {
      // The address of a webhook may hold a token.
      const shown = flag.secret === undefined && flag.value !== 'url' ? text : '...';
      return {
        en: `${spelling} ${shown} has no effect: only the last one counts.`,
        zh: `${spelling} ${shown} 不起作用：只有最后一个生效。`,
      };
    }),
  };
}

function namesOneThing({ kind, choices, value = '' }: Flag): boolean {
  return kind === 'value' && choices === undefined && !TUNING.has(value);
}
