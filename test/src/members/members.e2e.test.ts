import { readdirSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { readInventory, readRecordedCluster } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { eventually, freePorts, skipFor, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  expectFailure,
  missingProduction,
  SHELL_NAMES,
  startProduction,
  untilServing,
  type CliResult,
  type Production,
} from '../fixture/index.ts';
import { expectHealthy } from '../observe/expect-healthy.ts';
import { expectStep, runPrintedCommands } from '../recover/printed-commands.ts';
import { commandIn, Operator } from './operator.ts';

useRealTimeouts();

/** The second saves five seconds before each change of members, and with the third a busy machine causes no election. */
const ETCD_FLAGS = ['--quota-backend-bytes=6000000', '--strict-reconfig-check=false', '--election-timeout=3000'];

function documentOf({ stdout, stderr }: Omit<CliResult, 'exitCode'>): object {
  expect(stdout, stderr).not.toBe('');
  const document = JSON.parse(stdout) as object;
  expect(undescribedPaths('members', document)).toEqual([]);
  return document;
}

/** One cluster goes through all failures, in this order. */
describe('three hosts whose daemons know only their own member', skipFor(missingProduction()), () => {
  let production: Production;
  let operator: Operator;
  /** The one addition to printed commands, because these hosts share a file system. */
  let dataDirs: string;

  beforeSuite(async (owned) => {
    production = owned.use(await startProduction({ etcdFlags: ETCD_FLAGS }));
    operator = owned.use(new Operator(production));
    dataDirs = `--start-data-dir '${production.scratch.file('{name}.etcd')}'`;
  });

  const untilRecorded = async (...names: string[]): Promise<void> => {
    await eventually(async () => {
      const { members = [] } = (await readRecordedCluster(production.store, 'prod')) ?? {};
      expect(members.map(({ name, isLearner }) => (isLearner ? 'learner' : name))).toEqual(names);
    });
  };
  /** A new member asks any of the others for the list, and ends if it is not on it. */
  const untilCurrent = async (hosts: readonly Production['hosts'][number][]): Promise<void> =>
    await untilServing(
      hosts.map(({ member }) => member.endpoint),
      { tls: production.client },
    );
  const expectBackups = async (key: string): Promise<void> => {
    await production.stored(await eventually(() => production.hosts[1].keys.put(key, 'v')));
    expect((await readInventory(production.store, 'prod')).timelines).toMatchObject([{ timeline: 1 }]);
  };

  test('the bucket has the member that joined later, and every shell sees all of them', async () => {
    await untilRecorded('m1', 'm2', 'm3');
    for (const shell of SHELL_NAMES) {
      expect(documentOf(await production.shell(shell).run(['members', '-o', 'json']))).toMatchObject({
        clusters: [{ quorum: { voters: 3, healthy: 3, needed: 2, mayFail: 1 }, hashes: 'equal', advice: [] }],
      });
    }
  });

  test('with --watch they are shown again and again, until it is interrupted', async () => {
    await using watching = production.shell('workstation').start(['members', '--watch', '100ms', '-o', 'json']);
    await watching.until(() => watching.output().split('\n').length > 3);
    const { exitCode, stdout, stderr } = await watching.stop('SIGINT');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const lines = stdout.trim().split('\n');
    expect(new Set(lines).size).toBe(lines.length);
    // Hashing every time would slow the members down.
    for (const line of lines) {
      expect(documentOf({ stdout: line, stderr })).toMatchObject({ clusters: [{ hashes: 'unknown' }] });
    }
  });

  test('the backups stay with the majority when the own member returns as an empty cluster, also across a restart', async () => {
    const [first, ...others] = production.hosts;
    await first.member.kill();
    await rm(first.member.dataDir, { recursive: true });
    await first.member.restart([`--initial-cluster=m1=${first.member.peerUrl}`]);
    await expectBackups('/after/loss');
    // The other daemons are paused, so that this one wins the election again.
    for (const { daemon } of others) daemon.child.kill('SIGSTOP');
    await first.restartDaemon();
    await expectBackups('/after/restart');
    await production.runTask('full');
    for (const { daemon } of others) daemon.child.kill('SIGCONT');
    expect(first.log()).not.toContain('capture-forked');
    const rebuild = await first.shell.run(['recover', 'quorum']);
    expect(rebuild.exitCode, rebuild.stderr).toBe(3);
    commandIn(rebuild, 'recover member m1');
    const says = /removing m2 leaves 1 of 2, which is not a quorum/;
    expectFailure(await first.shell.run(['members', 'remove', 'm2', '--yes']), {
      code: 'MEMBER_CHANGE_REFUSED',
      exitCode: 8,
      says,
    });
  });

  test('a replacement that is interrupted in one shell is named in all, and finished in another', async () => {
    const repair = await operator.advised('recover member m1', 'active');
    await using begun = production.hosts[0].shell.paste(`${repair} --yes ${dataDirs}`);
    await begun.printed('ETCD_INITIAL_CLUSTER=');
    await begun.stop('SIGKILL');
    await untilRecorded('learner', 'm2', 'm3');

    const rest = await operator.advised('recover member m1', 'newMachine');
    await using continued = production.shell('newMachine').paste(`${rest} --yes ${dataDirs}`);
    await continued.printed('ETCD_INITIAL_CLUSTER=');
    await untilCurrent(production.hosts.slice(1));
    await operator.join(continued.errors());
    expect((await continued.result).exitCode, continued.errors()).toBe(0);
    await expectBackups('/after/replacement');
    expect(await production.hosts[0].keys.hashKV()).toEqual(await production.hosts[1].keys.hashKV());
  });

  test('a dead learner is removed as advised, and the next member is added, promoted, made leader and removed', async () => {
    const [dead, peerUrl, clientUrl] = (await freePorts(3)).map((port) => `https://127.0.0.1:${port}`);
    await production.hosts[1].keys.call('cluster/member/add', { peerURLs: [dead], isLearner: true });
    const add = `etcd-ops members add m4 --peer-urls ${peerUrl} --client-urls ${clientUrl} ${dataDirs}`;
    const removal = commandIn(await production.shell('standby').paste(add).result, 'members remove');
    await operator.obey(await operator.advised(removal.split(' ').slice(1, 4).join(' '), 'standby'), 'standby');

    expect(documentOf(await operator.obey(`${add} -o json`, 'standby'))).toMatchObject({
      steps: [{ step: 'add-learner' }],
    });
    const again = await operator.obey(add, 'standby');
    await untilCurrent(production.hosts);
    await operator.join(again.stdout);
    const promoted = await operator.obey(commandIn(again, 'members promote m4'), 'standby');
    expect(promoted.stderr).toMatch(/backed up revision \d+: s3:\/\/backups\/prod\//);
    await operator.obey('etcd-ops members move-leader m4', 'workstation');
    const removed = await operator.obey('etcd-ops members remove m4 -o json', 'workstation');
    expect(documentOf(removed)).toMatchObject({ steps: [{ step: 'move-leader' }, { step: 'remove' }] });
  });

  test('a peer URL that is no longer true is named, and corrected as advised', async () => {
    const { keys, member } = production.hosts[2];
    const { members } = await keys.call<{ members: { ID: string; name: string }[] }>('cluster/member/list');
    const { ID } = members.find(({ name }) => name === member.name)!;
    await keys.call('cluster/member/update', { ID, peerURLs: [`https://127.0.0.1:${(await freePorts(1))[0]}`] });
    await operator.obey(await operator.advised(`members update m3 --peer-urls ${member.peerUrl}`, 'active'), 'active');
    expect(documentOf(await production.shell('active').run(['members', '-o', 'json']))).toMatchObject({
      clusters: [{ advice: [] }],
    });
  });

  test('one repair frees all members once the keys that filled them are deleted', async () => {
    const { keys } = production.hosts[1];
    const fill = async (): Promise<never> => {
      // The values are so large that the quota holds fewer keys than the 20 whose deletion would raise the mass-deletion alarm.
      for (let index = 0; ; index++) await keys.put(`/events/${index}`, 'x'.repeat(400_000));
    };
    await expect(fill()).rejects.toThrow(/space exceeded/);
    const repair = await operator.advised('recover space', 'workstation');
    await production.stored(await keys.deletePrefix('/events/'));
    await operator.obey(repair, 'workstation');
    for (const host of production.hosts) {
      expect(Number((await host.keys.call('maintenance/status'))['dbSize'])).toBeLessThan(1_000_000);
    }
    await expectBackups('/after/space');
  });

  test('a rebuild asks for the key while the survivor runs, and its start files have the old addresses', async () => {
    const { hosts, scratch, tls } = production;
    await untilRecorded('m1', 'm2', 'm3');
    const before = await hosts[2].keys.values();
    for (const name of ['m1', 'm2']) await operator.stop(name);
    await eventually(async () => (await hosts[2].keys.call('maintenance/status'))['leader'] === undefined);
    const repair = await operator.advised('recover quorum', 'newMachine');
    for (const flag of ['--plan', '--yes']) {
      const { stderr } = await production.shell('active').run(['recover', 'quorum', flag]);
      expect(stderr).toContain('IDENTITY_MISSING');
      expect(stderr).not.toContain('Stop etcd');
    }

    const shell = production.shell('newMachine');
    const first = await shell.paste(`${repair} --start-files ${scratch.file('start')} ${dataDirs}`).result;
    expectStep(first, /^Stop etcd/);
    expect(first.stderr).toMatch(/kubeadm's paths in \S+ are assumed.*--member-config/);
    await operator.stop('m3');
    const files = Object.entries({ CERT: tls.certFile, KEY: tls.keyFile, TRUSTED_CA: tls.caFile });
    await writeFile(
      scratch.file('etcd.env'),
      files.map(([kind, file]) => `ETCD_${kind}_FILE=${file}\nETCD_PEER_${kind}_FILE=${file}\n`),
    );
    const next = `${commandIn(first, 'recover quorum')} --yes --member-config ${scratch.file('etcd.env')}`;
    const impatient = await shell.paste(`${next} --timeout 0`).result;
    expectFailure(impatient, { code: 'ETCD_UNREACHABLE', exitCode: 8, remedy: /run the same command again/ });
    const token = readdirSync(shell.home).find((name) => name.startsWith('recovered-'));
    await using last = shell.paste(next);
    await last.printed('waiting for all members to start');
    expect(last.errors()).toContain(`continuing the interrupted recovery ${token}`);
    // The scripts are pasted twice, and move the old data aside once.
    for (let times = 0; times < 2; times++) runPrintedCommands(last.errors(), scratch);
    for (const { member } of hosts) {
      expect(readdirSync(member.dataDir).filter((name) => name.startsWith('member.'))).toEqual([
        `member.lost-${token}`,
      ]);
      await operator.startFrom(scratch.file('start', member.name, 'etcd.env'));
    }
    expect((await last.result).exitCode, last.errors()).toBe(0);
    expect(await hosts[0].keys.values()).toEqual(before);
    await production.stored(await hosts[0].keys.put('/after/rebuild', 'v'));
    await expectHealthy({
      targets: hosts.map(({ httpUrl }) => `${httpUrl}/metrics`),
      run: (words) => production.shell('active').run(words),
    });
  });
});
