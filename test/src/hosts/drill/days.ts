import assert from 'node:assert/strict';
import type { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { askMember, type Daemon } from '../../fixture/index.ts';
import type { SshHost } from '../../real-node/ssh-host.ts';
import type { Operator } from './operator.ts';
import type { Site } from './site.ts';

export interface Round {
  site: Site;
  daemon: Daemon;
  operator: Operator;
  random: Random;
  /** What the applications must see in the end. */
  value: string;
}

/** The scenarios. Each causes a failure, and repairs it as the manual describes. */
export const DAYS: Record<string, (round: Round) => Promise<void>> = {
  async cluster(round) {
    await rebuild(round, await goBack(round));
  },

  async quorum(round) {
    const { site, random, value } = round;
    const { hosts, serving } = site.cluster;
    await site.write(value);
    await serving();
    const survivor = random.pick(hosts);
    await rebuild(round, ['quorum'], { before: () => Promise.all(others(hosts, survivor).map(site.loseData)) });
  },

  async member({ site, operator, random, value }) {
    await site.write(value);
    const lost = random.pick(site.cluster.hosts);
    await site.loseData(lost);
    await operator.recover(['member', lost.name]);
  },

  /** A host is left out of a recovery, and returns with the old cluster's data. */
  async absent(round) {
    const { site, daemon, operator, random } = round;
    const absent = random.pick(site.cluster.hosts);
    const words = [...(await goBack(round)), '--stopped', absent.name];
    await rebuild(round, words, { before: () => absent.cutPower(), hosts: others(site.cluster.hosts, absent) });
    await absent.boot();
    // `status` shows the daemon's last reading.
    await daemon.tasks.untilStatus(({ owner }) => 'member-returned' in (owner?.capture?.etcd?.problemsSince ?? {}));
    const advice = new RegExp(`is running again on ${absent.name},.*\\n.*\\n.* recover member ${absent.name} `);
    assert.match((await operator.ask(['status'])).stdout, advice);
    assert.match((await operator.ask(['members'])).stdout, new RegExp(`^${absent.name} .*not started`, 'm'));
    await operator.recover(['member', absent.name]);
  },

  /** A host is replaced by a blank one. Its operator follows the printed steps to the letter. */
  async blank({ site, operator, random, value }) {
    const { hosts } = site.cluster;
    await site.write(value);
    const blank = random.pick(hosts);
    await site.wipe!(blank);
    const entry = random.pick(others(hosts, blank));
    const untilWaiting = async () => {
      const started = operator.start(['member', blank.name], entry);
      await started.printed('etcd-ops waits until the member has joined');
      return started;
    };
    if (random.fraction() < 0.5) await (await untilWaiting()).stop('SIGKILL');
    const command = await untilWaiting();
    const [, sound, steps, flags] =
      /As root on (\w+), run:\n([^]+)\nThis prints a .* with these additional flags:\n(.+)/.exec(
        command.output() + command.errors(),
      )!;
    const printed = await hosts.find(({ name }) => name === sound)!.run(steps!);
    await blank.run(`${/^kubeadm join .*/m.exec(printed)![0]} ${flags}`);
    assert.equal((await command.result).exitCode, 0);
  },
};

/** Fails unless the cluster has three equal voters again, and its applications are well. Then it removes the data that the recovery has kept. */
export async function judgeRound({ site, value }: Round): Promise<void> {
  const { hosts, endpoints, keys, tls, serving } = site.cluster;
  await serving();
  const members = await askMember(endpoints[0]!, (member) => member.memberList(), { tls });
  assert.deepEqual(
    members.map(({ name, isLearner }) => `${name}${isLearner ? ' as a learner' : ''}`).toSorted(),
    hosts.map(({ name }) => name),
  );
  // A compaction may fall between two answers.
  await eventually(async () => {
    const revision = await keys[0]!.revision();
    const hashes = await Promise.all(keys.map(async (member) => (await member.hashKV(revision)).hash));
    assert.equal(new Set(hashes).size, 1, `The members differ at revision ${revision}`);
  });
  await site.judge(value);
  for (const host of hosts) await host.run('rm -rf /var/lib/etcd/*.lost-* /var/lib/etcd/default/*.lost-*');
}

/** Makes a mistake after writing the round's value, and returns the arguments that recover the state before the mistake. */
async function goBack({ site, daemon, value }: Round): Promise<string[]> {
  const revision = await site.write(value);
  await site.makeMistake();
  await daemon.tasks.store(revision);
  return ['cluster', '--revision', String(revision)];
}

/** Recovers all members. A client that was connected to the old cluster must then be forced to read all keys again. */
async function rebuild(
  { site: { cluster }, operator }: Round,
  words: string[],
  { before, hosts = cluster.hosts }: { before?: () => Promise<unknown>; hosts?: SshHost[] } = {},
): Promise<void> {
  const keys = cluster.keys[cluster.hosts.indexOf(hosts[0]!)]!;
  const seen = await keys.revision();
  await before?.();
  await operator.recover(words, hosts);
  const revision = await eventually(() => keys.revision());
  assert.ok(revision > seen, `The revision has fallen from ${seen} to ${revision}`);
  await assert.rejects(keys.list('k', { revision: seen }), /compacted/);
}

function others(hosts: readonly SshHost[], without: SshHost): SshHost[] {
  return hosts.filter((host) => host !== without);
}
