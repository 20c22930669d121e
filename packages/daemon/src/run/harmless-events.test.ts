/**
 * Simulates the election of three daemons on manual clocks. Their readings of the records, their judgement of divergence and the problems that
 * standbys report are real; etcd, the store and the capture are a model. `bin/chaos admin --harmless` plays such events with real processes.
 */
import { judgeCluster, judgeFleet } from '@etcd-ops/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { encodeWriter, Random, writerKey, type ObjectStore } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { DivergenceCheck, WriterPoll } from '@etcd-ops/writer';
import { expect, test } from 'vitest';
import { StandbyObserver } from '../standby/standby-observer.ts';

const START_MS = Date.UTC(2026, 10, 20);
const POLL_MS = 10_000;
const LIMIT_MS = 270_000;
const POLLS_PER_RENEWAL = 6;
/** The life of a record, and the two polls that notice its last renewal and its end. */
const TAKEOVER_POLLS_MAX = 20;
const EVENTS = ['reboot', 'crash', 'pause', 'set-clock', 'lag', 'election'] as const;
const SOUND_ETCD = { assess: async () => undefined, lacksLeader: async () => false };

class Site {
  readonly findings: string[] = [];
  takeovers = 0;
  #canStart = true;
  readonly #random: Random;
  readonly #members: number;
  readonly #objects = new Map<string, { key: string; body: Buffer; bytes: number; modifiedAtMs: number }>();
  readonly #hosts = ['a', 'b', 'c'].map((name) => {
    const clock = new ManualClock(START_MS);
    return { name, clock, away: 0, lag: 0, head: 1, waited: 0, ...this.#boot(clock) };
  });
  readonly #etcd = { clusterId: 1n, revision: 1, raftTerm: 1n };
  #writer: { name: string; polls: number; since: string } | undefined;
  #nowMs = START_MS;
  #stored = 1;
  #uploadedMs = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#members = random.pick([1, 3]);
  }

  disturb(): void {
    const [host, event] = [this.#random.pick(this.#hosts), this.#random.pick(EVENTS)];
    if (event === 'election') this.#etcd.raftTerm++;
    else if (event === 'lag') host.lag = this.#members === 1 ? 0 : this.#random.integer(1, 30);
    else if (event === 'set-clock') {
      host.clock.step(this.#nowMs - host.clock.now() + this.#random.integer(-600, 600) * 1_000);
    } else {
      if (this.#writer?.name === host.name) {
        if (event === 'reboot') this.#renew('ended');
        this.#writer = undefined;
      }
      Object.assign(
        host,
        { away: this.#random.integer(1, 40), waited: 0 },
        event !== 'pause' && this.#boot(host.clock),
      );
    }
  }

  upload(): void {
    this.#uploadedMs = this.#nowMs;
  }

  /** Ends the active daemon, and lets no other one start. */
  losePower(): void {
    [this.#writer, this.#canStart] = [undefined, false];
  }

  async poll(): Promise<void> {
    this.#nowMs += POLL_MS;
    this.#etcd.revision += this.#random.pick([0, 0, 0, 5]);
    for (const host of this.#hosts) {
      // The monotonic clock of a suspended machine does not advance.
      if (host.away-- > 0) {
        host.clock.step(POLL_MS);
        continue;
      }
      host.clock.skip(POLL_MS);
      if (host.lag-- <= 0) host.head = this.#etcd.revision;
      if (this.#writer?.name === host.name) {
        this.#stored = Math.max(this.#stored, host.head);
        if (++this.#writer.polls % POLLS_PER_RENEWAL === 0) this.#renew('writes');
        continue;
      }
      const { clusters, problems: fleetProblems } = await host.observer.survey();
      const options = { nowMs: host.clock.now() };
      const healths = [...clusters.values()].map((facts) => judgeCluster({ ...facts, fleetProblems }, options));
      const { verdict, problems } = judgeFleet(fleetProblems, healths, options);
      // The events may also leave no host running for longer than the limit.
      const unrenewedMs =
        this.#nowMs - Math.max(...Array.from(this.#objects.values(), ({ modifiedAtMs }) => modifiedAtMs));
      if (verdict === 'critical' && (unrenewedMs < LIMIT_MS || !this.#canStart)) {
        this.findings.push(`${host.name} pages: ${problems[0]?.id}`);
      }
      const local = { ...this.#etcd };
      host.divergence.note(local);
      const active = host.writers.active(await host.writers.list());
      const end = { timeline: 1, revision: this.#stored, rows: 'same', clusterId: '1' } as const;
      if (active && host.divergence.judge(active.record, end) === 'other') this.findings.push(`${host.name} is fenced`);
      host.waited = this.#writer === undefined ? host.waited + 1 : 0;
      if (host.waited > TAKEOVER_POLLS_MAX) this.findings.push(`${host.name} does not take over`);
      if (active !== undefined || !this.#canStart) continue;
      host.observer.noteAttended();
      if (this.#writer !== undefined) this.findings.push(`${host.name} displaces a living writer`);
      this.#writer = { name: host.name, polls: 0, since: new Date(host.clock.now()).toISOString() };
      this.#renew('writes');
      this.takeovers++;
      for (const one of this.#hosts) one.waited = 0;
    }
  }

  #boot(clock: ManualClock) {
    const store = {
      list: () => this.#objects.values(),
      get: async (key: string) => this.#objects.get(key)!.body,
      stat: async (key: string) => this.#objects.get(key),
    };
    const writers = new WriterPoll('prod', async () => store as unknown as ObjectStore, clock);
    const observer = new StandbyObserver({ name: 'prod' } as ClusterSpec, writers, clock, {
      ...SOUND_ETCD,
      lastUploadMs: async () => this.#uploadedMs,
    });
    return { writers, observer, divergence: new DivergenceCheck() };
  }

  #renew(state: 'writes' | 'ended'): void {
    const { name: host, since } = this.#writer!;
    const { clock, head: headRevision } = this.#hosts.find(({ name }) => name === host)!;
    const own = { cluster: 'prod', writer: host.repeat(16), host, state, since, ttlMs: 180_000 };
    const members = Array.from({ length: this.#members }, () => ({ name: 'm', id: '1', peerUrls: [] }));
    const seen = { endpoints: [], clusterId: '1', timeline: 1, members, headRevision, silentMs: 0 };
    const body = encodeWriter({
      version: 1,
      kind: 'writer',
      ...own,
      ...seen,
      ...(state === 'ended' && { graceMs: 120_000 }),
      seenAt: new Date(clock.now()).toISOString(),
    });
    this.#objects.set(writerKey(own), { key: writerKey(own), body, bytes: body.length, modifiedAtMs: this.#nowMs });
  }
}

test('after any sequence of harmless events, one daemon writes, none is fenced, and no standby pages', async () => {
  const findings: string[] = [];
  let takeovers = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const random = new Random(seed);
    const site = new Site(random);
    for (let events = 0; events < 20; events++) {
      site.disturb();
      for (let polls = random.integer(0, 25); polls > 0; polls--) await site.poll();
    }
    findings.push(...site.findings.slice(0, 1).map((finding) => `seed ${seed}: ${finding}`));
    takeovers += site.takeovers;
  }
  expect(findings).toEqual([]);
  expect(takeovers).toBeGreaterThan(80);
});

test('standbys page if none of them can take over', async () => {
  const site = new Site(new Random(1));
  await site.poll();
  site.losePower();
  for (let polls = 0; polls < 26; polls++) await site.poll();
  expect(site.findings).not.toContainEqual(expect.stringContaining('pages'));
  for (let polls = 0; polls < 3; polls++) await site.poll();
  expect(site.findings).toContain('b pages: no-daemon');
});

test('standbys count from the last upload, if that has followed the last renewal', async () => {
  const site = new Site(new Random(1));
  for (let polls = 0; polls < POLLS_PER_RENEWAL; polls++) await site.poll();
  site.upload();
  site.losePower();
  for (let polls = 0; polls < 26; polls++) await site.poll();
  expect(site.findings).not.toContainEqual(expect.stringContaining('pages'));
  for (let polls = 0; polls < 3; polls++) await site.poll();
  expect(site.findings).toContain('b pages: no-daemon');
});
