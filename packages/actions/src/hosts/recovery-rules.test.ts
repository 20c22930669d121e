import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { EtcdOpsError, isEtcdOpsError, orError } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { freePorts, skipFor, tempDir } from '@etcd-ops/test-kit';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import {
  newClusterId,
  parseRecord,
  previousClusterId,
  STEP_NAMES,
  type HostAction,
  typedAction,
  type HostRecord,
  type StepName,
} from '@etcd-ops/health/recovery';
import { sampleBackups } from '../restore/testing/sample-backups.ts';
import { applyRebuild } from './apply-rebuild.ts';
import { buildData } from './build-data.ts';
import { HostSite } from './host-site.ts';
import type { HostsContext, RebuildRequest } from './hosts-request.ts';
import { clusterIdsOf } from './known-backups.ts';
import type { MemberHost, RunningCluster } from './member-host.ts';
import { planRebuild, type RebuildPlan } from './plan-rebuild.ts';
import { planReplacement } from './replace-member.ts';
import { requireUser } from './require-user.ts';
import { folderHost, missingHostPrograms } from './testing/folder-host.ts';

const scratch = tempDir();
const EMPTY_HOST = folderHost(scratch.file('empty-host'));
const MEMBERS = ['m1', 'm2', 'm3'].map((name) => ({ name, peerUrls: [`http://${name}.invalid:2380`] }));
const REQUEST = { ssh: ['m1'], timeoutMs: 1_000 };

/** A host whose folders hold the id of a cluster in place of its data. It does what `host-functions.ts` does. */
class ModelHost {
  readonly folders = new Map<string, bigint>();
  readonly member: (typeof MEMBERS)[number];
  state: 'runs' | 'disabled' | 'down' = 'runs';
  record: HostRecord | undefined;
  freeBytes = 1e12;
  usedBytes = 0;
  version = '3.6.5';
  /** Its services beside etcd. */
  programs: string[] = [];
  readonly flags = new Map<string, string>();
  ports: object | undefined;
  /** It begins with only itself, so that no majority has to be asked for its leader. */
  listed: object[];

  constructor(member: (typeof MEMBERS)[number], clusterId: bigint) {
    this.member = member;
    this.listed = [{ ...member, id: BigInt(MEMBERS.indexOf(member)) }];
    this.folders.set('member', clusterId);
  }

  get data(): bigint | undefined {
    return this.folders.get('member');
  }

  get seen(): MemberHost {
    const { data: clusterId, record } = this;
    const change: MemberHost['change'] = async (script, { token } = {}) => {
      if (script.startsWith('swap')) this.#swap(String(token));
      if (script.startsWith('rm')) this.folders.delete(String(token));
      return '';
    };
    const others = this.programs.map((program) => ({ words: [program] }));
    const space = { usedBytes: this.usedBytes, stagedBytes: 0, freeBytes: this.freeBytes };
    return {
      ...this.member,
      shell: { ...EMPTY_HOST, label: this.member.name },
      dataDir: '/var/lib/etcd',
      facts: { way: 'unit', services: [{ words: ['etcd'], isDisabled: this.state === 'disabled' }, ...others] },
      etcd: { flags: this.flags, service: { id: 'etcd.service', isDisabled: this.state === 'disabled' } },
      disk: {
        ...space,
        identity: clusterId && { clusterId, memberId: 7n },
        entries: [...this.folders.keys()],
        record,
        version: this.version,
      },
      running: this.state === 'runs' ? ({ clusterId, members: this.listed } as RunningCluster) : undefined,
      ports: this.ports,
      change,
    } as unknown as MemberHost;
  }

  take(step: StepName, record: HostRecord): void {
    const { token, keptAs } = record;
    if (step === 'stop-etcd') this.state = 'disabled';
    else if (step === 'prepare') this.folders.set(token, newClusterId(record));
    else if (step === 'swap' && this.data !== newClusterId(record)) this.#swap(token);
    else if (step === 'put-back' && (this.folders.has(`member.lost-${keptAs}`) || this.#has(record))) {
      this.#move('member', `member.undone-${token}`);
      this.#move(`member.lost-${keptAs}`, 'member');
    } else if (step === 'start-etcd' && this.data !== undefined) this.state = 'runs';
  }

  #has(record: HostRecord): boolean {
    return [record.token, record.keptAs].some((token) => this.data === newClusterId({ ...record, token }));
  }

