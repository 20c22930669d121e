import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { warningIn } from './warnings-zh.ts';

const CORE = '../../core/src';
/** Files that build warnings about a restore point, and how many sentences each has. A warning ends like a sentence, a message does not. */
const SOURCES = {
  [`${CORE}/repository/plan-restore.ts`]: 7,
  [`${CORE}/repository/time-points.ts`]: 3,
  [`${CORE}/repository/time-behind-end.ts`]: 1,
  [`${CORE}/operations/moments/open-moment.ts`]: 1,
  [`${CORE}/operations/restore/build-database.ts`]: 3,
  [`${CORE}/operations/restore/same-revision-hint.ts`]: 1,
  [`${CORE}/operations/retention/pin.ts`]: 1,
  '../../cli/src/restore/former-name.ts': 1,
};
const SENTENCE = /\.$|was not used: 7$/;

/** Returns the template strings of a source file, with 7 for each fact. */
async function sentencesOf(file: string): Promise<string[]> {
  const source = await readFile(new URL(file, import.meta.url), 'utf8');
  const code = source.replaceAll(/\/\*[\s\S]*?\*\/|^ *\/\/.*$/gm, '');
  return [...code.matchAll(/`((?:[^`\\]|\\.)*)`/g)].map(([, text = '']) =>
    text.replaceAll(/\$\{[^}]*\}/g, '7').replaceAll('\\`', '`'),
  );
}

function expectChinese(warning: string): void {
  const zh = warningIn('zh', warning);
  expect(zh, warning).toMatch(/\p{Script=Han}/u);
  // Commands stay as they are.
  expect(zh.replaceAll(/`[^`]*`/g, '')).not.toMatch(/[a-z]+ [a-z]+ [a-z]+/i);
  expect(warningIn('en', warning)).toBe(warning);
}

test.for(Object.entries(SOURCES))('each warning of %s has a translation', async ([file, count]) => {
  const warnings = (await sentencesOf(file)).filter((text) => SENTENCE.test(text));
  expect(warnings).toHaveLength(count);
  for (const warning of warnings) expectChinese(warning);
});

test('what was captured later, and why an object is in doubt, have translations', async () => {
  const later = (await sentencesOf(`${CORE}/repository/captured-later.ts`)).filter((text) => /^[a-z].*77?$/.test(text));
  expect(later).toHaveLength(3);
  for (const text of later) expectChinese(`More was captured than this: ${text}.`);
  const doubts = (await sentencesOf(`${CORE}/repository/proof-doubts.ts`)).filter((text) => text.startsWith('it '));
  expect(doubts).toHaveLength(2);
  for (const text of doubts) {
    expectChinese(`IN DOUBT: this plan needs a.delta and 2 more, and ${text}. \`verify --prove\` tells more.`);
  }
});

test('keeps the facts of a warning, and a wording that it does not know', () => {
  const missing = 'revisions 21 to 25 are missing, though deltas behind them reach 30: d/31.delta (it is empty)';
  expect(warningIn('zh', `More was captured than this: ${missing}.`)).toBe(
    '备份中还有更新的内容：缺少 revision 21 至 25，其后的增量备份已到 30: d/31.delta (it is empty)。',
  );
  expect(
    warningIn('zh', 'fulls/5.db and 3 more was not used: it differs from the full fulls/9.db: at revision 7, x.'),
  ).toBe('未使用 fulls/5.db 等 4 个对象：它与全量备份 fulls/9.db 不一致：at revision 7, x。');
  expect(warningIn('zh', 'The TTLs of 3 leases are unknown.')).toBe('The TTLs of 3 leases are unknown.');
});
