import { formatOffset, formatWall, type Zone } from './parse/times/zones.ts';

/** A quoted text or a command may hold a key that looks like a time, so those are matched first, and stay as they are. */
const TIMES =
  /`[^`]*`|"[^"]*"|(?<![!-'*-~])\d{4}-\d\d-\d\d([T ])\d\d:\d\d:\d\d(?:\.\d{1,3})?(?:Z|[+-]\d\d:\d\d)(?![.:]?[\w/-])/g;

let shownZone: Zone | undefined;

/** Chooses the zone of the times that this process writes for people. Without one, they are in UTC. */
export function showTimesIn(zone: Zone | undefined): void {
  shownZone = zone;
}

/**
 * Moves the times of a sentence into the zone of its reader, in a form that flags take. Sentences are written in UTC, because they cross
 * processes and are stored before their reader is known.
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