  #swap(token: string): void {
    assert(this.state === 'disabled' && this.folders.has(token), 'a swap needs a stopped etcd and its new data');
    this.#move('member', `member.lost-${token}`);
    this.#move(token, 'member');
  }

  #move(from: string, to: string): void {
    if (this.folders.has(from)) this.folders.set(to, this.folders.get(from)!);
    this.folders.delete(from);
  }
}

let hosts: ModelHost[];
let context: HostsContext;
let backedUp: bigint;
let endpoints: string[] = [];

beforeAll(async () => {
  const repository = new TestRepository(scratch.file('backups'));
  writeModelStore(scratch.file('full'), rowsOfHistory([[{ key: 'k' }], [{ key: 'later' }]]));
  await repository.addFull(scratch.file('full'));
  const inventory = await repository.inventory();
  backedUp = clusterIdsOf(inventory)[0]!;
  context = {
    signal: new AbortController().signal,
    credentials: {},
    tempDir: scratch.path,
    openBackups: async () => ({ kind: 'repository', store: repository.store, inventory }),
    connect: () => Promise.reject(new Error('all hosts are known')),
    onProgress() {
      throw new EtcdOpsError('CANCELLED', { message: 'The model takes the steps' });
    },
  };
  vi.spyOn(HostSite.prototype, 'enter').mockImplementation(async function (this: HostSite) {
    this.hosts.push(...hosts.map(({ seen }) => seen));
  });
  vi.spyOn(HostSite.prototype, 'route').mockResolvedValue();
  vi.spyOn(HostSite.prototype, 'accessTo').mockImplementation(() => ({ endpoints }));
});
afterAll(async () => {
  vi.restoreAllMocks();
  await scratch.remove();
});

interface Call extends Partial<RebuildRequest> {
  action: HostAction;
  targetFlags: string[];
  /** It is interrupted in this step, after so many hosts. */
  cut?: readonly [StepName, number] | null;
}

const plan = (call: Call, more: Partial<HostsContext> = {}) =>
  orError(() => planRebuild({ ...REQUEST, wanted: { to: { kind: 'latest' } }, ...call }, { ...context, ...more }));

async function run(planned: RebuildPlan, cut: Call['cut']): Promise<void> {
  // Up to its first step, it clears up after an earlier call.
  await expect(applyRebuild(planned, context)).rejects.toMatchObject({ code: 'CANCELLED' });
  for (const [at, step] of [...planned.steps, 'done' as const].entries()) {
    const record = {
      ...planned.record,
      updatedAt: new Date().toISOString(),
      step,
      serial: planned.record.serial + 1 + at,
    };
    for (const host of hosts) host.record = record;
    if (step === 'done') return;
    for (const host of hosts.slice(0, step === cut?.[0] ? cut[1] : undefined)) host.take(step, record);
    expect(new Set(hosts.filter(({ state }) => state === 'runs').map(({ data }) => data)).size).toBeLessThan(2);
    if (step === cut?.[0]) return;
  }
}

/** Returns the old data from which an undo with a revision bump builds its cluster. */
const keptData = ({ folders }: ModelHost, { undoes }: HostRecord) => folders.get(`member.lost-${undoes!.keptAs}`);

const CUTS = ['prepare', 'stop-etcd', 'swap', 'put-back', 'start-etcd', 'await-members', 'compare'] as const;
const calls = fc.record({
  action: fc.constantFrom<HostAction>('cluster', 'quorum', 'quorum', 'undo'),
  targetFlags: fc.constantFrom([], [], [], ['--revision', '2']).map((words): string[] => [...words]),
  cut: fc.option(fc.tuple(fc.constantFrom(...CUTS), fc.nat(3)), { freq: 8 }),
  before: fc.constantFrom('nothing', 'nothing', 'nothing', 'a crash', 'a lost disk'),
});

