import { withShownTimes } from '@etcd-ops/texts';
import { formatOffset, parseTime, TimeError, type TypedTime, type Zone } from '@etcd-ops/texts/parse';
import { isFields, type Fields } from './loose-fields.ts';
import { rewriteFields, SENTENCES } from './reply-texts.ts';

/** The fields of requests that may hold a time. */
export const TIME_FIELDS = ['time', 'since', 'until', 'from', 'to'];

/** Parses the time in a request field, if it has one. Outside `time`, a plain number may be a revision, so it is not read as a time. */
export function typedTimeOf(name: string, value: unknown): TypedTime | undefined {
  if (!TIME_FIELDS.includes(name) || typeof value !== 'string') return undefined;
  if (name !== 'time' && /^\d+$/.test(value)) return undefined;
  try {
    return parseTime(value, { nowMs: Date.now(), direction: name === 'until' ? 'future' : 'past' });
  } catch (error) {
    if (error instanceof TimeError) return undefined;
    throw error;
  }
}

/** Returns the zone in which the time of a request was typed, as a name or an offset. */
export function typedZoneOf(body: unknown): string | undefined {
  const [time] = isFields(body) ? TIME_FIELDS.flatMap((name) => typedTimeOf(name, body[name]) ?? []) : [];
  if (time === undefined) return undefined;
  const name = time.zone.name();
  // `Etc/Unknown` is ICU's name for a `TZ` value that it cannot read. `Intl` refuses that name, so use the offset instead.
  return name === undefined || name === 'Etc/Unknown' ? formatOffset(time.zone.offsetMs(time.timeMs)) : name;
}

/** Converts the times in a reply's text fields to the given time zone. */
export function withTimesIn(zone: Zone, reply: Fields): Fields {
  return rewriteFields(reply, SENTENCES, (text) => withShownTimes(text, zone));
}
