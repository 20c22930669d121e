import { expect, test } from 'vitest';
import { EndedInMemory } from './ended-sessions.ts';
import type { Grant, Labels } from './grants.ts';
import { SignedSessions } from './signed-sessions.ts';

const MINUTE = 60_000;
const ADA = { way: 'password', user: 'ada', groups: [] } as const;
const LABELS: Readonly<Record<string, Labels>> = { prod: { env: 'prod' }, shop: { env: 'prod', team: 'shop' } };

/** Two replicas that share the list of ended sessions, on one clock. */
function replicas() {
  const state = { nowMs: 1_000_000, grants: [{ role: 'reader' }] as Grant[] | undefined };
  const options = {
    idleMs: 30 * MINUTE,
    lifetimeMs: 120 * MINUTE,
    ended: new EndedInMemory(120 * MINUTE),
    grantsOf: async () => state.grants,
    labelsOf: (cluster: string) => LABELS[cluster],
    now: () => state.nowMs,
  };
  const first = new SignedSessions(options);
  const second = new SignedSessions(options);
  return {
    state,
    first,
    second,
    [Symbol.dispose]: () => {
      first[Symbol.dispose]();
      second[Symbol.dispose]();
    },
  };
}

test('a session ends when it is idle, and at the latest after its lifetime', async () => {
  using shared = replicas();
  const { state, first } = shared;
  let cookie = first.begin({ ...ADA, groups: [] });
  for (let visits = 0; visits < 5; visits += 1) {
    state.nowMs += 20 * MINUTE;
    const found = await first.find(cookie);
    expect(found?.session.user).toBe('ada');
    cookie = found!.renewed!;
  }
  state.nowMs += 25 * MINUTE;
  expect(await first.find(cookie)).toBeUndefined();
  const idle = first.begin({ ...ADA, groups: [] });
  state.nowMs += 31 * MINUTE;
  expect(await first.find(idle)).toBeUndefined();
});

test('signing out ends the session and its live views on every replica, everywhere ends all of the user', async () => {
  using shared = replicas();
  const { state, first, second } = shared;
  const cookies = [first.begin({ ...ADA, groups: [] }), second.begin({ ...ADA, groups: [] })] as const;
  const other = first.begin({ ...ADA, way: 'oidc', groups: [] });
  const onSecond = (await second.find(cookies[0]))!;
  await first.end(onSecond.claims, false);
  expect(await second.find(cookies[0])).toBeUndefined();
  expect(onSecond.session.ended.aborted).toBe(true);
  const { session, claims } = (await second.find(cookies[1]))!;
  await first.end(claims, true);
  await second.checkLive();
  expect(session.ended.aborted).toBe(true);
  expect(await first.find(cookies[1])).toBeUndefined();
  expect(await first.find(other), 'a user of the provider with the same name').toBeDefined();
  state.nowMs += 1;
  expect(await first.find(first.begin({ ...ADA, groups: [] }))).toBeDefined();
});

test('another role applies at once, and a removed user is out', async () => {
  using shared = replicas();
  const { state, first } = shared;
  const cookie = first.begin({ ...ADA, groups: [] });
  const before = (await first.find(cookie))!.session;
  expect([before.can('read'), before.can('write')]).toEqual([true, false]);
  state.grants = [{ role: 'viewer' }];
  await first.checkLive();
  expect(before.ended.aborted).toBe(true);
  expect((await first.find(cookie))!.session.can('read')).toBe(false);
  state.grants = undefined;
  expect(await first.find(cookie)).toBeUndefined();
});

test('a grant for some clusters gives nothing on others, also not on one whose labels are unknown', async () => {
  using shared = replicas();
  const { state, first } = shared;
  state.grants = [
    { role: 'admin', clusters: { env: 'prod', team: 'shop' } },
    { role: 'viewer', clusters: { env: 'prod' } },
  ];
  const { session } = (await first.find(first.begin({ ...ADA, groups: [] })))!;
  expect(
    ['shop', 'prod', 'unknown'].map((one) => [session.roleFor(one), session.can('see', one), session.can('read', one)]),
  ).toEqual([
    ['admin', true, true],
    ['viewer', true, false],
    [undefined, false, false],
  ]);
});