test('after any interrupted calls, no newer data is made again, no cluster splits, and an undo finds the data from before', async () => {
  const reached = (step: StepName, { step: now }: HostRecord): boolean =>
    now === 'done' || STEP_NAMES.indexOf(now) >= STEP_NAMES.indexOf(step);
  const property = fc.asyncProperty(fc.noBias(fc.tuple(calls, calls)), async (drawn) => {
    startHosts();
    let wayBack = hosts.map(({ data }) => data);
    let isDiskLost = false;
    for (const { before, ...given } of [...drawn, { action: 'undo', before: 'nothing', targetFlags: [] } as const]) {
      const call = {
        ...given,
        targetFlags: given.action === 'undo' ? [] : [...given.targetFlags],
        allowOtherCluster: true,
      };
      for (const host of hosts.slice(before === 'a crash' ? 1 : before === 'a lost disk' ? 2 : 3)) {
        if (host.state === 'runs') host.state = 'down';
        if (before !== 'a lost disk') continue;
        host.folders.clear();
        [wayBack[2], isDiskLost] = [undefined, true];
      }
      const last = hosts[0]!.record;
      const isOpen =
        last !== undefined && last.step !== 'done' && (typedAction(last) === 'undo' || reached('swap', last));
      const isSame = isOpen && typedAction(last) === call.action && last.wish.join() === call.targetFlags.join();
      const first = await plan(call);
      const isStarted = isOpen && reached('start-etcd', last) && hosts[1]!.state !== 'disabled';
      const planned =
        isSame && isStarted && isEtcdOpsError(first, 'RECOVERY_RUNNING')
          ? await plan({ ...call, resume: true })
          : first;
      if (isEtcdOpsError(planned)) {
        const hasNoRecovery = last === undefined || (typedAction(last) === 'undo' && last.step === 'done');
        const isDue = call.action === 'undo' ? hasNoRecovery : isOpen && !isSame && !isStarted;
        expect([planned.code, isDue]).toEqual([call.action === 'undo' ? 'NOTHING_TO_DO' : 'RECOVERY_RUNNING', true]);
        continue;
      }
      await using _ = planned;
      if (call.action !== 'undo') {
        const isLostAgain = isSame && call.action === 'quorum' && reached('compare', last) && before === 'a crash';
        const isContinued = isSame && !isLostAgain && before !== 'a lost disk';
        expect(planned.steps.includes('build')).toBe(!isContinued);
        expect(isOpen && !isSame && !isStarted).toBe(false);
        const newest = isOpen && last.action !== 'undo' ? newClusterId(last) : hosts[0]!.data;
        if (!isContinued) expect(previousClusterId(planned.record)).toBe(newest);
        if (!isContinued && last !== undefined && reached('compare', last)) wayBack = hosts.map(({ data }) => data);
      }
      await run(planned, 'cut' in call ? call.cut : null);
      if (hosts[0]!.record!.step !== 'done') continue;
      const { action, undoes } = planned.record;
      if (undoes !== undefined) expect(hosts.map((host) => keptData(host, planned.record))).toEqual(wayBack);
      const wanted = action === 'undo' ? wayBack : hosts.map(() => newClusterId(planned.record));
      expect(hosts.map(({ data }) => data)).toEqual(wanted);
      if (!isDiskLost) expect(hosts.map(({ state }) => state)).toEqual(['runs', 'runs', 'runs']);
    }
  });
  await fc.assert(property, { numRuns: 200 });
});

test('only the data of the backups, or of a recovery from them, is replaced without consent', async () => {
  const codeOf = async (): Promise<string | undefined> => {
    const planned = await plan({ action: 'cluster', targetFlags: [] });
    if (isEtcdOpsError(planned)) return planned.code;
    await using _ = planned;
    await run(planned, null);
    return undefined;
  };
  hosts = MEMBERS.map((member, at) => new ModelHost(member, at === 2 ? 99n : backedUp));
  expect(await codeOf()).toBe('DATA_DIR_FOREIGN');
  expect(await outcomeOf({ action: 'cluster', targetFlags: [], allowOtherCluster: true })).toBe('planned');
  hosts[2]!.folders.set('member', backedUp);
  // The record of the second recovery no longer names the cluster of the backups.
  expect([await codeOf(), await codeOf(), await codeOf()]).toEqual([undefined, undefined, 'DATA_DIR_FOREIGN']);
});

