import { flagName, type Flags } from './define-command.ts';

/** Returns the flags that gave these options, without those that are at their default. */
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
