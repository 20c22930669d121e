import type { LocalizedText } from '@etcd-ops/texts';
import { describeTime, LOCAL_ZONE, type TypedTime, type Zone } from '@etcd-ops/texts/parse';

/** Returns whether the output is JSON. A program may then parse standard error, so no additional notes may be printed there. */
export function isForPrograms({ output, progress }: { output?: unknown; progress?: unknown }): boolean {
  return output === 'json' || progress === 'json';
}

/** Returns a note that shows the exact time that a value such as `10m` means. With JSON output, an absolute time gets no note. */
export function understoodTime(
  typed: string,
  time: TypedTime,
  options: Parameters<typeof isForPrograms>[0],
): LocalizedText | undefined {
  if (time.isAbsolute && isForPrograms(options)) return undefined;
  const instant = describeTime(time);
  return { en: `${typed} is ${instant}`, zh: `${typed} 即 ${instant}` };
}

/**
 * Returns the time zone in which to show times. It is the zone of the first time value that the user typed, or else the zone in `TZ`. The
 * system's time zone is ignored, so that all hosts show identical times.
 */
export function zoneOfReader(
  options: Iterable<{ time?: TypedTime | undefined }>,
  environment: Readonly<Record<string, string | undefined>>,
): Zone | undefined {
  const typed = [...options].find(({ time }) => time !== undefined)?.time;
  return typed?.zone ?? (environment['TZ'] ? LOCAL_ZONE : undefined);
}
