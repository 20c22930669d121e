import type { LocalizedText } from '@etcd-ops/core';

export type { LocalizedText };

export type Language = keyof LocalizedText;

/** Chooses the language from the locale environment variables, in POSIX order. It is Chinese for zh_*, and otherwise English. */
export function languageOf(environment: Readonly<Record<string, string | undefined>>): Language {
  const locale = [environment['LC_ALL'], environment['LC_MESSAGES'], environment['LANG']].find(
    (value) => value !== undefined && value !== '',
  );
  return locale !== undefined && /^zh/i.test(locale) ? 'zh' : 'en';
}
