import type { LocalizedText } from '@etcd-ops/texts';
import { describeTime, LOCAL_ZONE, type TypedTime, type Zone } from '@etcd-ops/texts/parse';

/** Returns whether the output is JSON. Programs may then parse standard error, so it must not gain new notes. */
export function isForPrograms({ output, progress }: { output?: unknown; progress?: unknown }): boolean {
  return output === 'json' || progress === 'json';
}

/** Returns a note that shows which instant a typed time such as `10m` means. An absolute time gets none if the output is JSON. */
export function understoodTime(
  typed: string,
  time: TypedTime,
  options: Parameters<typeof isForPrograms>[0],
): LocalizedText | undefined {
  if (time.isAbsolute && isForPrograms(options)) return undefined;
  const instant = describeTime(time);
  return { en: `${typed} is ${instant}`, zh: `${typed} 即 ${instant}` };
}

/** Returns the zone of the first typed time, or else that of `TZ`. The zone of the host alone does not count, so that all hosts agree. */
export function zoneOfReader(
  options: Iterable<{ time?: TypedTime | undefined }>,
  environment: Readonly<Record<string, string | undefined>>,
): Zone | undefined {
  const typed = [...options].find(({ time }) => time !== undefined)?.time;
  return typed?.zone ?? (environment['TZ'] ? LOCAL_ZONE : undefined);
}
