import type { z } from 'zod';
import zhCN from 'zod/v4/locales/zh-CN.js';
import type { LocalizedText } from './localized-text.ts';

/**
 * A zod validation issue with its text in English and Chinese. Zod preserves extra properties of an issue, such as `text`. Zod also
 * serializes its issues as JSON into the message of a ZodError. `text` is a function so that it is omitted from that JSON, and the message
 * stays in English.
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

/** Returns an issue's text in English and Chinese: the text given to `rule` if there is one, and otherwise zod's built-in text. */
export function issueText(issue: z.core.$ZodIssue): LocalizedText {
  const en = issue.message;
  const ruleText = (issue as Partial<Translated>).text?.();
  // Zod cannot translate a custom issue, so its English text is the fallback.
  if (ruleText !== undefined || issue.code === 'custom') return { en, zh: ruleText?.zh ?? en };
  // Translate `invalid_type` here. Zod's Chinese text names the type of the input, but a finalized issue no longer contains the input.
  if (issue.code === 'invalid_type') return { en, zh: `应为${TYPES_ZH[issue.expected] ?? ` ${issue.expected}`}` };
  // Zod's Chinese texts for the following issues leave type names in English, and do not list the values that a union allows.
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

/** Returns `<field path>: <what is wrong>` for each validation issue. */
export function issueTexts(
  issues: readonly z.core.$ZodIssue[],
  formatPath: (path: readonly PropertyKey[]) => string,
): LocalizedText[] {
  return issues.map((issue) => {
    const [field, { en, zh }] = [formatPath(issue.path), issueText(issue)];
    return field === '' ? { en, zh } : { en: `${field}: ${en}`, zh: `${field}：${zh}` };
  });
}
