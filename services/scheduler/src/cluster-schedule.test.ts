import {
  clusterSpecSchema,
  type ClusterSpec,
  type DispatchOutcome,
  type LastDone,
  type TaskInput,
} from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { createLogger, createMetrics } from '@etcd-ops/service-kit';
import { describe, expect, it } from 'vitest';
import { runClusterSchedule } from './cluster-schedule.ts';
import type { StreamState } from './decisions.ts';
import { RecipientChanges } from './recipient-changes.ts';
import type { SchedulerPort } from './scheduler-port.ts';
import { createSchedulerMetrics } from './metrics.ts';
import { schedulerSettings } from './settings.ts';
import { TickDispatcher } from './tick-dispatcher.ts';

const logger = createLogger({ level: 'silent', name: 'test' });
const START = Date.parse('2026-11-20T09:03:00Z');

type Section = 'snapshots' | 'retention' | 'defrag' | 'proof' | 'merging';

/** Returns a spec without test restores and merges, which have their own tests. */
function makeSpec(changes: Partial<Record<Section, object>> & { destinations?: object[] } = {}): ClusterSpec {
  return clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['127.0.0.1:1'],
    store: { provider: 'Local', bucket: '/b' },
    retention: { gcPeriodMs: 86_400_000 },
    proof: { enabled: false, witnesses: 'off' },
    merging: { enabled: false },
    ...changes,
  });
}

/** The queue as JetStream is: one task per kind, message ids remembered. */
class FakePort implements SchedulerPort {
  readonly accepted: string[] = [];
  readonly done = new Map<string, LastDone>();
  readonly busy = new Set<string>();
  stream: StreamState & { recordedSequence: number } = { headSequence: 0, bytes: 0, recordedSequence: 0 };
  polls = 0;
  /** If set, each poll finds one more event. */
  grows = false;
  /** Number of reads of the recorded position. */
  positionsRead = 0;
  broken = false;
  disruptions = 0;
  readonly #ids = new Set<string>();

