import { expect, test } from 'vitest';
import type { ReadPart } from './read-parts.ts';
import { ReadSessions, type ReadSessionsOptions } from './read-sessions.ts';

test('failed requests of consoles do not push out a read that goes on', async () => {
  // Each page is large enough for only one of the keys.
  const ops = { maxPayloadBytes: 8 * 1024 + 200 };
  await using sessions = new ReadSessions({ ops, concurrencyMax: 1 } as unknown as ReadSessionsOptions);
  const keys = ['a', 'b'].map((letter) => letter.repeat(100));
  const first = await sessions.begin('get', async function* (): AsyncGenerator<ReadPart> {
    for (const key of keys) yield { list: 'kvs', entry: { key } };
  });
  expect(first).toMatchObject({ kvs: [{ key: keys[0] }] });
  const fail = async function* (): AsyncGenerator<ReadPart> {
    yield* [];
    throw new Error('etcd does not answer');
  };
  for (let count = 0; count < 100; count++) await expect(sessions.begin('view', fail)).rejects.toThrow('etcd');
  const [id = '', number] = (first as { next: string }).next.split('.').slice(-2);
  expect(await sessions.page(id, Number(number))).toMatchObject({ kvs: [{ key: keys[1] }] });
});
