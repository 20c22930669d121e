import type { JsonValue } from '@etcd-ops/kubernetes/objects';

/** A function from the proposal "JSON.parse source text access", which Node implements but TypeScript's library does not declare yet. */
const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };

/** Matches numbers that `JSON.stringify` may spell differently: those with a fraction or an exponent, and negative zero. */
const MAY_BE_REWRITTEN = /[:,[]\s*(?:-?\d+[.eE]|-0)/;

/**
 * Returns parsed JSON whose numbers keep their spelling in `text`. `JSON.parse` turns `1.0` into `1`, but many programs treat the two
 * differently.
 */
export function withWrittenNumbers(parsed: JsonValue, text: string): JsonValue {
  if (!MAY_BE_REWRITTEN.test(text)) return parsed;
  const keep = (_name: string, value: unknown, context?: { source?: string }): unknown =>
    typeof value === 'number' && context?.source !== undefined && context.source !== String(value)
      ? rawJSON(context.source)
      : value;
  return JSON.parse(text, keep) as JsonValue;
}