  dispatch(task: TaskInput, messageId: string): Promise<DispatchOutcome> {
    if (this.broken) return Promise.reject(new EtcdOpsError('BUS_UNREACHABLE', { message: 'away' }));
    const lane = task.kind === 'copy' ? `${task.kind} ${task.destination}` : task.kind;
    if (lane !== 'verify' && this.busy.has(lane)) return Promise.resolve('busy');
    if (this.#ids.has(messageId)) return Promise.resolve('duplicate');
    this.#ids.add(messageId);
    const at = task.tick === undefined ? '' : ` ${task.tick.slice(11, 19)}`;
    const cut = task.kind === 'delta' ? ` to ${task.cutSequence}` : '';
    this.accepted.push(`${lane} ${'cause' in task ? task.cause : ''}${at}${cut}`);
    return Promise.resolve('accepted');
  }

  lastDone(kind: string, _cluster: string, destination?: string): Promise<LastDone | undefined> {
    const lane = destination === undefined ? kind : `${kind} ${destination}`;
    return this.broken
      ? Promise.reject(new EtcdOpsError('BUS_UNREACHABLE', { message: 'away' }))
      : Promise.resolve(this.done.get(lane));
  }

  isQueued(kind: string, _cluster: string, destination?: string): Promise<boolean> {
    return Promise.resolve(this.busy.has(destination === undefined ? kind : `${kind} ${destination}`));
  }

  giveUp(kind: string, atMs: number, code: string): void {
    this.finish(kind, new Date(atMs).toISOString(), {
      taskId: String(atMs),
      ok: false,
      summary: { failure: { code } },
    });
    this.disruptions++;
  }

  streamState(): Promise<StreamState> {
    this.polls++;
    if (this.grows) this.stream = { ...this.stream, headSequence: this.stream.headSequence + 1 };
    return this.broken
      ? Promise.reject(new EtcdOpsError('BUS_UNREACHABLE', { message: 'away' }))
      : Promise.resolve(this.stream);
  }

  isRecorded(_cluster: string, { headSequence }: StreamState): Promise<boolean> {
    this.positionsRead++;
    return Promise.resolve(headSequence === this.stream.recordedSequence);
  }

  finish(kind: string, iso: string, changes: Partial<LastDone> = {}): void {
    this.done.set(kind, { version: 1, taskId: 'x', finishedAt: iso, ok: true, summary: {}, ...changes });
  }
}

interface Setup {
  spec?: ClusterSpec;
  port?: FakePort;
  clock?: ManualClock;
  managedUntilMs?: number;
  fleet?: () => number;
}

function start({
  spec = makeSpec(),
  port = new FakePort(),
  clock = new ManualClock(START),
  managedUntilMs,
  fleet = () => 1,
}: Setup = {}) {
  const stop = new AbortController();
  const metrics = createMetrics('test');
  const dispatcher = new TickDispatcher({ port, clock, logger, metrics });
  const gauges = createSchedulerMetrics(metrics);
  const settings = schedulerSettings.parse({});
  const recipients = new RecipientChanges();
  const options = { spec, recipients, settings, port, dispatcher, gauges, clock, logger, signal: stop.signal };
  const ended = runClusterSchedule({
    ...options,
    fleetSize: fleet,
    disruptions: () => port.disruptions,
    managedUntilMs,
  });
  return {
    port,
    clock,
    metrics,
    end: async () => {
      stop.abort();
      await ended;
    },
  };
}

describe('fulls', () => {
  it('requests one at each tick', async () => {
    const { port, clock, end } = start();
    await clock.advance(45 * 60_000);
    expect(port.accepted).toEqual(['full schedule 09:20:00', 'full schedule 09:40:00']);
    await end();
  });

  it('reports the next one of each kind, and 0 without a schedule', async () => {
    const { metrics, clock, end } = start();
    await clock.advance(1_000);
    const next = async (kind: string): Promise<string | undefined> =>
      new RegExp(`^etcdops_next_tick_timestamp_seconds{cluster="[^"]+",kind="${kind}"} (.*)$`, 'm').exec(
        await metrics.text(),
      )?.[1];
    expect(await next('full')).toBe(String(Date.parse('2026-11-20T09:20:00.000Z') / 1_000));
    expect(await next('defrag')).toBe('0');
    await clock.advance(20 * 60_000);
    expect(await next('full')).toBe(String(Date.parse('2026-11-20T09:40:00.000Z') / 1_000));
    await end();
  });

  it('requests one at once when the newest was made for other recipients', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z', { summary: { encryptionDigest: 'none' } });
    const { clock, end } = start({ port, spec: { ...makeSpec(), encryption: { recipients: ['age1new'] } } });
    await clock.advance(60_000);
    expect(port.accepted).toEqual(['full schedule 09:01:00']);
    await end();
  });

  it('catches up on missed ticks once, with the newest', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T05:10:00.000Z');
    const { clock, end } = start({ port });
    await clock.advance(1_000);
    expect(port.accepted).toEqual(['full schedule 09:00:00']);
    await end();
  });

