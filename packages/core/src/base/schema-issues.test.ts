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
});
const error = schema.safeParse({ name: 'b', even: 1, own: '', count: 0, list: 'x' }).error!;

test('our rules and those of zod are told in both languages', () => {
  expect(issueTexts(error.issues, (path) => path.join('.'))).toEqual([
    { en: 'name: begins with a', zh: 'name：以 a 开头' },
    { en: 'even: is even', zh: 'even：是偶数' },
    { en: 'own: is never right', zh: 'own：总是不对' },
    { en: 'count: Too small: expected number to be >=1', zh: 'count：数值过小：期望 number >=1' },
    { en: 'list: Invalid input: expected array, received string', zh: 'list：应为列表' },
  ]);
});

test('the message of the error, which logs may quote, stays English', () => {
  expect(error.message).not.toMatch(/\p{Script=Han}/u);
});
