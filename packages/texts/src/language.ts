import type { LocalizedText } from '@etcd-ops/core';

export type { LocalizedText };

export type Language = keyof LocalizedText;

/** Chooses the language by the POSIX order of the locale variables: Chinese for zh_*, English for everything else. */
export function languageOf(environment: Readonly<Record<string, string | undefined>>): Language {
  const locale = [environment['LC_ALL'], environment['LC_MESSAGES'], environment['LANG']].find(
    (value) => value !== undefined && value !== '',
  );
  return locale !== undefined && /^zh/i.test(locale) ? 'zh' : 'en';
}