  it('waits for the next tick when the newest one is done, or when there was never a full', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    const runs = [start({ port }), start()];
    for (const { clock, port: each, end } of runs) {
      await clock.advance(16 * 60_000);
      expect(each.accepted).toEqual([]);
      await clock.advance(60_000);
      expect(each.accepted).toEqual(['full schedule 09:20:00']);
      await end();
    }
  });

  it('does not count the ticks of a changed schedule as missed', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T00:10:00.000Z');
    const { clock, end } = start({ port, managedUntilMs: START - 10_000 });
    await clock.advance(1_000);
    expect(port.accepted).toEqual([]);
    await end();
  });

  it('is dispatched once by two schedulers', async () => {
    const port = new FakePort();
    const runs = [start({ port }), start({ port, clock: new ManualClock(START + 1_500) })];
    for (const { clock } of runs) await clock.advance(45 * 60_000);
    expect(port.accepted).toEqual(['full schedule 09:20:00', 'full schedule 09:40:00']);
    for (const { end } of runs) await end();
  });

  it('drops a tick while the previous full is still running', async () => {
    const { port, clock, end } = start();
    await clock.advance(0);
    port.busy.add('full');
    await clock.advance(20 * 60_000);
    port.busy.clear();
    await clock.advance(20 * 60_000);
    expect(port.accepted).toEqual(['full schedule 09:40:00']);
    await end();
  });

  it('retries when the bus was unavailable at the tick', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    const { clock, end } = start({ port });
    await clock.advance(16 * 60_000);
    port.broken = true;
    await clock.advance(4 * 60_000);
    port.broken = false;
    await clock.advance(60_000);
    expect(port.accepted).toEqual(['full schedule 09:20:00']);
    await end();
  });

  it('delays the request in a fleet, with the tick still in its name', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    const { clock, end } = start({ port, fleet: () => 200 });
    await clock.advance(17 * 60_000);
    expect(port.accepted).toEqual([]);
    await clock.advance(60_000);
    expect(port.accepted).toEqual(['full schedule 09:20:00']);
    await end();
  });
});

describe('deltas', () => {
  const quiet = () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    return port;
  };

  it('requests one each period, but only while the head is ahead of the recorded position', async () => {
    const port = quiet();
    const { clock, end } = start({ port });
    await clock.advance(30_000);
    expect(port.accepted).toEqual([]);
    port.stream = { headSequence: 7, bytes: 900, recordedSequence: 3 };
    await clock.advance(10_000);
    port.stream = { headSequence: 7, bytes: 100, recordedSequence: 7 };
    await clock.advance(30_000);
    port.stream = { headSequence: 9, bytes: 100, recordedSequence: 7 };
    await clock.advance(20_000);
    expect(port.accepted).toEqual([
      'delta period 09:03:40 to 7',
      'delta period 09:04:20 to 9',
      'delta period 09:04:30 to 9',
    ]);
    await end();
  });

  it('reads the recorded position only where a delta is due and the head has not changed since the last one', async () => {
    const port = quiet();
    const { clock, end } = start({ port });
    await clock.advance(20_000);
    for (let headSequence = 1; headSequence <= 5; headSequence++) {
      port.stream = { headSequence, bytes: 100, recordedSequence: headSequence - 1 };
      await clock.advance(10_000);
    }
    expect(port.accepted).toHaveLength(5);
    expect(port.positionsRead).toBe(1);
    port.stream = { headSequence: 5, bytes: 100, recordedSequence: 5 };
    await clock.advance(10_000);
    expect([port.accepted.length, port.positionsRead]).toEqual([5, 2]);
    await end();
  });

  it('requests one early when many events wait', async () => {
    const port = quiet();
    const { clock, end } = start({ port });
    await clock.advance(11_000);
    port.stream = { headSequence: 50, bytes: 11 * 1024 * 1024, recordedSequence: 7 };
    await clock.advance(2_000);
    expect(port.accepted).toEqual(['delta bytes to 50']);
    await end();
  });

  it('checks each cluster less often as clusters are added, but still once per delta period', async () => {
    const port = quiet();
    let clusters = 1;
    const { clock, end } = start({ port, fleet: () => clusters });
    const pollsOf = async (ms: number): Promise<number> => {
      const before = port.polls;
      await clock.advance(ms);
      return port.polls - before;
    };
    expect(await pollsOf(60_000)).toBe(60);
    clusters = 300;
    port.grows = true;
    await clock.advance(20_000);
    expect(await pollsOf(60_000)).toBe(12);
    port.grows = false;
    clusters = 5_000;
    await clock.advance(20_000);
    port.stream = { headSequence: 7, bytes: 900, recordedSequence: 3 };
    port.accepted.length = 0;
    expect(await pollsOf(60_000)).toBe(6);
    expect(port.accepted).toHaveLength(6);
    await end();
  });

  it.each([10_000, 60_000])(
    'checks a still stream of a fleet seldom, with a period of %i ms',
    async (deltaPeriodMs) => {
      const port = quiet();
      const { clock, end } = start({ port, fleet: () => 100, spec: makeSpec({ snapshots: { deltaPeriodMs } }) });
      const pollsOfMinute = async (): Promise<number> => {
        await clock.advance(10_000);
        const before = port.polls;
        await clock.advance(60_000);
        return port.polls - before;
      };
      await clock.advance(deltaPeriodMs);
      expect(await pollsOfMinute()).toBe(6);
      port.grows = true;
      expect(await pollsOfMinute()).toBe(60);
      port.grows = false;
      // A large backlog does not count as still, because its task may have found the queue busy.
      port.stream = { ...port.stream, bytes: 11 * 1024 * 1024 };
      expect(await pollsOfMinute()).toBe(60);
      expect(port.accepted.some((task) => task.startsWith('delta bytes'))).toBe(true);
      await end();
    },
  );

  it('requests the delta of a rare write at the same time in a large fleet as after a busy time', async () => {
    const requested = async (wasBusy: boolean): Promise<string[]> => {
      const port = quiet();
      const { clock, end } = start({ port, fleet: () => 100 });
      port.grows = wasBusy;
      await clock.advance(36_000);
      Object.assign(port, { grows: false, stream: { headSequence: 70, bytes: 900, recordedSequence: 3 } });
      port.accepted.length = 0;
      await clock.advance(10_000);
      await end();
      return port.accepted;
    };
    expect([await requested(false), await requested(true)]).toEqual([
      ['delta period 09:03:40 to 70'],
      ['delta period 09:03:40 to 70'],
    ]);
  });

  it('continues after an outage, with the tick that is due then', async () => {
    const port = quiet();
    const { clock, end } = start({ port });
    port.broken = true;
    port.stream = { headSequence: 7, bytes: 1, recordedSequence: 3 };
    await clock.advance(65_000);
    port.broken = false;
    await clock.advance(2_000);
    expect(port.accepted).toEqual(['delta period 09:04:00 to 7']);
    await end();
  });

  it('requests none when deltas are off', async () => {
    const port = quiet();
    port.stream = { headSequence: 7, bytes: 900_000_000, recordedSequence: 3 };
    const { clock, end } = start({ port, spec: makeSpec({ snapshots: { deltaPeriodMs: 0 } }) });
    await clock.advance(60_000);
    expect(port.accepted).toEqual([]);
    await end();
  });
});

