import { startPrivateServer } from '@etcd-ops/bus';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { planMove } from './plan-move.ts';
import { SettingsDraft } from './settings-draft.ts';

const HOST = { standby: 'true', bucket: 's3://old', clusterName: 'prod', storeEndpoint: 'http://old.invalid' };
const MOVED = { bucket: 's3://new' };

interface Scene {
  earlier?: object;
  given?: object;
  chosen?: object;
  hasService?: boolean;
}

/** Plans only, so that no store is reached. */
async function plan(
  change: Record<string, string>,
  { earlier = HOST, given = { plan: true }, chosen, hasService = false }: Scene = {},
) {
  const settings = new Map(Object.entries(earlier).map(([key, text]) => [key, [String(text)]]));
  const draft = new SettingsDraft('/dev/null/config.yaml', settings, '/dev/null');
  for (const [key, text] of Object.entries(change)) draft.set(key, text);
  const warnings: { en: string }[] = [];
  const isMove = await planMove({ given, draft, warnings } as never, { name: 'prod', ...chosen }, hasService);
  return { isMove, advice: warnings[0]?.en, stateDir: draft.get('stateDir') };
}

test.for<[string, boolean, ...Parameters<typeof plan>]>([
  ['the same store', false, {}],
  ['another bucket', true, MOVED],
  ['an empty bucket on another server', true, { storeEndpoint: 'http://new.invalid' }],
  ['another address of the same backups', false, { storeEndpoint: 'http://new.invalid' }, { chosen: { stored: {} } }],
  ['another cluster', false, MOVED, { chosen: { name: 'other' } }],
  ['a former workstation', false, MOVED, { earlier: { bucket: 's3://old', clusterName: 'prod' } }],
])('%s is a move: %s', async ([, isMove, ...scene]) => {
  expect(await plan(...scene)).toMatchObject({ isMove });
});

test('a service takes its state along to an empty bucket, and the advice copies from the old one', async () => {
  const { stateDir, advice } = await plan(MOVED, { hasService: true });
  expect(advice).toMatch(/copy --bucket s3:\/\/old\S* --to-bucket s3:\/\/new/);
  expect(stateDir).toBeDefined();
  expect(await plan({ bucket: 's3://third' }, { hasService: true })).toMatchObject({ stateDir });
  expect(await plan(MOVED, { hasService: true, chosen: { stored: {} } })).toMatchObject({ stateDir: undefined });
  expect(await plan(MOVED)).toMatchObject({ stateDir: undefined });
});

test('a move is refused beside a daemon that would go on with the old store', skipFor(missingServers()), async () => {
  await using dir = tempDir();
  const move = (given: object, hasService = false) => plan({ ...MOVED, stateDir: dir.path }, { given, hasService });
  await move({});
  await using owned = new AsyncDisposableStack();
  owned.adopt(await startPrivateServer({ stateDir: dir.path }), (server) => server.stop());
  await expect(move({ startService: true })).rejects.toThrow('still backs up to s3://old');
  await expect(move({ startService: false }, true)).rejects.toThrow('still backs up to s3://old');
  await move({ startService: true }, true);
  await move({ plan: true });
});
