import { languageOf, type Language } from './language.ts';

/** The language of the terminal. */
export function terminalLanguage(): Language {
  return languageOf(process.env);
}
