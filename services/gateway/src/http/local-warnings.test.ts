import fastify from 'fastify';
import { expect, test } from 'vitest';
import { sendWarnings, Warning } from '@etcd-ops/core';
import { translateWarnings } from './local-warnings.ts';

test('translates the warnings of a moment into the language of the reader', async () => {
  await using app = fastify();
  translateWarnings(app);
  const moment = { id: '5@1', ...sendWarnings([new Warning('plannedByNames', {})]) };
  app.get('/moment', async () => moment);
  app.get('/opening', async () => ({ state: 'open', moment }));
  app.get('/clusters', async () => [{ name: 'prod' }]);
  const ask = async (url: string, language: string): Promise<unknown> =>
    (await app.inject({ url, headers: { 'accept-language': language } })).json();
  expect(await ask('/moment', 'zh')).toEqual({
    id: '5@1',
    warnings: ['仅依据对象名称：尚未读取任何对象。'],
    warningFacts: moment.warningFacts,
  });
  expect(await ask('/opening', 'zh-CN,en;q=0.5')).toEqual({
    state: 'open',
    moment: { id: '5@1', warnings: ['仅依据对象名称：尚未读取任何对象。'], warningFacts: moment.warningFacts },
  });
  expect(await ask('/moment', 'en')).toEqual(moment);
  expect(await ask('/clusters', 'zh')).toEqual([{ name: 'prod' }]);
});
