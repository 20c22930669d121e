import { expect, test } from 'vitest';
import { z } from 'zod';
import { brokenRule, issueTexts, rule } from './schema-issues.ts';

const schema = z.object({
  name: z.string().regex(/^a/, rule({ en: 'begins with a', zh: '以 a 开头' })),
  even: z.number().refine((value) => value % 2 === 0, rule({ en: 'is even', zh: '是偶数' })),
  own: z.string().check(({ issues, value }) => {
    issues.push({ ...brokenRule({ en: 'is never right', zh: '总是不对' }), input: value });
  }),
  count: z.number().min(1),
  list: z.array(z.string()),
  mode: z.enum(['on', 'off']),
  store: z.discriminatedUnion('kind', [z.object({ kind: z.literal('a') }), z.object({ kind: z.literal('b') })]),
});
const error = schema.safeParse({ name: 'b', even: 1, own: '', count: 0, list: 'x', mode: 'x', store: {} }).error!;

test('our rules and those of zod are told in both languages', () => {
  expect(issueTexts(error.issues, (path) => path.join('.'))).toEqual([
    { en: 'name: begins with a', zh: 'name：以 a 开头' },
    { en: 'even: is even', zh: 'even：是偶数' },
    { en: 'own: is never right', zh: 'own：总是不对' },
    { en: 'count: Too small: expected number to be >=1', zh: 'count：不能小于 1' },
    { en: 'list: Invalid input: expected array, received string', zh: 'list：应为列表' },
    { en: 'mode: Invalid option: expected one of "on"|"off"', zh: 'mode：无效选项：期望以下之一 "on"|"off"' },
    { en: "store.kind: Invalid discriminator value. Expected 'a' | 'b'", zh: 'store.kind：只能是 a、b 之一' },
  ]);
});

test('the message of the error, which logs may quote, stays English', () => {
  expect(error.message).not.toMatch(/\p{Script=Han}/u);
});
