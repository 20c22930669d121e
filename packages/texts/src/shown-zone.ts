import { formatOffset, formatWall, type Zone } from './parse/times/zones.ts';

/**
 * Matches the times in a text. Quoted texts and commands are matched first and left unchanged, because a key in them may look like a time.
 */
const TIMES =
  /`[^`]*`|"[^"]*"|(?<![!-'*-~])\d{4}-\d\d-\d\d([T ])\d\d:\d\d:\d\d(?:\.\d{1,3})?(?:Z|[+-]\d\d:\d\d)(?![.:]?[\w/-])/g;

let shownZone: Zone | undefined;

/** Sets the time zone in which this process shows times to users. Without a zone, times are shown in UTC. */
export function showTimesIn(zone: Zone | undefined): void {
  shownZone = zone;
}

/**
 * Converts the times in a message to the user's time zone, in a format that flags accept. Messages are written in UTC, because they are
 * stored and sent between processes before the user's zone is known.
 */
export function withShownTimes(text: string, zone = shownZone): string {
  if (zone === undefined) return text;
  return text.replaceAll(TIMES, (found, separator: string | undefined) => {
    const timeMs = Date.parse(found.replace(' ', 'T'));
    if (separator === undefined || Number.isNaN(timeMs)) return found;
    const offsetMs = zone.offsetMs(timeMs);
    if (offsetMs === 0 && found.endsWith('Z')) return found;
    return formatWall(timeMs + offsetMs).replace(' ', separator) + (offsetMs === 0 ? 'Z' : formatOffset(offsetMs));
  });
}

/** The last result of `formatExactTime`. A history has many changes with the same time in a row. */
let lastExact: { timeMs: number; zone: Zone | undefined; text: string } | undefined;

/** Formats the time of a revision with its milliseconds, so that `--time` does not select an earlier revision. */
export function formatExactTime(timeMs: number): string {
  if (lastExact?.timeMs !== timeMs || lastExact.zone !== shownZone) {
    lastExact = { timeMs, zone: shownZone, text: withShownTimes(new Date(timeMs).toISOString().replace('T', ' ')) };
  }
  return lastExact.text;
}