describe('garbage collection and defragmentation', () => {
  it('collects in the period after a new full', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    port.finish('gc', '2026-11-20T09:02:00.000Z');
    const { clock, end } = start({ port, spec: makeSpec({ retention: { gcPeriodMs: 60_000 } }) });
    await clock.advance(5 * 60_000);
    expect(port.accepted).toEqual([]);
    port.finish('full', '2026-11-20T09:08:30.000Z');
    await clock.advance(60_000);
    expect(port.accepted).toEqual(['gc schedule 09:09:00']);
    await end();
  });

  it('runs again for the objects that the last collection had to leave, after their grace period', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    port.finish('gc', '2026-11-20T09:02:00.000Z', { summary: { marked: { count: 3 }, waiting: 0, held: 0 } });
    const { clock, end } = start({ port, spec: makeSpec({ retention: { gcPeriodMs: 60_000, graceMs: 300_000 } }) });
    await clock.advance(3 * 60_000);
    expect(port.accepted).toEqual([]);
    await clock.advance(60_000);
    expect(port.accepted).toEqual(['gc schedule 09:07:00']);
    await end();
  });

  it('defragments on its schedule, and only where that is enabled', async () => {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    const defrag = { enabled: true, schedule: '5 * * * *' };
    const { clock, end } = start({ port, spec: makeSpec({ defrag }) });
    await clock.advance(3 * 60_000);
    expect(port.accepted).toEqual(['defrag schedule 09:05:00']);
    await end();
  });

  it('one invalid schedule does not stop the others', async () => {
    const defrag = { enabled: true, schedule: '99 * * * *' };
    const { port, clock, end } = start({ spec: makeSpec({ defrag }) });
    await clock.advance(17 * 60_000);
    expect(port.accepted).toEqual(['full schedule 09:20:00']);
    await end();
  });
});