test('hosts that were left out are never the cluster that a member joins, and one that has joined ends the undo', async () => {
  const [first, ...others] = startHosts();
  first.state = 'down';
  hosts = [first];
  await using planned = (await plan({ action: 'quorum', targetFlags: [] })) as RebuildPlan;
  await run({ ...planned, record: { ...planned.record, absent: MEMBERS.slice(1) } }, null);
  first.listed = [first.member, { ...MEMBERS[1], name: '', isLearner: true }];
  hosts = [...others, first];
  const replace = (name: string) => planReplacement({ ...REQUEST, members: [name], hash: 'auto' }, context);
  await expect(replace('m1')).rejects.toMatchObject({ code: 'MEMBER_CHANGE_REFUSED' });
  await using replacement = await replace('m3');
  expect(replacement.sound.map(({ name }) => name)).toEqual(['m1']);

  others[1].folders.set('member', first.data!);
  expect(await plan({ action: 'undo', targetFlags: [] })).toMatchObject({
    message: expect.stringMatching(/^The recovery cannot be undone, because m3 joined/),
  });
});

function startHosts(): [ModelHost, ModelHost, ModelHost] {
  hosts = MEMBERS.map((member) => new ModelHost(member, backedUp));
  return hosts as [ModelHost, ModelHost, ModelHost];
}

async function outcomeOf(...given: Parameters<typeof plan>): Promise<string> {
  const planned = await plan(...given);
  if (isEtcdOpsError(planned)) return planned.code;
  await planned[Symbol.asyncDispose]();
  return 'planned';
}

async function withoutBackups(): ReturnType<HostsContext['openBackups']> {
  const repository = new TestRepository(scratch.file('backups'));
  return {
    kind: 'repository',
    store: repository.store,
    inventory: { ...(await repository.inventory()), timelines: [] },
  };
}

async function runCall(call: Call): Promise<RebuildPlan> {
  await using planned = (await plan(call)) as RebuildPlan;
  await run(planned, call.cut);
  return planned;
}

test(
  'a cluster of which most members share a leader is not rebuilt, also if no status arrives',
  skipFor(missingHostPrograms()),
  async () => {
    const [port, closed] = await freePorts(2);
    let hasLeader = 0;
    await using metrics = createServer((_, response) => response.end(`etcd_server_has_leader ${hasLeader}\n`));
    await once(metrics.listen(port, '127.0.0.1'), 'listening');
    const client = { shell: folderHost(scratch.file('host')), url: `http://127.0.0.1:${port}` };
    const outcomes: string[] = [];
    for (const [together, leader] of [
      [2, 1],
      [3, 0],
      [1, 1],
    ] as const) {
      hasLeader = leader;
      for (const host of startHosts().slice(0, together)) {
        Object.assign(host, {
          ports: { client },
          listed: MEMBERS.map((member, id) => ({ ...member, id: BigInt(id) })),
        });
      }
      endpoints = [`http://127.0.0.1:${closed}`];
      outcomes.push(await outcomeOf({ action: 'quorum', targetFlags: [] }).finally(() => (endpoints = [])));
    }
    expect(outcomes).toEqual(['ETCD_UNREACHABLE', 'planned', 'planned']);
  },
);

test('nothing stops while a host or this machine lacks the disk space', async () => {
  startHosts()[2].freeBytes = 1e8;
  expect(await outcomeOf({ action: 'cluster', targetFlags: [] })).toBe('HOST_FAILED');
  await expect(planReplacement({ ...REQUEST, members: ['m3'], hash: 'auto' }, context)).rejects.toThrow(
    'm3: /var/lib/etcd needs',
  );
  Object.assign(startHosts()[0], { usedBytes: 2e12, freeBytes: 1e20 });
  expect(await outcomeOf({ action: 'quorum', targetFlags: [] })).toBe('HOST_FAILED');
  for (const host of hosts) Object.assign(host, { usedBytes: 1e18, freeBytes: 1e20 });
  expect(await outcomeOf({ action: 'quorum', targetFlags: [] })).toBe('DISK_FAILED');
});

