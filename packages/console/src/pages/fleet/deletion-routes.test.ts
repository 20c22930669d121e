import { expect, test } from 'vitest';
import { deletionRoutes } from './deletion-routes.ts';

const FACTS = { at: '2026-12-20T02:58:41Z', keys: 214, timeline: 2, revision: 900, others: 0 };

test.each([
  [{ id: 'd1', what: 'namespace', name: 'shop' }, { select: '{"namespace":"shop"}' }, '{"namespace":"shop"}'],
  [{ id: 'd1', what: 'definition', name: 'widgets.example.com' }, { find: '/widgets' }, '{"deletion":"d1"}'],
  [{ id: 'd1', what: 'keys', name: '/config/' }, { select: '{"prefix":"/config/"}' }, '{"deletion":"d1"}'],
  [
    { id: 'd1', accident: 'd1-all', what: 'namespace', name: 'shop' },
    { select: '{"namespace":"shop"}' },
    '{"deletion":"d1-all"}',
  ],
  [{ what: 'keys', name: '/config/' }, { select: '{"prefix":"/config/"}' }, '{"prefix":"/config/"}'],
] as const)('the alarm %j leads to the state before it', (deletion, shown, select) => {
  expect(deletionRoutes('prod', { ...FACTS, ...deletion })).toEqual({
    keys: { page: 'keys', cluster: 'prod', at: '900@2', ...shown },
    undelete: { page: 'undelete', cluster: 'prod', at: '900@2', select },
  });
});