describe('proofs, merges and witnesses', () => {
  const daily = { schedule: '0 3 * * *', witnesses: 'off' };

  it('run on their schedules, and only where they are enabled', async () => {
    const proof = { schedule: '30 9 * * *', witnessPeriodMs: 600_000 };
    const { port, clock, end } = start({ spec: makeSpec({ proof, merging: { periodMs: 900_000 } }) });
    await clock.advance(16 * 60_000);
    expect(port.accepted).toEqual(['witness schedule 09:10:00', 'merge schedule 09:15:00']);
    await clock.advance(12 * 60_000);
    expect(port.accepted).toContain('verify schedule 09:30:00');
    await end();
  });

  it('spreads the witnesses of a fleet over half of their period, which is wider than for tasks that users wait for', async () => {
    const port = new FakePort();
    const clock = new ManualClock(START);
    const proof = { enabled: false, witnessPeriodMs: 600_000 };
    const fleet = Array.from({ length: 40 }, (_, index) =>
      start({ port, clock, spec: { ...makeSpec({ proof }), name: `cluster-${index}` }, fleet: () => 40 }),
    );
    const witnesses = (): number => port.accepted.filter((reported) => reported === 'witness schedule 09:10:00').length;
    await clock.advance(8 * 60_000);
    const inFirstMinute = witnesses();
    expect(inFirstMinute).toBeGreaterThan(0);
    expect(inFirstMinute).toBeLessThan(20);
    await clock.advance(4 * 60_000);
    expect(witnesses()).toBe(40);
    await Promise.all(fleet.map(({ end }) => end()));
  });

  it('merges nothing where nothing is captured', async () => {
    const { port, clock, end } = start({ spec: makeSpec({ merging: {}, snapshots: { deltaPeriodMs: 0 } }) });
    port.finish('full', '2026-11-20T09:01:00.000Z');
    await clock.advance(16 * 60_000);
    expect(port.accepted).toEqual([]);
    await end();
  });

  it('catches up once on a missed proof; the very first one waits for its schedule', async () => {
    const port = new FakePort();
    port.finish('verify', '2026-11-19T03:01:00.000Z', { tick: '2026-11-19T03:00:00.000Z' });
    const late = start({ port, spec: makeSpec({ proof: daily }) });
    await late.clock.advance(1_000);
    expect(port.accepted).toEqual(['verify schedule 03:00:00']);
    await late.end();
    const first = start({ spec: makeSpec({ proof: daily }) });
    await first.clock.advance(60_000);
    expect(first.port.accepted).toEqual([]);
    await first.end();
  });
});

describe('copies', () => {
  const destinations = [
    { name: 'near', store: { provider: 'Local', bucket: '/near' }, periodMs: 600_000 },
    { name: 'far', store: { provider: 'S3', bucket: 'far' }, periodMs: 600_000 },
  ];

  it('run separately for each destination when there are new objects: one that waits or failed delays no other', async () => {
    const port = new FakePort();
    const { clock, end } = start({ port, spec: makeSpec({ destinations, snapshots: { schedule: '0 0 1 1 *' } }) });
    const copies = (): string[] => port.accepted.splice(0).filter((reported) => reported.startsWith('copy'));
    await clock.advance(8 * 60_000);
    expect(copies()).toEqual([]);

    port.finish('full', '2026-11-20T09:12:00.000Z');
    port.busy.add('copy far');
    await clock.advance(10 * 60_000);
    expect(copies()).toEqual(['copy near schedule 09:20:00']);

    port.finish('copy near', '2026-11-20T09:20:10.000Z', { tick: '2026-11-20T09:20:00.000Z' });
    port.finish('copy far', '2026-11-20T09:29:00.000Z', { ok: false });
    port.busy.clear();
    await clock.advance(10 * 60_000);
    expect(copies()).toEqual(['copy far schedule 09:29:00', 'copy far schedule 09:30:00']);

    port.finish('copy far', '2026-11-20T09:31:00.000Z', { tick: '2026-11-20T09:30:00.000Z' });
    port.finish('delta', '2026-11-20T09:35:00.000Z');
    await clock.advance(10 * 60_000);
    expect(copies().toSorted()).toEqual(['copy far schedule 09:40:00', 'copy near schedule 09:40:00']);
    await end();
  });
});