test('without backups, only a disk can be the source, and a store that fails is not taken for an empty one', async () => {
  const none = { openBackups: withoutBackups };
  const failing = { openBackups: () => Promise.reject(new EtcdOpsError('STORE_FAILED', { message: 'down' })) };
  const quorum: Call = { action: 'quorum', targetFlags: [] };
  startHosts();
  expect(await outcomeOf(quorum, none)).toBe('planned');
  expect(await outcomeOf(quorum, failing)).toBe('STORE_FAILED');
  expect(await outcomeOf({ ...quorum, wanted: { to: { kind: 'revision', revision: 99 } } })).toBe(
    'REVISION_NOT_RESTORABLE',
  );
  expect(await outcomeOf({ action: 'cluster', targetFlags: [] }, none)).toBe('NO_BACKUP');
  for (const host of hosts) Object.assign(host, { state: 'down' }).folders.clear();
  expect(await outcomeOf(quorum, none)).toBe('NO_BACKUP');
});

test('nothing stops without the key of the backups, and a daemon that runs has to continue', async () => {
  startHosts();
  const call: Call = { action: 'cluster', targetFlags: [] };
  expect(await outcomeOf(call, { openBackups: () => sampleBackups(scratch.file('encrypted'), 'encrypted') })).toBe(
    'IDENTITY_MISSING',
  );
  const backups = await sampleBackups(scratch.file('in use'), 'in use');
  for (const storeAsOfMs of [undefined, 1_000]) {
    await using planned = (await plan(call, { openBackups: async () => backups, storeAsOfMs })) as RebuildPlan;
    expect(planned.steps.at(-1)).toBe(storeAsOfMs ? 'compare' : 'await-backups');
    expect(planned.record.storeAsOf).toBe(storeAsOfMs && '1970-01-01T00:00:01.000Z');
  }
});

test('the record that has come furthest counts, and a damaged one is not run over', async () => {
  startHosts();
  const { record } = await runCall({ action: 'cluster', targetFlags: [], cut: ['swap', 1] });
  const last = hosts[0]!.record!;
  hosts[0]!.record = { ...last, step: 'stop-etcd', serial: last.serial - 1 };
  hosts[2]!.record = undefined;
  expect((await runCall({ action: 'cluster', targetFlags: [] })).record.token).toBe(record.token);
  expect(parseRecord(JSON.stringify(last), 'm1')).toEqual(last);
  for (const text of ['', JSON.stringify({ ...last, version: 2 }), JSON.stringify({ ...last, token: '' })]) {
    expect(() => parseRecord(text, 'm1')).toThrow('is damaged');
  }
});

test('one host decides that Kubernetes is stopped, and the oldest etcd for which the data is made', async () => {
  Object.assign(startHosts()[1], { programs: ['kube-apiserver'], version: '3.5.16' });
  await using planned = (await plan({ action: 'cluster', targetFlags: [] })) as RebuildPlan;
  expect(planned.steps).toEqual(expect.arrayContaining(['stop-kubernetes', 'start-kubernetes']));
  await using folder = tempDir();
  expect((await buildData(planned, folder.path, context)).target).toBe('3.5');
  for (const host of hosts) host.version = '3.6.5';
  await using upgraded = (await plan({ action: 'cluster', targetFlags: [] })) as RebuildPlan;
  await using other = tempDir();
  expect((await buildData(upgraded, other.path, context)).target).toBe('3.6');
});

test('a repeated call with a relative time restores the moment of the first one', async () => {
  startHosts();
  const call: Call = { action: 'cluster', targetFlags: ['--time', '10m'], cut: ['prepare', 1] };
  await runCall({ ...call, wanted: { to: { kind: 'revision', revision: 2 } } });
  const later = { ...call, wanted: { to: { kind: 'time', timeMs: Date.now() } } } as const;
  expect(await outcomeOf(later), 'the cluster has run on').toBe('RECOVERY_RUNNING');
  expect((await runCall({ ...later, resume: true })).record.state?.revision).toBe(2);
  expect((await runCall(call)).record.state?.revision, 'the newest state is not fixed').toBe(3);
  await runCall({ ...call, wanted: { to: { kind: 'revision', revision: 2 } } });
  expect((await runCall({ ...later, targetFlags: ['--time', '5m'] })).record.state?.revision).toBe(3);
});

