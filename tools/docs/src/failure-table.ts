import { ERROR_CODES, type ErrorCode } from '@etcd-ops/core';
import { generalTexts } from '@etcd-ops/texts/failures';
import { EXIT_CODES } from '@etcd-ops/cli';
import { COLON, type Language, type LocalizedText } from '@etcd-ops/texts';

const BEGIN = '<!-- made by tools/docs/src/write-docs.ts -->';
const END = '<!-- end of what is made -->';

/** The page of each language, below docs/. */
export const FAILURE_PAGES: Readonly<Record<Language, string>> = {
  en: 'operations/failures.md',
  zh: 'zh/operations/failures.md',
};

const HEADINGS: LocalizedText = { en: '| error | what happened | what to do |', zh: '| 错误 | 原因 | 处理 |' };

/** Returns the part of the page that has a section for each exit code, with its failures. */
export function failureTables(language: Language = 'en'): string {
  const codes = Object.keys(ERROR_CODES) as ErrorCode[];
  const sections = Object.entries(EXIT_CODES).map(([exitCode, meaning]) => {
    const rows = codes
      .filter((code) => String(ERROR_CODES[code].exit) === exitCode)
      .map((code) => rowOf(code, language));
    const title = `## ${exitCode}${COLON[language]}${meaning[language]}`;
    return [title, ...(rows.length === 0 ? [] : ['', HEADINGS[language], '|---|---|---|', ...rows])].join('\n');
  });
  return [BEGIN, ...sections, END].join('\n\n');
}

function rowOf(code: ErrorCode, language: Language): string {
  const { retriable } = ERROR_CODES[code];
  const { why, remedy } = generalTexts(code);
  const texts = [why[language], remedy[language]];
  return `| \`${code}\`${retriable ? ' ↻' : ''} | ${texts.map((text) => text.replaceAll('|', '\\|')).join(' | ')} |`;
}

/**
 * Replaces the generated failure tables in the page.
 * @throws Error if the page has no markers for the tables.
 */
export function withFailureTables(page: string, language: Language): string {
  const begin = page.indexOf(BEGIN);
  const end = page.indexOf(END);
  if (begin < 0 || end < begin) {
    throw new Error(`docs/${FAILURE_PAGES[language]} has no part between "${BEGIN}" and "${END}"`);
  }
  return page.slice(0, begin) + failureTables(language) + page.slice(end + END.length);
}