describe('after a disruption', () => {
  const spec = makeSpec({
    snapshots: { schedule: '0 9 * * *' },
    proof: { schedule: '0 3 * * *', witnesses: 'off' },
    defrag: { enabled: true, schedule: '0 9 * * *' },
  });

  async function settled(changes: Partial<ClusterSpec> = {}) {
    const port = new FakePort();
    port.finish('full', '2026-11-20T09:01:00.000Z');
    const run = start({ port, spec: { ...spec, ...changes } });
    await run.clock.advance(0);
    return run;
  }

  it.for([
    ['full', 'ETCD_UNREACHABLE', [30, 60, 60, 60]],
    ['full', 'STORE_DENIED', [30, 60, 120, 240]],
    ['verify', 'STORE_UNREACHABLE', [30, 60]],
    ['gc', 'DISK_FAILED', [30, 60]],
    ['delta', 'STORE_FAILED', [30]],
  ] as const)('a %s that ends with %s is repeated after %j seconds', async ([kind, code, pauses]) => {
    const { port, clock, end } = await settled();
    for (const seconds of pauses) {
      port.giveUp(kind, clock.now(), code);
      await clock.advance(seconds * 1_000 - 1);
      expect(port.accepted).toEqual([]);
      await clock.advance(1);
      expect(port.accepted.splice(0)).toEqual([expect.stringMatching(`^${kind} `)]);
    }
    port.finish(kind, new Date(clock.now()).toISOString());
    await clock.advance(10 * 60_000);
    expect(port.accepted).toEqual([]);
    await end();
  });

  it('a defragmentation is not repeated', async () => {
    const { port, clock, end } = await settled();
    port.giveUp('defrag', clock.now(), 'ETCD_UNREACHABLE');
    await clock.advance(10 * 60_000);
    expect(port.accepted).toEqual([]);
    await end();
  });

  it('a full is requested once when NATS returns long after its tick', async () => {
    const { port, clock, end } = await settled({ snapshots: { ...spec.snapshots, schedule: '5 9 * * *' } });
    port.broken = true;
    await clock.advance(20 * 60_000);
    port.broken = false;
    await clock.advance(60_000);
    expect(port.accepted).toEqual(['full schedule 09:05:00']);
    await end();
  });

  it.for([
    ['2026-11-20T03:01:00.000Z', []],
    ['2026-11-19T03:01:00.000Z', ['verify schedule 03:00:00']],
  ] as const)('an empty NATS learns from the repository, last proven at %s', async ([unprovenSince, proofs]) => {
    const { port, clock, end } = start({ spec });
    port.finish('delta', '2026-11-20T09:03:00.000Z');
    await clock.advance(30_000);
    expect(port.accepted.splice(0)).toEqual(['full schedule 09:00:00']);
    port.finish('full', '2026-11-20T09:00:01.000Z', { summary: { unprovenSince } });
    await clock.advance(30_000);
    expect(port.accepted).toEqual(proofs);
    await end();
  });

  it('the ticks that pass during a slow proof are dropped', async () => {
    const { port, clock, end } = await settled({ proof: { ...spec.proof, schedule: '*/5 * * * *' } });
    await clock.advance(3 * 60_000);
    port.busy.add('verify');
    await clock.advance(10 * 60_000);
    const tick = '2026-11-20T09:05:00.000Z';
    port.finish('verify', '2026-11-20T09:16:00.000Z', { tick, taskId: `verify-${tick}` });
    port.busy.clear();
    await clock.advance(5 * 60_000);
    expect(port.accepted).toEqual(['verify schedule 09:05:00', 'verify schedule 09:20:00']);
    await end();
  });
});
