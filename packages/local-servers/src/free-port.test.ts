import { expect, test } from 'vitest';
import { FIRST_PORT, LAST_PORT } from './free-port.ts';

/** Whether `fetch` would connect to a port. The dispatcher stands in for the network, so nothing is dialled. */
async function isDialled(port: number): Promise<boolean> {
  let isAsked = false;
  const dispatcher = {
    dispatch(): never {
      isAsked = true;
      throw new Error('not dialled');
    },
  };
  await fetch(`http://127.0.0.1:${port}`, { dispatcher } as unknown as RequestInit).catch(() => undefined);
  return isAsked;
}

test('fetch accepts every port that a server can get', async () => {
  const blocked: number[] = [];
  for (let port = FIRST_PORT; port <= LAST_PORT; port++) if (!(await isDialled(port))) blocked.push(port);
  expect(blocked).toEqual([]);
}, 60_000);
