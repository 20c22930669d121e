import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { likelyMistake, ordinaryYaml } from './ordinary-yaml.ts';

const NBSP = '\u00A0';

test.each([
  [`name:${NBSP}prod`, { name: 'prod' }],
  ['name：prod', { name: 'prod' }],
  ['```yaml\nname: prod\n```', { name: 'prod' }],
  ['name：　prod', { name: 'prod' }],
  [`a:\n${NBSP}${NBSP}-${NBSP}b: 1`, { a: [{ b: 1 }] }],
  ['schedule: */20 * * * *', { schedule: '*/20 * * * *' }],
  ['schedule: */20 * * * * # thrice an hour', { schedule: '*/20 * * * *' }],
  ['a: { schedule: 0,30 * * * *, b: 1 }', { a: { schedule: '0,30 * * * *', b: 1 } }],
  ['defrag-schedule: @daily', { 'defrag-schedule': '@daily' }],
  ['schedule: CRON_TZ=Asia/Shanghai * 3 * * *', { schedule: 'CRON_TZ=Asia/Shanghai * 3 * * *' }],
])('%j', (source, value) => {
  expect(parse(ordinaryYaml(source))).toEqual(value);
});

test('valid YAML stays unchanged', () => {
  const source = [
    `bucket: "s:${NBSP}x"`,
    'http: 127.0.0.1:9100',
    "schedule: '*/20 * * * *'",
    'note: "schedule: 0 * * * *"',
    'url: http://a：1',
    '# 注意：名称',
    'labels: { owner: 张伟，李 }',
  ].join('\n');
  expect(ordinaryYaml(source)).toBe(source);
});

test('names the most likely wrong character', () => {
  expect(likelyMistake('a: { b: 1，c: 2 }')?.en).toBe('the full-width character ， is used where YAML needs ,');
  expect(likelyMistake('  name:prod')?.en).toBe('a space is missing after the colon of name');
  expect(likelyMistake('name: "，"')).toBeUndefined();
  expect(likelyMistake('http://a')).toBeUndefined();
});
