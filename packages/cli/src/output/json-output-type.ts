import type { z } from 'zod';

/**
 * The schemas of the commands' JSON output, keyed by command name and then by the title in the manual. Each command's directory exports
 * them as `JSON_OUTPUT` from its `json-output.ts`. Only the manual's generator and the tests load them.
 */
export type JsonOutput = Readonly<Record<string, Readonly<Record<string, z.ZodType>>>>;
