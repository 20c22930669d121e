import { hostname } from 'node:os';
import { clusterKey, lastEvent, owners } from '@etcd-ops/bus';
import { membershipFields, type RecordedMember } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { followMajority, readMembers } from '@etcd-ops/health/members';
import { eventually, freePorts, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { headOf, put, WatcherFixture } from '../testing/watcher-fixture.ts';

// When the configured member leaves, the watcher's poll may record the new member list before the watch has failed over. The tests begin
// with that record, so they do not depend on which comes first.
describe('a cluster whose only recorded member is not at the configured endpoint', skipFor(missingServers()), () => {
  async function openSite(etcd: { endpoints: string[] }, history: 'shrank' | 'was always alone' | 'lost that member') {
    const endpoints = (await freePorts(1)).map((port) => `http://127.0.0.1:${port}`);
    const fixture = await WatcherFixture.open({ endpoints }, { name: 'test' });
    const { clusterId, members } = await readMembers({ endpoints: etcd.endpoints }, { hash: 'never' });
    const running = members.map(({ id, name, peerUrls, clientUrls }) => ({
      id,
      name,
      peerUrls,
      clientUrls,
      isLearner: false,
    }));
    const down: RecordedMember = { id: 1n, name: 'down', peerUrls: endpoints, clientUrls: endpoints, isLearner: false };
    const membership = {
      shrank: { members: running, former: [down] },
      'was always alone': { members: running, former: [] },
      // The member was restarted as a cluster of its own, and the members that it left behind are running again.
      'lost that member': { members: [{ ...down, peerUrls: running[0]!.peerUrls }], former: [down, ...running] },
    }[history];
    await new TestRepository(fixture.spec.store.bucket).addWriter({
      host: hostname(),
      endpoints,
      state: 'ended',
      clusterId: clusterId.toString(16),
      ...membershipFields(membership),
    });
    return fixture;
  }

  test('is captured from that member if it shrank', async () => {
    await using etcd = await startEtcd();
    await using fixture = await openSite(etcd, 'shrank');
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await put(etcd, 3);
    await eventually(async () => (await lastEvent(fixture.bus, 'test'))?.last === 4);
  });

  test.for([
    ['shrank', true],
    ['was always alone', false],
    ['lost that member', false],
  ] as const)('and that %s is followed for a full snapshot: %s', async ([history, isFollowed], { signal }) => {
    await using etcd = await startEtcd();
    await using fixture = await openSite(etcd, history);
    const context = await fixture.createContext('uploader');
    await followMajority(fixture.spec, context, signal);
    expect(context.etcd.fallbackEndpoints(fixture.spec)).toEqual(isFollowed ? etcd.endpoints : undefined);
  });
});

describe('a cluster with one configured member of three', skipFor(missingServers()), () => {
  test('has no failure when that member stops, and has one when all have stopped', async () => {
    await using etcd = await startEtcd({ members: 3 });
    const [own, ...others] = etcd.members;
    await using fixture = await WatcherFixture.open({ endpoints: [own!.endpoint] }, { name: 'test' });
    await using watcher = await fixture.startWatcher();
    const readCapture = async () => (await owners(fixture.bus).get(clusterKey('test')))?.value.capture;
    await watcher.watching();
    await eventually(async () => (await readCapture())?.etcd?.members.length === 3);

    await own!.kill();
    const survivors = { endpoints: others.map(({ endpoint }) => endpoint) };
    await eventually(() => put(survivors, 1));
    const head = await headOf(survivors);
    await eventually(async () => (await readCapture())?.revision === head);
    expect(await readCapture()).not.toHaveProperty('failure');

    await etcd.kill();
    await eventually(async () => (await readCapture())?.failingSince !== undefined);
  });
});
