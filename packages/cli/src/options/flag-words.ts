import { flagName, type Flags } from './define-command.ts';
import { type Flag, directory } from './flag.ts';

/** A placeholder definition for a flag that takes a value. It is used where only the flag's name matters. */
export const ANY_VALUE = directory({ en: '', zh: '' });

/** Converts options back into command-line arguments. Omits options that have their default value, and never includes a password. */
export function flagWords(options: object, flags: Flags): string[] {
  return Object.entries(flags).flatMap(([key, flag]) => {
    const { defaultValue, readTime } = flag;
    const value = (options as Readonly<Record<string, unknown>>)[key];
    if (value === undefined || value === false || value === defaultValue) return [];
    const name = `--${flagName(key)}`;
    if (value === true) return [name];
    // Only time flags have `readTime`. Their value is in milliseconds since the epoch.
    if (readTime !== undefined) return [name, new Date(value as number).toISOString()];
    // With a password file, a colon is part of the user name, and does not introduce a password.
    const keepsColon =
      key === 'etcdUsername' && 'etcdPasswordFile' in options && options.etcdPasswordFile !== undefined;
    return (Array.isArray(value) ? value : [value]).flatMap((item) => [
      name,
      keepsColon ? String(item) : withoutLogin(key, flag, String(item)),
    ]);
  });
}

/** Removes the password from `user:password`, and the credentials from a URL. A NATS address can have credentials even without a scheme. */
export function withoutLogin(key: string, { secret }: Flag, text: string): string {
  if (secret !== undefined) return text.split(':')[0]!;
  // For example, `user:secret@a,nats://token@b` becomes `a,nats://b`.
  if (key === 'nats') return text.replaceAll(/(^|,)(\w+:\/\/)?[^,]*@/g, '$1$2');
  return text.replaceAll(/(?<=https?:\/\/)[^/,]*@/gi, '');
}
