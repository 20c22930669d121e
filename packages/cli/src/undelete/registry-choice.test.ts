import { afterEach, expect, test, vi } from 'vitest';
import { withChosenRegistry, type CheckRegistry } from './registry-choice.ts';
import { withTerminal } from './testing/terminal.ts';

afterEach(() => vi.restoreAllMocks());

/** Returns the message about a plan that a script with --yes receives. */
async function saidOf(typed: object, ...planned: Parameters<CheckRegistry>): Promise<string> {
  const said: string[] = [];
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => said.push(String(text)) > 0);
  await withChosenRegistry({ yes: true, plan: false, ...typed }, async ({ registryPrefix }, check) => {
    expect(registryPrefix).toEqual(['/registry']);
    await check(...planned);
  });
  return said.join('');
}

test('a script goes on below /registry with a warning, unless that cannot be what it means', async () => {
  const quiet = { otherRegistries: [{ prefix: '/b' }], deletions: [] };
  const lost = { otherRegistries: [{ prefix: '/b', deleted: ['shop'] }] };
  expect(await saidOf({}, quiet, true)).toContain('--registry-prefix /b');
  expect(await saidOf({}, lost, true)).toContain('/b');
  expect(await saidOf({ plan: true }, lost, false)).toContain('shop');
  expect(await saidOf({ registryPrefix: ['/registry'] }, lost, false)).toBe('');
  await expect(saidOf({}, lost, false)).rejects.toMatchObject({ code: 'USAGE' });
  await expect(saidOf({}, { ...lost, deletions: [] }, true)).rejects.toMatchObject({ code: 'USAGE' });
});

test.for([
  ['1', ['/registry']],
  ['2', ['/b']],
  ['', []],
] as const)('a user who answers %j goes on only below %j', async ([answer, prefixes]) => {
  using _terminal = withTerminal([answer]);
  const reached: string[] = [];
  const running = withChosenRegistry({ yes: false, plan: false }, async ({ registryPrefix }, check) => {
    await check({ otherRegistries: [{ prefix: '/b' }] }, true);
    reached.push(...registryPrefix);
  });
  if (answer === '') await expect(running).rejects.toMatchObject({ code: 'CANCELLED' });
  else await running;
  expect(reached).toEqual(prefixes);
});
