import { sendWarnings, Warning, type SentWarnings } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { sentWarningsIn, warningTexts } from './warnings-zh.ts';

const dropped = new Warning('leasesDropped', { count: 3 });

test('a warning is English in JSON, and translated from its facts', () => {
  expect(JSON.stringify([dropped])).toBe(
    '["3 leases were dropped from the restored database, so the keys that were attached to them will not expire."]',
  );
  expect(warningTexts(dropped).en).toBe(dropped.text);
  expect(warningTexts(dropped).zh).toBe('已丢弃 3 个租约：原先绑定它们的 key 不会过期。');
});

test('the receiver of a message translates its warnings', () => {
  const gap = new Warning('moreCaptured', {
    description: 'x',
    capturedTo: 30,
    gapFirst: 21,
    gapLast: 25,
    unusable: '',
  });
  const received = JSON.parse(JSON.stringify(sendWarnings([dropped, gap]))) as SentWarnings;
  expect(sentWarningsIn('zh', received)).toEqual([
    warningTexts(dropped).zh,
    '备份中还有更新的内容：缺少 revision 21 至 25，其后的增量备份已到 30。',
  ]);
  expect(sentWarningsIn('en', received)).toEqual([dropped.text, gap.text]);
});

test('warnings of older and newer services stay English', () => {
  expect(sentWarningsIn('zh', { warnings: ['Old.'] })).toEqual(['Old.']);
  const warningFacts = [{ id: 'constructor', facts: {} }];
  expect(sentWarningsIn('zh', { warnings: ['New.'], warningFacts })).toEqual(['New.']);
});
