import { afterEach, expect, test, vi } from 'vitest';
import { adviseComposeUndo, howToApply } from './undo-advice.ts';

const CLI = 'docker compose run --rm cli';
const PLAN = 'a'.repeat(64);

afterEach(() => void vi.unstubAllEnvs());

function advisedCommand(endpoint: string, request: object, prefix = CLI): string | undefined {
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', prefix);
  return /^Run `(.*?)` instead/.exec(adviseComposeUndo(endpoint, JSON.stringify(request))?.en ?? '')?.[1];
}

test.for<[string, object, string]>([
  ['undelete', { cluster: 'prod', prefix: '/a b/' }, "--prefix '/a b/' --cluster-name prod"],
  ['undelete', { cluster: 'prod', key: '/a', write: PLAN }, '/a --cluster-name prod'],
  [
    'rollback',
    { cluster: 'prod', namespace: ['shop'], revision: 7 },
    '--namespace shop --cluster-name prod --revision 7',
  ],
  ['undelete', { cluster: 'prod', namespace: ['shop'], only: 'web' }, '--help'],
])('under Compose, the refusal of %s %j begins with the same request as a command', ([endpoint, request, words]) => {
  expect(advisedCommand(endpoint, request)).toBe(`${CLI} ${endpoint} ${words}`);
});

test('no command is advised where it would not work', () => {
  expect(advisedCommand('undelete', { cluster: 'prod', prefix: '/' }, '')).toBeUndefined();
  expect(advisedCommand('undelete', { cluster: 'prod', prefix: '/', kubeTarget: 'a' })).toBeUndefined();
  expect(advisedCommand('live', { cluster: 'prod' })).toBeUndefined();
});

test('a long request gets the note without a command, and an applied plan gets neither', () => {
  expect(Object.keys(howToApply('undelete', { cluster: 'a', prefix: '/'.repeat(5_000) }, PLAN))).toEqual(['note']);
  expect(howToApply('undelete', { cluster: 'a', prefix: '/', write: PLAN }, PLAN)).toEqual({});
});
