import { once } from 'node:events';
import { rmSync, statSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { LocalStore, readInventory } from '@etcd-ops/core';
import {
  distinctEtcdVersions,
  eventually,
  freePorts,
  skipFor,
  startEtcd,
  tempDir,
  useRealTimeouts,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { assessCluster, chooseBackupMembers, readMembers } from '@etcd-ops/health/members';
import { applyMemberChange, planMemberChange } from '../members/change-members.ts';
import { ClusterSession, type WantedFull, type MemberContext } from '../members/member-context.ts';
import { performStep } from '../members/perform-step.ts';
import type { Change } from '../members/members-request.ts';
import { planQuorumRecovery } from './plan-quorum.ts';
import { applyMemberRecovery, planMemberRecovery } from './recover-member.ts';
import { applyQuorumRecovery } from './recover-quorum.ts';

const versions = distinctEtcdVersions();
const oldestAndNewest = [...new Set([...versions.slice(0, 1), ...versions.slice(-1)])];
const skipped = skipFor(versions.length === 0 ? 'no etcd is installed' : undefined);
const { signal } = new AbortController();
const SOUND = 'x'.repeat(64);
/** The first saves five seconds before each change; with the second, a busy machine causes no election. */
const extraFlags = ['--strict-reconfig-check=false', '--election-timeout=3000'];

type TestMember = TestEtcd['members'][number];

/** As after a fault of its disk, the member holds another value. */
async function damage(member: TestMember): Promise<void> {
  await member.stop();
  await damageFile(member);
  await member.spawn(['--initial-cluster-state=existing']);
}

async function damageFile(member: TestMember): Promise<void> {
  const database = join(member.dataDir, 'member', 'snap', 'db');
  const bytes = await readFile(database, 'latin1');
  expect(bytes).toContain(SOUND);
  await writeFile(database, bytes.replaceAll(SOUND, 'y'.repeat(64)), 'latin1');
}

async function startEmpty(member: TestMember): Promise<void> {
  await member.kill();
  await rm(member.dataDir, { recursive: true });
  await member.spawn(['--initial-cluster-state=existing']);
}

function contextOf(etcd: TestEtcd): MemberContext & { wantedFulls: WantedFull[]; said: string[] } {
  const [wantedFulls, said]: [WantedFull[], string[]] = [[], []];
  return {
    access: { endpoints: etcd.endpoints },
    signal,
    wantedFulls,
    said,
    takeFull: (wanted) =>
      Promise.resolve({ key: `full ${wantedFulls.push(wanted)}`, revision: 1, location: 'here', captured: 1 }),
    onProgress: async (event) => {
      if (event.kind === 'start') await startEmpty(etcd.members.find(({ name }) => name === event.start.name)!);
      else said.push(event.text.en);
    },
  };
}

describe('without any command or service', skipped, () => {
  test.each(oldestAndNewest)(
    'etcd %s: damage gets no further vote, and a damaged member is replaced',
    async (version) => {
      await using etcd = await startEtcd({ version, members: 3, extraFlags });
      const context = contextOf(etcd);
      const assess = async () => assessCluster(await readMembers(context.access, { hash: 'always' }));
      const change = async (one: Change) =>
        await applyMemberChange(await planMemberChange({ change: one, backup: false }, context), context);
      const stateOf = async (index: number) => {
        const { state, sound } = (await assess()).members[index]!;
        return `${state} ${sound.value}`;
      };
      const [first, , third] = etcd.members as [TestMember, TestMember, TestMember];
      await etcd.etcdctl('put', 'marked', SOUND);
      await eventually(async () => (await assess()).equal.value === 'yes');

      await change({ kind: 'remove', member: 'm3' });
      const mistyped = `http://127.0.0.1:${(await freePorts(1))[0]}`;
      await change({ kind: 'add', name: 'm3', peerUrls: [mistyped] });
      await change({ kind: 'update', member: mistyped, peerUrls: [third.peerUrl] });
      expect((await assess()).members.filter(({ isLearner }) => isLearner)).toMatchObject([
        { peerUrls: [third.peerUrl] },
      ]);
      await startEmpty(third);
      await eventually(async () =>
        (await assess()).members.some((one) => one.name === 'm3' && one.sound.value === 'yes'),
      );
      await damage(third);
      await eventually(async () => (await stateOf(2)) === 'healthy no');
      await expect(change({ kind: 'promote', member: 'm3' })).rejects.toMatchObject({ code: 'PROOF_FAILED' });
      expect((await assess()).advice).toMatchObject([{ command: { words: ['recover', 'member', 'm3'] } }]);
      await applyMemberRecovery(await planMemberRecovery({ members: ['m3'] }, context), context);
      expect((await assess()).votes).toMatchObject({ voters: 3, healthy: 3 });

      await damage(first);
      await eventually(async () => (await stateOf(0)) === 'healthy no');
      // Without a comparison, nothing speaks against its leading.
      await applyMemberChange(
        await planMemberChange({ change: { kind: 'move-leader', member: 'm1' }, hash: 'never' }, context),
        context,
      );
      const sound = await eventually(
        async () => (await chooseBackupMembers({ endpoints: [first.endpoint] }, { hash: 'always', signal })) ?? false,
      );
      expect(sound.endpoints).toEqual(etcd.endpoints.slice(1));
      const result = await applyMemberRecovery(await planMemberRecovery({ members: ['m1'] }, context), context);
      expect(result.steps).toEqual(['backup', 'remove', 'add', 'start', 'promote']);
      expect(context.wantedFulls).toEqual([{ endpoints: etcd.endpoints.slice(1) }]);
      expect(context.said.at(-1)).toBe('m1 answers, and has the same data as the majority');
      expect(await assess()).toMatchObject({ equal: { value: 'yes' }, advice: [] });
    },
  );

  test('a member can be added again in the second of its removal', async () => {
    await using etcd = await startEtcd({ extraFlags });
    const context = contextOf(etcd);
    const change = async (one: Change) =>
      await applyMemberChange(await planMemberChange({ change: one, backup: false }, context), context);
    const peerUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    for (let round = 1; round <= 3; round++) {
      await change({ kind: 'add', name: 'm2', peerUrls: [peerUrl] });
      expect(await etcd.etcdctl('member', 'list')).toContain(peerUrl);
      await change({ kind: 'remove', member: peerUrl });
    }
  });

  test('a frozen member is no vote to count on', async () => {
    useRealTimeouts();
    await using etcd = await startEtcd({ members: 3, extraFlags });
    const { members } = assessCluster(await readMembers({ endpoints: etcd.endpoints }, { hash: 'never' }));
    const [frozen, other] = members.filter(({ status }) => status?.isLeader === false).map(({ name }) => name);
    const member = etcd.members.find(({ name }) => name === frozen)!;
    member.signal('SIGSTOP');
    await using _ = { [Symbol.asyncDispose]: () => member.kill() };
    const context = { ...contextOf(etcd), access: { endpoints: etcd.endpoints, requestTimeoutMs: 2_000 } };
    await eventually(async () => {
      const removal = planMemberChange({ change: { kind: 'remove', member: other! } }, context);
      await expect(removal).rejects.toThrow('leaves 1 of 2, which is not a quorum');
    });
  });

  test('members that advertise only a load balancer are all found behind it', async () => {
    const [port] = await freePorts(1);
    const endpoint = `http://127.0.0.1:${port}`;
    await using etcd = await startEtcd({
      members: 3,
      extraFlags: [...extraFlags, `--advertise-client-urls=${endpoint}`],
    });
    let turn = 0;
    const balancer = createServer((client) => {
      const member = connect(Number(new URL(etcd.endpoints[turn++ % 3]!).port), '127.0.0.1');
      for (const socket of [client, member]) {
        socket.on('error', () => undefined).on('close', () => [client, member].map((one) => one.destroy()));
      }
      client.pipe(member).pipe(client);
    }).listen(port, '127.0.0.1');
    await once(balancer, 'listening');
    try {
      const cluster = await eventually(async () => {
        const found = assessCluster(await readMembers({ endpoints: [endpoint] }, { hash: 'always' }));
        return found.equal.value === 'yes' && found;
      });
      expect(cluster.members.map(({ state, isShared }) => `${state} ${isShared}`)).toEqual(
        Array(3).fill('healthy true'),
      );
    } finally {
      balancer.close();
    }
  });

  test('without any backup, a new cluster is made of the newest data directory; a repeated call finishes it', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ members: 3, extraFlags });
    await etcd.members[0]!.kill();
    const others = `--endpoints=${etcd.endpoints.slice(1).join(',')}`;
    const { header } = JSON.parse(await eventually(() => etcd.etcdctl(others, 'put', 'late', SOUND, '-w', 'json'))) as {
      header: { revision: number };
    };
    // After a consistent read and an orderly stop, both databases have the key.
    await eventually(
      async () =>
        assessCluster(await readMembers({ endpoints: etcd.endpoints }, { hash: 'never' })).votes.healthy === 2,
    );
    await etcd.stop();
    const store = new LocalStore(scratch.path);
    const context = {
      ...contextOf(etcd),
      clusterName: 'prod',
      stateDir: scratch.file('state'),
      openBackups: async () => ({ kind: 'repository', store, inventory: await readInventory(store, 'prod') }) as const,
    };
    const request = {
      initialCluster: etcd.initialCluster,
      dataDir: scratch.file('made', '{name}'),
      startDataDir: scratch.file('none'),
      fromDataDirs: etcd.members.map(({ dataDir }) => dataDir),
      isDataOnly: true,
    };
    const { report, record } = await applyQuorumRecovery(await planQuorumRecovery(request, context), context);
    expect(report?.revision).toBe(header.revision);
    expect(record.startRevision).toBeGreaterThan(header.revision);

    // As if the first call had been killed before it changed the owner.
    const uid = process.geteuid!() === 0 ? 998 : undefined;
    const again = await planQuorumRecovery(
      { ...request, owner: uid === undefined ? undefined : `${uid}:996` },
      context,
    );
    expect(await applyQuorumRecovery(again, context)).toMatchObject({
      record,
      finished: { revision: header.revision },
    });
    expect(statSync(scratch.file('made', 'm1', 'member')).uid).toBe(uid ?? process.geteuid!());

    const none = planQuorumRecovery({ ...request, fromDataDirs: [scratch.file('typo')] }, context);
    await expect(none).rejects.toMatchObject({ code: 'DATA_DIR_BROKEN', message: expect.stringContaining('typo') });
    await damageFile(etcd.members[1]!);
    await using mended = await planQuorumRecovery({ ...request, fromDataDirs: [etcd.members[1]!.dataDir] }, context);
    expect(mended.notes.map(({ en }) => en).join()).toContain(
      `salvaged up to revision ${header.revision}, from the first`,
    );
    // Without their logs, nothing shows which database is right.
    for (const { dataDir } of etcd.members) rmSync(join(dataDir, 'member', 'wal'), { recursive: true });
    const differing = planQuorumRecovery({ ...request, fromDataDirs: request.fromDataDirs.slice(1) }, context);
    await expect(differing).rejects.toMatchObject({ code: 'PROOF_FAILED' });
  });
});

describe('a learner that kubeadm has promoted first', skipped, () => {
  test('counts as promoted', async () => {
    await using etcd = await startEtcd();
    const context = contextOf(etcd);
    using session = new ClusterSession(context);
    const cluster = await session.assess();
    await performStep({ kind: 'promote', member: { ...cluster.members[0]!, isLearner: true } }, cluster, session, 0);
    expect(context.said).toContain('m1 is now a voting member');
  });
});
