import type { LocalizedText } from '@etcd-ops/texts';
import { describeTime, type TypedTime } from '@etcd-ops/texts/parse';

/** Returns whether a program reads the output, so that standard error holds no sentence that it did not hold before. */
export function isForPrograms({ output, progress }: { output?: unknown; progress?: unknown }): boolean {
  return output === 'json' || progress === 'json';
}

/** Says which instant a text was read as; undefined where a program wrote one that can mean no other. */
export function understoodTime(
  typed: string,
  time: TypedTime,
  options: Parameters<typeof isForPrograms>[0],
): LocalizedText | undefined {
  if (time.isAbsolute && isForPrograms(options)) return undefined;
  const instant = describeTime(time);
  return { en: `${typed} is ${instant}`, zh: `${typed} 即 ${instant}` };
}
