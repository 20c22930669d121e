import { flagName, type Flags } from './define-command.ts';

/** Converts options back into command-line arguments, and omits those that have their default value. */
export function flagWords(options: object, flags: Flags): string[] {
  return Object.entries(flags).flatMap(([key, { defaultValue, readTime }]) => {
    const value = (options as Readonly<Record<string, unknown>>)[key];
    if (value === undefined || value === false || value === defaultValue) return [];
    const name = `--${flagName(key)}`;
    if (value === true) return [name];
    if (readTime !== undefined) return [name, new Date(value as number).toISOString()];
    return (Array.isArray(value) ? value : [value]).flatMap((one) => [name, String(one)]);
  });
}
