import type { Language, LocalizedText } from './language.ts';

/** Returns a text in the requested language, or unchanged if it has no translations. */
export function localize(text: string | LocalizedText, language: Language): string {
  return typeof text === 'string' ? text : text[language];
}

/** Builds a text in both languages, by calling `write` once for each language. */
export function inEachLanguage(write: (language: Language) => string): LocalizedText {
  return { en: write('en'), zh: write('zh') };
}

export const COLON: LocalizedText = { en: ': ', zh: '：' };
export const COMMA: LocalizedText = { en: ', ', zh: '，' };
