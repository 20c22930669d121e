import type { z } from 'zod';
import zhCN from 'zod/v4/locales/zh-CN.js';
import type { LocalizedText } from './localized-text.ts';

/**
 * A zod issue with its text in both languages. Zod copies unknown properties of an issue. `text` is a function, so the JSON in the message
 * of a ZodError stays English.
 */
interface Translated {
  text: () => LocalizedText;
}

const TYPES_ZH: Readonly<Record<string, string>> = {
  string: '文本',
  number: '数字',
  int: '整数',
  boolean: ' true 或 false',
  array: '列表',
  object: '一组设置',
  record: '一组键值',
};

/** Gives a zod check an error message in both languages: `.regex(pattern, rule({ en, zh }))`. */
export function rule(text: LocalizedText): { error: (issue: object) => string } {
  return {
    error: (issue) => {
      Object.assign(issue, { text: () => text } satisfies Translated);
      return text.en;
    },
  };
}

/** Builds a custom zod issue with a message in both languages, for a check that adds its issues itself. */
export function brokenRule(text: LocalizedText): Translated & { code: 'custom'; message: string } {
  return { code: 'custom', message: text.en, text: () => text };
}

/** Returns what a schema found wrong, in both languages: the text of our own rule, or that of zod's locale. */
export function issueText(issue: z.core.$ZodIssue): LocalizedText {
  const en = issue.message;
  const own = (issue as Partial<Translated>).text?.();
  if (own !== undefined || issue.code === 'custom') return { en, zh: own?.zh ?? en };
  // zod's Chinese locale would name the type of the input, but a finalized issue no longer contains the input.
  if (issue.code === 'invalid_type') return { en, zh: `应为${TYPES_ZH[issue.expected] ?? ` ${issue.expected}`}` };
  // That locale also leaves the names of types in English, and omits the options of a union.
  if (issue.code === 'too_small' || issue.code === 'too_big') return limitText(issue);
  if (issue.code === 'invalid_union' && 'options' in issue && issue.options !== undefined) {
    return { en, zh: `只能是 ${issue.options.map(String).join('、')} 之一` };
  }
  const translated = zhCN().localeError(issue as z.core.$ZodRawIssue);
  return { en, zh: (typeof translated === 'string' ? translated : translated?.message) ?? en };
}

function limitText(issue: z.core.$ZodIssueTooSmall | z.core.$ZodIssueTooBig): LocalizedText {
  const subject = issue.origin === 'string' ? '长度' : issue.origin === 'array' ? '项数' : '';
  const isInclusive = issue.inclusive === true;
  const limit =
    issue.code === 'too_small'
      ? `${isInclusive ? '不能小于' : '必须大于'} ${issue.minimum}`
      : `${isInclusive ? '不能大于' : '必须小于'} ${issue.maximum}`;
  return { en: issue.message, zh: `${subject}${limit}` };
}

/** Returns `place: what is wrong` for each issue. */
export function issueTexts(
  issues: readonly z.core.$ZodIssue[],
  placeOf: (path: readonly PropertyKey[]) => string,
): LocalizedText[] {
  return issues.map((issue) => {
    const [place, { en, zh }] = [placeOf(issue.path), issueText(issue)];
    return place === '' ? { en, zh } : { en: `${place}: ${en}`, zh: `${place}：${zh}` };
  });
}
