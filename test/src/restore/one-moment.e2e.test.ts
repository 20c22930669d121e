import { writeFileSync } from 'node:fs';
import { createPin, LocalStore, readClockSkew, readInventory, type WarningId } from '@etcd-ops/core';
import { eventually, missingServers, NIGHTLY_ONLY, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { FAULTS_VARIABLE } from '../chaos/world/chaos-env.ts';
import { NO_FAULTS } from '../chaos/world/process-faults.ts';
import { Keys, Repository, runCli, startDaemon } from '../fixture/index.ts';
import { ENTRY_POINTS, KEY, type Asked, type Site } from './entry-points.ts';

const FAULT_HOOK = import.meta.resolve('../chaos/world/fault-hook.ts');
/** Deltas record times to the second, so two writes need more than that between them. */
const APART_MS = 1_500;
const WARNINGS: Partial<Record<WarningId, RegExp>> = {
  changesNotStored: /THE NEWEST CHANGES|The newest changes (are not|may not be) in the backups/,
  writerUnreachable: /may still be waiting for upload/,
  clocksDiffer: /THE TIME MAY BE WRONG/,
  afterDeletion: /THIS STATE IS AFTER A DELETION/,
  timeAfterLastCapture: /later than the last capture/,
  timeInPause: /the capture was paused/,
  timeUncertain: /are unknown, but lie between/,
};
/** Each situation starts a dozen commands, so most are left to the nightly run. */
const IN_EVERY_RUN = ['waiting changes', 'a skewed clock'];
const RESTORES = ['restore', 'ensure', 'etcdops.plan', 'etcdops.restore'];

/** Starts an etcd, and a daemon that uploads changes only on request. The first full snapshot is pinned as `beginning`. */
async function startStage(owned: AsyncDisposableStack, clockOffsetMs: number) {
  const scratch = owned.use(tempDir());
  const repository = new Repository(scratch.file('backups'));
  const etcd = owned.use(await startEtcd());
  await new Keys(etcd).put(KEY, 'first');
  writeFileSync(scratch.file('faults'), JSON.stringify({ ...NO_FAULTS, clockOffsetMs }));
  const env = { NODE_OPTIONS: `--import=${FAULT_HOOK}`, [FAULTS_VARIABLE]: scratch.file('faults') };
  const serve = async (endpoint: string) => {
    const flags = [...repository.flags, '--endpoints', endpoint, '--restore-root', scratch.path];
    return owned.use(await startDaemon(flags, { stateDir: repository.stateDir, env }));
  };
  const site: Site = {
    scratch,
    repository,
    etcd,
    daemon: await serve(etcd.endpoint),
    standby: owned.use(await startEtcd()),
  };
  const pin = (name: string) =>
    createPin(new LocalStore(repository.bucket), {
      cluster: repository.cluster,
      target: { kind: 'latest' },
      name,
      reason: name,
      nowMs: Date.now(),
    });
  await pin('beginning');
  const write = async (): Promise<number> => {
    const revision = await new Keys(site.etcd).put(KEY, String(performance.now()));
    await site.daemon.tasks.captured(revision);
    return revision;
  };
  /** Returns a time by the daemon's clock that lies after all writes so far, and before all later ones. */
  const mark = async (): Promise<string> => {
    const timeMs = Date.now() + APART_MS;
    await eventually(() => Date.now() > timeMs + APART_MS);
    return new Date(timeMs + clockOffsetMs).toISOString();
  };
  return {
    site,
    owned,
    pin,
    write,
    mark,
    correctClock: (): void => writeFileSync(scratch.file('faults'), JSON.stringify(NO_FAULTS)),
    store: async (): Promise<number> => {
      const revision = await write();
      await site.daemon.tasks.store(revision);
      return revision;
    },
    restart: async (meanwhile?: () => Promise<void>): Promise<void> => {
      site.daemon.child.kill('SIGTERM');
      await site.daemon.result;
      await meanwhile?.();
      site.daemon = await serve(site.etcd.endpoint);
    },
  };
}

type Stage = Awaited<ReturnType<typeof startStage>>;
/** A requested point in time, and the revision that it must resolve to. Without a revision, the request must be rejected. */
type Question = Asked & { revision?: number };

interface Situation {
  name: string;
  /** A function that is returned runs before each entry point, because the one before has stored what waited. */
  arrange: (stage: Stage) => Promise<Question | (() => Promise<Question>)>;
  warnings?: WarningId[];
  clockOffsetMs?: number;
  /** The entry points that reject this point in time. */
  refusedBy?: { entryPoints: string[]; code: string };
}

async function beforeBadWrite({ write, mark, store }: Stage): Promise<Question> {
  const question = { revision: await write(), time: await mark() };
  await store();
  return question;
}

const SITUATIONS: Situation[] = [
  {
    name: 'waiting changes',
    arrange:
      async ({ write }) =>
      async () => ({ revision: await write() }),
  },
  {
    name: 'a time among waiting changes',
    arrange:
      async ({ write, mark }) =>
      async () => {
        const question = { revision: await write(), time: await mark() };
        await write();
        return question;
      },
  },
  {
    name: 'a quiet cluster',
    warnings: ['timeAfterLastCapture'],
    arrange: async ({ store, mark }) => ({ revision: await store(), time: await mark() }),
  },
  {
    name: 'a pin',
    arrange: async ({ store, pin }) => {
      const revision = await store();
      await pin('before-upgrade');
      await store();
      return { revision, snapshot: 'before-upgrade' };
    },
  },
  {
    name: 'a restart',
    arrange: async ({ write, mark, restart, store }) => {
      const question = { revision: await write(), time: await mark() };
      await restart();
      await store();
      return question;
    },
  },
  {
    name: 'a pause of the capture',
    // Correcting the clock lengthens the pause. A difference of less than a minute gives no warning of its own.
    clockOffsetMs: -45_000,
    warnings: ['timeInPause'],
    refusedBy: { entryPoints: RESTORES, code: 'TIME_UNCERTAIN' },
    arrange: async ({ site, store, restart, correctClock }) => {
      const revision = await store();
      let time = '';
      await restart(async () => {
        for (const value of ['missed', 'missed, too']) await new Keys(site.etcd).put(KEY, value);
        time = new Date().toISOString();
        correctClock();
      });
      await store();
      return { revision, time };
    },
  },
  {
    name: 'a gap',
    arrange: async ({ site, store, mark, restart }) => {
      await store();
      const keys = new Keys(site.etcd);
      let time = '';
      await restart(async () => {
        await keys.put(KEY, 'lost');
        time = await mark();
        await keys.put(KEY, 'lost, too');
        await keys.compact(await keys.put(KEY, 'kept'));
      });
      await site.repository.reaches(await keys.revision());
      return { time };
    },
  },
  {
    name: 'two timelines',
    arrange: async (stage) => {
      const { site, owned, store, restart } = stage;
      const restored = await store();
      for (let count = 0; count < 3; count++) await store();
      await restart(async () => {
        site.etcd = owned.use(await site.repository.boot(['--revision', String(restored)]));
      });
      await eventually(async () => (await site.repository.fulls()).some(({ timeline }) => timeline === 2));
      return await beforeBadWrite(stage);
    },
  },
  {
    name: 'a skewed clock',
    clockOffsetMs: -90_000,
    warnings: ['clocksDiffer'],
    arrange: async (stage) => {
      const { bucket, cluster, flags } = stage.site.repository;
      const store = new LocalStore(bucket);
      await eventually(async () => (await readClockSkew(store, await readInventory(store, cluster))) !== undefined);
      expect((await runCli(['status', ...flags])).stdout).toMatch(/The clock of \S+ is \d+ s behind/);
      return await beforeBadWrite(stage);
    },
  },
  {
    name: 'an open alarm',
    warnings: ['afterDeletion'],
    arrange: async ({ site, store, write }) => {
      const keys = new Keys(site.etcd);
      await keys.putAll(Array.from({ length: 100 }, (_, index) => [`/orders/${index}`, 'paid'] as const));
      await store();
      await keys.deletePrefix('/orders/');
      return { revision: await write() };
    },
  },
  {
    name: 'a future time',
    refusedBy: { entryPoints: ENTRY_POINTS.map(({ name }) => name), code: 'USAGE' },
    arrange: async ({ store }) => ({
      revision: await store(),
      time: new Date(Date.now() + 8 * 3_600_000).toISOString(),
    }),
  },
];

describe('every entry point gives the same revision and the same warnings', skipFor(missingServers()), () => {
  test.for(SITUATIONS)('with $name', { timeout: 600_000 }, async (situation, context) => {
    if (NIGHTLY_ONLY !== undefined && !IN_EVERY_RUN.includes(situation.name)) context.skip(NIGHTLY_ONLY);
    const { arrange, warnings = [], clockOffsetMs = 0, refusedBy } = situation;
    await using owned = new AsyncDisposableStack();
    const stage = await startStage(owned, clockOffsetMs);
    const arranged = await arrange(stage);
    for (const { name, lacks = [], revision: pattern = /"revision":\s*(\d+)/, ask } of ENTRY_POINTS) {
      const { revision, ...asked } = typeof arranged === 'function' ? await arranged() : arranged;
      if (lacks.some((kind) => kind === (Object.keys(asked)[0] ?? 'latest'))) continue;
      const output = await ask(stage.site, asked);
      if (revision === undefined && name === 'gc') {
        // `gc` does not need the state at the given time to be restorable. It keeps everything from the next full snapshot on.
        expect.soft(Number(pattern.exec(output)?.[1]), output).toBe(await new Keys(stage.site.etcd).revision());
        continue;
      }
      if (revision === undefined || refusedBy?.entryPoints.includes(name) === true) {
        expect.soft(output, name).toMatch(revision === undefined ? /was not captured/ : refusedBy!.code);
        continue;
      }
      const seen = {
        revision: Number(pattern.exec(output)?.[1]),
        warnings: Object.entries(WARNINGS).flatMap(([id, text]) => (text.test(output) ? id : [])),
      };
      expect.soft(seen, `${name}: ${output}`).toEqual({ revision, warnings });
    }
  });
});
