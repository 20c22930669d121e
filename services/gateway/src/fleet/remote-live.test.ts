import { gzipSync } from 'node:zlib';
import type { Bus, LiveRequest } from '@etcd-ops/bus';
import { noResponders } from '@etcd-ops/test-kit';
import { undeleteRequestAt } from '@etcd-ops/actions/browse';
import { expect, test } from 'vitest';
import { applyUndelete } from '@etcd-ops/actions/undelete';
import { RemoteLive } from './remote-live.ts';

const STATE = { state: 'live', revision: 7 };

/** A running cluster whose restorers send these outcomes. Each call makes a new object, as each request of a browser does. */
function liveWith(outcomeOf: (request: LiveRequest) => object): () => RemoteLive {
  const request = async (_subject: string, body: string): Promise<object> => {
    const json = gzipSync(JSON.stringify(outcomeOf(JSON.parse(body) as LiveRequest))).toString('base64');
    return { string: () => JSON.stringify({ read: 'view', parts: [{ json }] }) };
  };
  const writer = { maxPayloadBytes: 1_000_000, nc: { request } } as unknown as Bus;
  return () => new RemoteLive('prod', { writer, flags: [] });
}

test('restorers that stop answering are restarting, not without credentials', async () => {
  let isServed = false;
  const live = liveWith(() => {
    if (!isServed) throw noResponders();
    return { answer: STATE };
  });
  await expect(live().keys.state()).rejects.toMatchObject({ code: 'NO_CREDENTIAL' });
  isServed = true;
  expect(await live().keys.state()).toEqual(STATE);
  isServed = false;
  await expect(live().keys.state()).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
});

test('a plan for a cluster without a credential is refused before it is asked for', async () => {
  const access = liveWith(() => ({ refused: 'NO_CREDENTIAL' }))().undoAccess(new AsyncDisposableStack());
  await expect(access).rejects.toMatchObject({ code: 'NO_CREDENTIAL' });
});

test('keys are undeleted in the name of the user', async () => {
  const access = await liveWith(() => ({ answer: STATE }))().undoAccess(new AsyncDisposableStack(), { user: 'ada' });
  const { restorers } = access as Extract<typeof access, { restorers: object }>;
  const [asked, write] = [[] as unknown[], 'ab'.repeat(32)];
  const request = async (_subject: string, body: string): Promise<object> => {
    asked.push(JSON.parse(body));
    const moment = { cluster: 'prod', timeline: 1, revision: 5, compactRevision: 1, warnings: [] };
    const answer = {
      read: 'undelete',
      moment,
      plan: write,
      returns: [],
      leftOut: [],
      changedMeanwhile: [],
      written: 1,
    };
    return { string: () => JSON.stringify(answer) };
  };
  const body = { select: { prefix: 'a' }, overwrite: false, plan: 'sealed' };
  const { result } = await applyUndelete(
    { request: undeleteRequestAt({ cluster: 'prod', moment: '5@1' }, body), confirmation: write },
    { restorers: { ...restorers, bus: { nc: { request } } as unknown as Bus } },
  );
  expect(result).toMatchObject({ written: 1 });
  expect(asked).toEqual([{ cluster: 'prod', revision: 5, timeline: 1, prefix: 'a', write, user: 'ada' }]);
});

test('a change of a user ends without an answer', async () => {
  const live = liveWith(() => ({ answer: undefined }));
  await expect(live().users.act({ action: 'delete-user', user: 'ada' })).resolves.toBeUndefined();
});

test('a watch of keys that do not change misses nothing when etcd compacts older revisions', async () => {
  const eventAt = (revision: number, isGap = false): object => ({
    id: String(revision),
    data: { revision, changes: [], lost: 0, isGap },
  });
  const answers = [
    { events: [eventAt(5)], hasEnded: false },
    { events: [], quietUntil: '90', hasEnded: false },
    { events: [eventAt(100, true)], hasEnded: false },
    { events: [eventAt(95)], hasEnded: false },
    { events: [eventAt(200, true)], hasEnded: true },
  ];
  const asked: unknown[] = [];
  const live = liveWith(({ query }) => {
    asked.push(query?.after);
    return { answer: answers.shift() };
  });
  const { signal } = new AbortController();
  const events: object[] = [];
  for await (const event of live().watch({ prefix: 'a', after: undefined, signal })) events.push(event);
  expect(events).toEqual([eventAt(5), eventAt(95), eventAt(200, true)]);
  expect(asked).toEqual([undefined, '5', '5', '90', '95']);
});

test('a resumed watch of keys that do not change reports that etcd responds again', async () => {
  const answers = [false, false, true].map((hasEnded) => ({ events: [], quietUntil: '90', hasEnded }));
  const live = liveWith(() => ({ answer: answers.shift() }));
  const { signal } = new AbortController();
  const events: object[] = [];
  for await (const event of live().watch({ prefix: 'a', after: '5', signal })) events.push(event);
  expect(events).toEqual([{ id: '5', data: { revision: 5, changes: [], lost: 0, isGap: false } }]);
});
