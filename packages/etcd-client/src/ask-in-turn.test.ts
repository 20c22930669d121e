import { expect, test } from 'vitest';
import { askInTurn } from './ask-in-turn.ts';

const SILENT = 'silent';
const BROKEN = 'broken';

/** Returns which candidates were asked, which failed, and which were cancelled. */
async function askAll(all: readonly string[], patienceMs: number) {
  const heard = { asked: [] as string[], failed: [] as string[], dropped: [] as string[] };
  const ask = (one: string, signal: AbortSignal): Promise<string> => {
    heard.asked.push(one);
    signal.addEventListener('abort', () => heard.dropped.push(one));
    if (one === SILENT) {
      return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    }
    return one === BROKEN ? Promise.reject(new Error(one)) : Promise.resolve(`${one}'s answer`);
  };
  const onFailure = (error: unknown): void => void heard.failed.push((error as Error).message);
  return { ...heard, found: await askInTurn(all, ask, { patienceMs, onFailure }) };
}

test('only the first one is asked when it answers', async () => {
  expect(await askAll(['a', 'b'], 3_600_000)).toMatchObject({ found: { answer: "a's answer" }, asked: ['a'] });
});

test('the next one is asked at once after a failure, and after a while of silence; a silent one is cancelled when another has answered', async () => {
  expect(await askAll([BROKEN, 'b'], 3_600_000)).toMatchObject({ found: { answer: "b's answer" }, failed: [BROKEN] });
  expect(await askAll([SILENT, 'b', 'c'], 1)).toMatchObject({
    found: { answer: "b's answer" },
    asked: [SILENT, 'b'],
    dropped: [SILENT, 'b'],
    failed: [],
  });
});

test.for(['before', 'during'])('a signal that is aborted %s the request cancels it with its reason', async (when) => {
  const stop = new AbortController();
  if (when === 'before') stop.abort('enough');
  const ask = async (_: string, signal: AbortSignal): Promise<unknown> => {
    stop.abort('enough');
    return signal.reason;
  };
  const found = await askInTurn(['a'], ask, { patienceMs: 1, signal: stop.signal, onFailure: () => {} });
  expect(found).toEqual({ answer: 'enough' });
});

test('returns undefined when all fail', async () => {
  expect(await askAll([BROKEN, BROKEN], 1)).toMatchObject({ found: undefined, failed: [BROKEN, BROKEN] });
  expect(await askAll([], 1)).toMatchObject({ found: undefined });
});

test('a conclusive failure ends it', async () => {
  const onFailure = (error: unknown): never => {
    throw error;
  };
  const asked = askInTurn(['a', 'b'], (one) => Promise.reject(new Error(one)), { patienceMs: 1, onFailure });
  await expect(asked).rejects.toThrow('a');
});
