/** A user-facing text in both supported languages, English and Chinese. */
export interface LocalizedText {
  readonly en: string;
  readonly zh: string;
}

/** Joins the clauses of one sentence with the semicolon of each language. */
export function joinTexts(texts: readonly LocalizedText[]): LocalizedText {
  return { en: texts.map(({ en }) => en).join('; '), zh: texts.map(({ zh }) => zh).join('；') };
}
