import { selectKeys } from '@etcd-ops/actions/selection';
import { describe, expect, test } from 'vitest';
import { getCommand } from './get-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import { withDeletion } from './key-selection.ts';
import { settleWords, type WordOptions } from './selection-words.ts';
import { requestOf } from './keys-request.ts';

interface Chosen {
  from: string | undefined;
  to: string | undefined;
  options: Record<string, unknown>;
}

async function choose(line: readonly string[], environment = {}): Promise<Chosen> {
  const read = await readCommandLine(getCommand, line, environment);
  if (read.kind === 'help') throw new Error('help was asked for');
  const words = read.argument === undefined ? [] : [read.argument, ...read.more];
  const selection = requestOf(
    await settleWords(read.options as WordOptions & Record<string, unknown>, words, undefined),
    { end: true },
  );
  const [range] = (await selectKeys(selection, { sources: { moments: [] } })).ranges;
  const [from, to] = [range!.from, range!.to].map((key) => key && Buffer.from(key).toString('latin1'));
  return { from, to, options: withDeletion(read.options as Record<string, unknown>, selection) };
}

describe('selection of keys', () => {
  test.each([
    { line: ['/a'], from: '/a', to: '/a\0' },
    { line: ['/a', '/c'], from: '/a', to: '/c' },
    { line: ['/a', '--prefix'], from: '/a', to: '/b' },
    { line: ['--prefix', '/a'], from: '/a', to: '/b' },
    { line: ['--prefix=/a'], from: '/a', to: '/b' },
    { line: ['/a', '--prefix', '-w', 'json'], from: '/a', to: '/b' },
    { line: ['--prefix', 'true'], from: 'true', to: 'truf' },
    { line: ['/a', '--prefix=true'], from: '/a', to: '/b' },
    { line: ['--prefix=false', '/a'], from: '/a', to: '/a\0' },
    { line: ['--prefix', '/a b '], from: '/a b ', to: '/a b!' },
    { line: ['--prefix', '"a"'], from: '"a"', to: '"a#' },
    { line: ['--prefix'], from: '', to: undefined },
    { line: ['', '--prefix'], from: '', to: undefined },
    { line: ['--prefix', ''], from: '', to: undefined },
    { line: ['/a', '--from-key'], from: '/a', to: undefined },
    { line: [String.raw`\x61\xff`, '--prefix'], from: 'a\u00ff', to: 'b' },
  ])('$line', async ({ line, from, to }) => {
    expect(await choose(line)).toMatchObject({ from, to });
  });

  test.each([[[]], [['']], [['/a', '--prefix', '/b']], [['/a', '/c', '--prefix']], [['/a', '/b', '--from-key']]])(
    '%j is refused',
    async (line) => {
      await expect(choose(line)).rejects.toThrow(/key|is not allowed|cannot be combined/);
    },
  );

  test('the old variable name of the repository still works', async () => {
    const { from, options } = await choose(['/a'], { ETCD_OPS_PREFIX: 'prod', ETCD_OPS_OUTPUT: 'table' });
    expect({ from, ...options }).toMatchObject({ from: '/a', clusterName: 'prod', output: 'simple' });
  });

  test('--before-delete without a value refers to the selected keys', async () => {
    expect((await choose(['/a', '--before-delete'])).options).toMatchObject({ beforeDelete: '/a' });
    const ofPrefix = await choose(['--prefix', '/a/', '--before-delete']);
    expect(ofPrefix.options).toMatchObject({ beforeDeletePrefix: '/a/' });
    expect(ofPrefix.options).not.toHaveProperty('beforeDelete');
    expect((await choose(['/a', '--before-delete', '/b'])).options).toMatchObject({ beforeDelete: '/b' });
    await expect(choose(['/a', '/c', '--before-delete'])).rejects.toThrow('that was deleted');
  });
});

test('a prefix that a second one replaces is named', async () => {
  expect(await readCommandLine(getCommand, ['--prefix', '/a', '--prefix', '/b'], {})).toMatchObject({
    notes: ['--prefix /a has no effect: only the last value is used.'],
  });
});

test.each([['deploy, svc'], ['deploy，svc'], ['deploy、svc'], ['deploy,', 'svc'], ['--kind', 'deploy，svc']])(
  'the kinds may be typed as %s',
  async (...words) => {
    const read = await readCommandLine(getCommand, [...words, '-n', 'shop'], {});
    if (read.kind === 'help') throw new Error('help was asked for');
    const given = read.argument === undefined ? [] : [read.argument, ...read.more];
    const { options } = await settleWords(read.options as WordOptions & Record<string, unknown>, given, undefined);
    expect(options['kind']).toEqual(['deploy', 'svc']);
  },
);
