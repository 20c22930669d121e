import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import {
  computeMembership,
  encodeRaftFiles,
  EtcdOpsError,
  FIRST_WAL_NAME,
  isEtcdOpsError,
  orError,
} from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { freePorts, skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { HostRecord } from '@etcd-ops/health/recovery';
import { sampleBackups } from '../restore/testing/sample-backups.ts';
import { applyRebuild } from './apply-rebuild.ts';
import { sendData } from './copy-data.ts';
import { findHosts } from './find-hosts.ts';
import { startKubernetes, stopEtcd } from './host-services.ts';
import { HostSite, type HostProbe } from './host-site.ts';
import type { HostsContext, RebuildRequest } from './hosts-request.ts';
import { joinHost } from './join-host.ts';
import type { KnownBackups } from './known-backups.ts';
import type { MemberHost } from './member-host.ts';
import type { RebuildPlan } from './plan-rebuild.ts';
import { folderHost, missingHostPrograms } from './testing/folder-host.ts';

describe('what has to be seen before a host is changed', skipFor(missingHostPrograms()), () => {
  const scratch = tempDir();
  const shell = folderHost(scratch.path, 'm1');
  const wait = { timeoutMs: 60_000, signal: new AbortController().signal };
  let port: number;
  let member: { name: string; peerUrls: [string] };
  /** It answers on the peer URL, as an etcd that has joined. */
  const etcd = createServer((_, response) => {
    const listed = `[{"id":${idOf('new')},"name":"m2","peerURLs":[],"clientURLs":["http://m2.invalid"]}]`;
    response.writeHead(200, { 'x-etcd-cluster-id': '1' }).end(listed);
  });
  const idOf = (token: string): bigint => computeMembership([member], token).members[0]!.id;

  async function setListening(isOn: boolean): Promise<void> {
    if (isOn === etcd.listening) return;
    etcd.closeAllConnections();
    await (isOn ? once(etcd.listen(port, '127.0.0.1'), 'listening') : once(etcd.close(), 'close'));
  }

  /** A host whose changes are only noted. */
  function hostWith(onChange: (step: string) => unknown, dataDir = scratch.file('data')): MemberHost {
    const unit = (...words: string[]) => ({ kind: 'unit', id: words[0], words, onHost: String });
    return {
      ...member,
      shell,
      dataDir,
      disk: {},
      facts: { services: [unit('kube-scheduler'), unit('kube-apiserver', `--secure-port=${port}`)] },
      etcd: { service: unit('etcd'), flags: new Map(), dataDir, walDir: join(dataDir, 'member', 'wal') },
      ports: { peer: { shell, url: member.peerUrls[0] } },
      async change(script: string, { id = 'data' } = {}) {
        await onChange(`${/stop|start|launch|set_aside/.exec(script)?.[0]} ${id}`);
        return '';
      },
    } as unknown as MemberHost;
  }

  /** Returns a data directory with the log of the cluster of that token. */
  function dataOf(token: string): string {
    const dataDir = scratch.file(token);
    const { wal } = encodeRaftFiles(computeMembership([member], token), idOf(token), { confStateInWal: true });
    mkdirSync(join(dataDir, 'member', 'wal'), { recursive: true });
    writeFileSync(join(dataDir, 'member', 'wal', FIRST_WAL_NAME), wal);
    return dataDir;
  }

  /** Runs one step of a recovery of the cluster with the token `old`. Returns whether it has copied from the host. */
  async function runStep(step: string, host: MemberHost, known: object): Promise<boolean> {
    const previousId = computeMembership([member], 'old').clusterId.toString(16);
    const record = { action: 'quorum', members: [member], absent: [], token: 'new', previousId };
    const plan = {
      site: {},
      standIns: { replaced: [] },
      hosts: [host],
      steps: [step],
      warnings: [],
      request: { ssh: [], timeoutMs: 0 },
      record,
      known,
      restore: { plan: { timeline: 1 } },
    };
    let hasCopied = false;
    const context = { ...wait, tempDir: scratch.path, onProgress: String, onRestoreProgress: () => (hasCopied = true) };
    await applyRebuild(plan as unknown as RebuildPlan, context as unknown as HostsContext);
    return hasCopied;
  }

  beforeAll(async () => {
    [port] = (await freePorts(1)) as [number];
    member = { name: 'm2', peerUrls: [`http://127.0.0.1:${port}`] };
  });
  afterAll(async () => {
    await setListening(false);
    await scratch.remove();
  });

  test('a member of any list is left out only if it is silent, and vouched for or without data', async () => {
    const { inventory } = await sampleBackups(scratch.file('backups'), 'a loss');
    const withData = folderHost(scratch.file('other'));
    withData.write('var/lib/etcd/member/snap/db', '');
    const visits: Record<string, HostProbe> = {
      unreachable: { failure: new EtcdOpsError('HOST_UNREACHABLE', { message: 'off' }) },
      failed: { failure: new EtcdOpsError('HOST_FAILED', { message: 'broken' }) },
      blank: { blank: shell },
      'only data': { blank: withData },
    };
    const outcomeOf = async (list: string, visit: string, consent = 'none', silentNames = 0): Promise<string> => {
      const only = (name: string) => (list === name ? [member] : []);
      const step = consent === 'in a finished recovery' ? 'done' : 'build';
      const members = [{ name: 'm1', peerUrls: ['http://m1.invalid:1'] }, ...only('record')];
      const record = { step, token: 't', members, absent: consent.startsWith('in a') ? [member] : [] };
      const own = { ...hostWith(String), ...members[0], disk: { record }, running: { members: only('etcd') } };
      const request = {
        action: 'cluster',
        targetFlags: [],
        ssh: [],
        stopped: [consent === 'by name' ? 'm2' : 'm20'],
        initialCluster: list === 'request' ? `m2=${member.peerUrls[0]}` : undefined,
      } as unknown as RebuildRequest;
      const site = new HostSite(request, {} as HostsContext);
      site.hosts.push(own as unknown as MemberHost);
      for (let at = 0; at < silentNames; at++) {
        site.unreached.push(new EtcdOpsError('HOST_UNREACHABLE', { message: 'off' }));
      }
      vi.spyOn(site, 'locate').mockImplementation(async ({ name }) =>
        name === 'm1' ? { host: site.hosts[0]! } : visits[visit]!,
      );
      const recorded = { members: [members[0], ...only('backups')], former: only('before a loss') };
      const known = { clusterIds: [], inventory, recorded } as unknown as KnownBackups;
      const absent = await orError(() => findHosts(site, known, request));
      return isEtcdOpsError(absent) ? absent.code : `without ${absent.map((one) => one.member.name).join()}`;
    };
    await setListening(false);
    for (const list of ['request', 'record', 'etcd', 'before a loss']) {
      expect(await outcomeOf(list, 'unreachable'), list).toBe('HOST_UNREACHABLE');
    }
    for (const [visit, consent, outcome] of [
      ['unreachable', 'by name', 'without m2'],
      ['unreachable', 'in an open recovery', 'without m2'],
      ['unreachable', 'in a finished recovery', 'HOST_UNREACHABLE'],
      ['failed', 'none', 'HOST_FAILED'],
      ['failed', 'by name', 'without m2'],
      ['blank', 'none', 'without m2'],
      ['only data', 'none', 'HOST_UNREACHABLE'],
    ] as const) {
      expect(await outcomeOf('backups', visit, consent), `${visit}, ${consent}`).toBe(outcome);
    }
    // An unreachable host from --ssh may run a member that is missing from every member list.
    expect(await outcomeOf('backups', 'unreachable', 'by name', 1)).toBe('without m2');
    expect(await outcomeOf('backups', 'unreachable', 'by name', 2)).toBe('HOST_UNREACHABLE');
    await setListening(true);
    expect(await outcomeOf('backups', 'blank', 'by name')).toBe('DATA_DIR_IN_USE');
  });

  test.for([
    ['old', 1, true],
    ['other', 1, false],
    ['old', 2, false],
  ] as const)(
    'a disk of the %s cluster, whose backups reach timeline %i, may continue the first: %s',
    async ([token, timeline, isUsed]) => {
      const manifest = { clusterId: computeMembership([member], 'old').clusterId.toString(16), memberId: '1' };
      const known = { inventory: { timelines: [{ timeline, fulls: [{ manifest }] }] } };
      expect(await runStep('read-disks', hostWith(String, dataOf(token)), known)).toBe(isUsed);
    },
  );

  test('a recovery does not end while another cluster answers, or before a backup of the new one', async () => {
    await setListening(true);
    await expect(runStep('await-members', hostWith(String), {})).rejects.toThrow('etcd is not ready');
    const { store } = new TestRepository(scratch.path);
    const backups = { kind: 'repository', store, inventory: { cluster: 'test' } };
    await expect(runStep('await-backups', hostWith(String), { backups })).rejects.toMatchObject({
      code: 'BACKUP_STALE',
    });
  });

  test('etcd counts as stopped only if its port refuses', async () => {
    await setListening(true);
    const host = hostWith(String);
    await expect(stopEtcd(host)).rejects.toThrow(/could not be confirmed that nothing listens at \S+ any more/);
    host.ports.peer.shell = { ...shell, spawn: () => shell.spawn(['false']) };
    await expect(stopEtcd(host)).rejects.toThrow(/could not be confirmed that nothing listens at \S+ any more/);
  });

  test('no controller starts before its API server is ready', async () => {
    await setListening(false);
    const steps: string[] = [];
    const host = hostWith((step) => steps.push(step));
    await expect(startKubernetes(host, { ...wait, timeoutMs: 0 })).rejects.toThrow('kube-apiserver is not ready');
    expect(steps).toEqual(['start kube-apiserver']);
  });

  test('a copy that the host reads back otherwise is refused', async () => {
    const built = { database: shell.write('db', 'a'), bytes: 1, checksum: '0 1', receipt: '', target: '3.5' } as const;
    const record = { members: [member], token: 'new' } as unknown as HostRecord;
    const sent = sendData(hostWith(String), built, record, { ...wait, onBytes: String });
    await expect(sent).rejects.toMatchObject({ code: 'PROOF_FAILED' });
  });

  test.for([
    ['old', ['set_aside data']],
    ['new', []],
  ] as const)(
    'a member that joins with the data of its %s id is stopped first, and then has %j',
    async ([token, moves]) => {
      await setListening(true);
      const dataDir = dataOf(token);
      const steps: string[] = [];
      const host = hostWith(async (step) => {
        steps.push(step);
        if (step.endsWith(' etcd')) await setListening(step !== 'stop etcd');
      }, dataDir);
      const own = { ...member, id: idOf('new'), clientUrls: [], isLearner: true };
      await joinHost(host, { clusterId: 1n, members: [own] }, wait);
      const stops = ['stop kube-scheduler', 'stop kube-apiserver', 'stop etcd'];
      expect(steps).toEqual([...stops, ...moves, 'launch etcd', 'start etcd']);
    },
  );
});
