import { DURATION_PATTERN, readValue } from '@etcd-ops/core';
import { ValueError } from '@etcd-ops/texts';
import { parseCount, parseDuration, parseTime } from '@etcd-ops/texts/parse';
import { z } from 'zod';
import { isoTimeSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

const textSchema = z.string().max(200);

/**
 * Parses a request field with the same parser as the equivalent command-line flag, and reports errors as zod issues. Only string values are
 * parsed.
 */
function parseWith<Value>(parse: (text: string) => Value) {
  return <Given>(given: Given, { issues }: { issues: z.core.$ZodRawIssue[] }): Value | Exclude<Given, string> => {
    if (typeof given !== 'string') return given as Exclude<Given, string>;
    try {
      return parse(readValue(given, 'ascii'));
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      issues.push({ code: 'custom', message: `cannot be read. ${error.message}`, input: given });
      return z.NEVER;
    }
  };
}

/** A number, or a text such as `184,467` or `8GiB`. */
export function typedNumber(schema: z.ZodNumber, parse: (text: string) => number = parseCount) {
  return z.union([schema, textSchema]).transform(parseWith(parse)).pipe(schema);
}

/**
 * Accepts any time that a flag accepts, such as `10 minutes ago`, and converts it to ISO 8601. A time without a zone is read in the time
 * zone of this process.
 */
export const typedTimeSchema = textSchema.transform(
  parseWith(
    (text) =>
      isoTimeSchema.safeParse(text).data ?? new Date(parseTime(text, { nowMs: Date.now() }).timeMs).toISOString(),
  ),
);

/** Accepts any duration that a flag accepts, such as `2 weeks`, and converts it to Go's duration syntax. */
export const typedDurationSchema = textSchema.transform(
  parseWith((text) => (DURATION_PATTERN.test(text) ? text : `${parseDuration(text)}ms`)),
);

/** A revision, optionally followed by its timeline, as in `184467@2`. */
export const typedRevisionSchema = z
  .union([revisionSchema.min(1), textSchema])
  .transform(
    parseWith((text) => {
      const [, revision, timeline] = /^(.+)@t?(\d+)$/.exec(text) ?? [];
      return revision === undefined ? parseCount(text) : { revision: parseCount(revision), timeline: Number(timeline) };
    }),
  )
  .pipe(z.union([revisionSchema.min(1), z.object({ revision: revisionSchema.min(1), timeline: timelineSchema })]));
