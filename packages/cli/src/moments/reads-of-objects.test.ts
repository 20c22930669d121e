import { writeFileSync } from 'node:fs';
import { World } from '@etcd-ops/actions/undelete/testing';
import { encryptValue } from '@etcd-ops/kubernetes/encryption';
import { expect, test } from 'vitest';
import { readsIn } from '../undelete/testing/command-in-world.ts';

const [EDITED, GONE] = ['configmaps/shop/edited', 'configmaps/shop/gone'];
const WEB = { metadata: { labels: { app: 'web' } } };

test('get, history, diff and deleted read the objects and the span that are named, and no others', async () => {
  const world = new World('etcd', {
    [EDITED]: { data: { value: 'old' } },
    [GONE]: WEB,
    'secrets/shop/login': WEB,
    'configmaps/default/beside': WEB,
  });
  const { objects } = world;
  const first = await world.backUp();
  const beforeEdit = new Date(Date.now() - 30_000).toISOString();
  objects.patch(EDITED, { data: { value: 'new' } });
  objects.delete('configmaps/default/beside');
  const second = await world.backUp();
  const beforeLoss = new Date(Date.now() - 30_000).toISOString();
  objects.delete(GONE);
  await world.backUp();
  objects.delete('secrets/shop/login');
  await world.backUp();
  const run = readsIn(world);
  const expected = {
    'get cm -n shop --keys-only': 'edited',
    [`get cm -n shop --revision ${first} --keys-only --order DESCEND --limit 1`]: 'gone',
    [`get cm -n shop --revision ${second} --sort-by MODIFY --limit 1 --keys-only`]: 'gone',
    [`get cm -A -l app=web --time ${beforeEdit} -o yaml`]: 'beside gone',
    'get cm/gone -n shop --before-delete --keys-only': 'gone',
    'get cm -n shop -l app=web --before-delete -o json': 'gone',
    'get cm/gone cm/edited -n default --keys-only': '',
    'history cm -n shop': 'edited gone edited gone',
    [`history cm -n shop --revision ${second}`]: 'edited gone edited',
    [`history cm -A --since ${beforeEdit} --time ${beforeLoss} -o json`]: 'edited beside',
    [`diff ${first} cm -n shop`]: 'edited gone',
    [`diff ${first} ${second} -A -l app=web`]: 'beside',
    'deleted -n shop': 'gone login',
    'deleted -A -l app=other': '',
    'get cm/gone secret/login -n shop --before-delete': 'USAGE',
    'history cm -A --timeline 2': 'NO_BACKUP',
    'deleted -A --timeline 2': 'NO_BACKUP',
    'deleted secret -A': 'login',
    'deleted cm/beside -A': 'beside',
    'deleted -A --limit 1': 'login',
    [`deleted cm -A --since ${beforeLoss}`]: 'gone',
  };
  const found: Record<string, string> = {};
  for (const line of Object.keys(expected)) {
    const { failure, printed } = await run(line);
    const names = printed.match(/\b(?:edited|gone|login|beside)\b/g) ?? [];
    found[line] = failure ?? (/^(history|diff)/.test(line) ? names : [...new Set(names)].sort()).join(' ');
  }
  expect(found).toEqual(expected);
  expect((await run(`get cm -A --revision ${second} --count-only`)).printed).toBe('2\n');
  expect((await run(`history /registry/${EDITED} --since ${beforeEdit} --diff`)).printed).toMatch(
    /^ *-.*old\n *\+.*new$/m,
  );
});

test('a value is decrypted only with --encryption-config, and one that no key opens fails the command', async () => {
  const [world, secret] = [new World(), Buffer.alloc(32, 1)];
  const revision = await world.backUp();
  for (const [key, used] of [
    ['/registry/secrets/shop/open', secret],
    ['/registry/secrets/shop/shut', Buffer.alloc(32)],
  ] as const) {
    const value = encryptValue(
      { provider: 'aesgcm', name: 'a', secret: used },
      Buffer.from(key),
      Buffer.from('{"geheim":1}'),
    );
    world.etcd.write({ key, value });
  }
  await world.backUp();
  const file = `${world.backups.directory}.yaml`;
  const providers = [{ aesgcm: { keys: [{ name: 'a', secret: secret.toString('base64') }] } }];
  writeFileSync(
    file,
    JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ resources: ['secrets'], providers }] }),
  );
  const run = readsIn(world);
  for (const command of ['get', 'history --diff', `diff ${revision} --values`]) {
    const outcomeOf = async (words: string): Promise<unknown> => {
      const { failure, printed } = await run(`${command} /registry/secrets/shop/${words}`);
      return [failure, printed.includes('geheim')];
    };
    expect(
      [
        await outcomeOf('open'),
        await outcomeOf(`open --encryption-config ${file}`),
        await outcomeOf(`shut --encryption-config ${file}`),
      ],
      command,
    ).toEqual([
      [undefined, false],
      [undefined, true],
      [expect.stringContaining('can decrypt 1 value'), false],
    ]);
  }
});
