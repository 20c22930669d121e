import { type Language, languageOf, type LocalizedText } from './language.ts';
import { localize } from './localize.ts';

/** The language of the terminal. */
export function terminalLanguage(): Language {
  return languageOf(process.env);
}

/** Returns a text in the language of the terminal. */
export function ownText(text: string | LocalizedText): string {
  return localize(text, terminalLanguage());
}
