const UNITS_MS: Record<string, number> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** The syntax that `durationMs` accepts, except for a lone `0`. */
export const DURATION_PATTERN = /^(\d+(\.\d+)?(ms|s|m|h|d))+$/;

/**
 * Parses `10s`, `1m30s`, `500ms` or `0` into milliseconds. Returns undefined if the text is not a duration. The syntax is that of Go. The
 * flag parser imports this file directly, to avoid loading the rest of core.
 */
export function durationMs(text: string): number | undefined {
  if (text === '0') return 0;
  if (!DURATION_PATTERN.test(text)) return undefined;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h|d)/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNITS_MS[unit!]!, 0);
}
