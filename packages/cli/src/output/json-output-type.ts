import type { z } from 'zod';

/**
 * The schemas of what commands print for programs: by the name of the command, and then by the title in the manual. The folder of a command
 * exports them as `JSON_OUTPUT` from its `json-output.ts`. Only the manual and the tests load them.
 */
export type JsonOutput = Readonly<Record<string, Readonly<Record<string, z.ZodType>>>>;
