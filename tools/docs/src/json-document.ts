import type { z } from 'zod';

/** One JSON document that a command may print, field by field: `timelines[].fulls[].key`, `phaseMs.*`. */
export interface JsonDocument {
  readonly title: string;
  readonly fields: Readonly<Record<string, string>>;
  readonly schema?: z.ZodType;
}
