import { flagName, type Flags } from './define-command.ts';
import { type Flag, directory } from './flag.ts';

/** Stands for any flag that takes a value, where only its name matters. */
export const ANY_VALUE = directory({ en: '', zh: '' });

/** Converts options back into command-line arguments, and omits those that have their default value. They hold no password. */
export function flagWords(options: object, flags: Flags): string[] {
  return Object.entries(flags).flatMap(([key, flag]) => {
    const { defaultValue, readTime } = flag;
    const value = (options as Readonly<Record<string, unknown>>)[key];
    if (value === undefined || value === false || value === defaultValue) return [];
    const name = `--${flagName(key)}`;
    if (value === true) return [name];
    if (readTime !== undefined) return [name, new Date(value as number).toISOString()];
    // Beside a file with the password, a colon belongs to the user's name.
    const isWhole = key === 'etcdUsername' && 'etcdPasswordFile' in options && options.etcdPasswordFile !== undefined;
    return (Array.isArray(value) ? value : [value]).flatMap((one) => [
      name,
      isWhole ? String(one) : withoutLogin(key, flag, String(one)),
    ]);
  });
}

/** Removes the password behind a user's name, and the login in a URL. An address of NATS needs no scheme to have one. */
export function withoutLogin(key: string, { secret }: Flag, text: string): string {
  if (secret !== undefined) return text.split(':')[0]!;
  if (key === 'nats') return text.replaceAll(/(^|,)(\w+:\/\/)?[^,]*@/g, '$1$2');
  return text.replaceAll(/(?<=https?:\/\/)[^/,]*@/gi, '');
}