test('the record of 0.5 is continued while etcd is stopped, and later only by choice', async () => {
  const path = new URL('../../../../test/src/releases/fixtures/0.5-host-record.json', import.meta.url);
  const recorded = parseRecord(readFileSync(path, 'utf8'), 'm1');
  const host = new ModelHost(recorded.members[0]!, previousClusterId(recorded)!);
  hosts = [Object.assign(host, { record: recorded, state: 'disabled' })];
  host.folders.set(recorded.token, newClusterId(recorded));
  const call: Call = { action: 'cluster', targetFlags: recorded.wish };
  expect(await outcomeOf({ ...call, restart: true })).toBe('RECOVERY_RUNNING');
  expect((await runCall({ ...call, cut: ['compare', 0] })).steps[0]).toBe('swap');
  host.record = { ...recorded, step: 'compare' };
  expect(await outcomeOf(call)).toBe('RECOVERY_RUNNING');
  expect((await runCall({ ...call, resume: true })).steps).not.toContain('swap');
  expect(await outcomeOf({ ...call, resume: true })).toBe('NOTHING_TO_DO');
  const undo = await runCall({ action: 'undo', targetFlags: [] });
  expect(keptData(host, undo.record)).toBe(previousClusterId(recorded));
});

test('a missing user of etcd stops a recovery before its first step, but not its preview', async () => {
  startHosts();
  await using planned = (await plan({ action: 'cluster', targetFlags: [] })) as RebuildPlan;
  await expect(requireUser(planned, context)).rejects.toMatchObject({
    code: 'ETCD_AUTH',
    remedy: expect.stringContaining('recover cluster --ssh m1 --user root'),
  });
  expect(await requireUser({ ...planned, request: { ...planned.request, isPreview: true } }, context)).toHaveLength(1);
});

test('a recovery of prefixes does not begin if it would lose the password that it logs in with', async () => {
  startHosts();
  await using planned = (await plan({ action: 'cluster', targetFlags: [] })) as RebuildPlan;
  const credentials = { auth: { username: 'app' }, maintenanceAuth: { username: 'root', passwordFile: 'root.txt' } };
  const check = (changes: Partial<typeof planned.request.wanted>) => {
    const request = { ...planned.request, wanted: { ...planned.request.wanted, ...changes } };
    return requireUser({ ...planned, request }, { ...context, credentials });
  };
  await expect(check({ onlyPrefix: ['a'], passwordHashes: { app: 'hash' } })).rejects.toMatchObject({
    remedy: expect.stringContaining('recover cluster --ssh m1 --keep-password root=root.txt'),
  });
  expect(await check({ onlyPrefix: ['a'], passwordHashes: { root: 'hash' } })).toEqual([]);
  expect(await check({})).toEqual([]);
});

test('a swap that cannot be continued is finished before the disks are read, because its data may be the newest', async () => {
  const [first, second, third] = startHosts();
  const { record } = await runCall({ action: 'quorum', targetFlags: [], cut: ['swap', 1] });
  third.folders.clear();
  await runCall({ action: 'quorum', targetFlags: [], cut: ['read-disks', 0] });
  expect([first.data, second.data]).toEqual([newClusterId(record), newClusterId(record)]);
  await runCall({ action: 'quorum', targetFlags: [] });
  const undo = await runCall({ action: 'undo', targetFlags: [] });
  expect([first, second].map((host) => keptData(host, undo.record))).toEqual([backedUp, backedUp]);
});

test('a quorum that is lost again before the end of its recovery is recovered from the new disks', async () => {
  startHosts();
  const { record } = await runCall({ action: 'quorum', targetFlags: [], cut: ['compare', 0] });
  for (const host of hosts.slice(1)) host.state = 'down';
  const again = await runCall({ action: 'quorum', targetFlags: [] });
  expect([again.steps.includes('read-disks'), previousClusterId(again.record)]).toEqual([true, newClusterId(record)]);
});

test('no undo moves the data away when the old one is gone', async () => {
  startHosts();
  const { record } = await runCall({ action: 'cluster', targetFlags: [] });
  for (const host of hosts) host.folders.delete(`member.lost-${record.token}`);
  expect(await plan({ action: 'undo', targetFlags: [] })).toMatchObject({
    message: expect.stringMatching(/^None of the hosts has the old data/),
  });
});

async function recoverKubernetes(): Promise<HostRecord> {
  for (const host of startHosts()) Object.assign(host, { programs: ['kube-apiserver'], usedBytes: 1 });
  return (await runCall({ action: 'cluster', targetFlags: [] })).record;
}

test('an undo of Kubernetes leaves out a host that is off, and takes it in if it returns before the swap', async () => {
  await recoverKubernetes();
  const third = hosts.pop()!;
  vi.spyOn(HostSite.prototype, 'locateAll').mockResolvedValueOnce([]);
  await using planned = (await plan({ action: 'undo', targetFlags: [], stopped: ['m3'] })) as RebuildPlan;
  expect(planned.record).toMatchObject({ members: MEMBERS.slice(0, 2), absent: [third.member] });
  await run(planned, ['prepare', 0]);
  hosts.push(third);
  expect((await runCall({ action: 'undo', targetFlags: [] })).record).toMatchObject({ members: MEMBERS, absent: [] });
});

test('the plan of an undo says that the revision of Kubernetes will fall', async () => {
  await recoverKubernetes();
  for (const host of hosts) host.record!.absent = [{ name: 'm4', peerUrls: ['http://m4.invalid:2380'] }];
  const { notes } = await runCall({ action: 'undo', targetFlags: [] });
  expect(notes).toMatchObject([{ en: expect.stringMatching(/revision will decrease.* m4 /) }]);
});

test('an undo that rebuilds the kept data looks for v2 keys there', async () => {
  const { keptAs } = await recoverKubernetes();
  Object.assign(hosts[0]!, { state: 'down' }).flags.set('enable-v2', 'true');
  expect((await runCall({ action: 'undo', targetFlags: [] })).v2?.keptAs).toBe(keptAs);
});

test('the new revision is above all that clients may have seen', async () => {
  startHosts();
  await using planned = (await plan({ action: 'cluster', targetFlags: [] })) as RebuildPlan;
  const raisedWith = async (liveRevision: number, raisedTo: number): Promise<number> => {
    await using folder = tempDir();
    const site = { record: { raisedTo } } as HostSite;
    return (await buildData({ ...planned, liveRevision, site }, folder.path, context)).raisedTo;
  };
  expect(await raisedWith(1e12, 0)).toBeGreaterThan(1e12);
  expect(await raisedWith(0, 1e12)).toBeGreaterThan(1e12);
});

test('a host that no list has is not replaced while it holds another cluster', async () => {
  startHosts()[2].folders.set('member', 99n);
  hosts[2]!.state = 'down';
  const replaced = planReplacement({ ...REQUEST, members: ['m3'], hash: 'auto' }, context);
  await expect(replaced).rejects.toMatchObject({ code: 'DATA_DIR_FOREIGN' });
});

test('a name that no list has replaces no other member', async () => {
  startHosts();
  const connect = () => Promise.reject(new EtcdOpsError('HOST_UNREACHABLE', { message: 'unknown' }));
  const replaced = planReplacement({ ...REQUEST, members: ['m'], hash: 'auto' }, { ...context, connect });
  await expect(replaced).rejects.toThrow('There is no member m;');
});

test('no member that is to be replaced counts as sound', async () => {
  const [first, , third] = startHosts();
  // An interrupted call has added the third member, and has not started it.
  first.listed = [first.member, { ...third.member, id: 7n }];
  third.state = 'disabled';
  await using replacement = await planReplacement({ ...REQUEST, members: ['m2', 'm3'], hash: 'auto' }, context);
  expect(replacement.sound.map(({ name }) => name)).toEqual(['m1']);
});

test('without backups, the disks of two clusters name none as the one that is replaced', async () => {
  const none = { openBackups: withoutBackups };
  startHosts();
  for (const expected of [backedUp, undefined]) {
    await using planned = (await plan({ action: 'quorum', targetFlags: [] }, none)) as RebuildPlan;
    expect(previousClusterId(planned.record)).toBe(expected);
    hosts[2]!.folders.set('member', 99n);
  }
});
