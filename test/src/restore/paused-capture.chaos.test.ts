import { rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { planRestoreFrom, Random, type Warning } from '@etcd-ops/core';
import { faultProxy, missingServers, NIGHTLY_ONLY, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { FAULTS_VARIABLE } from '../chaos/world/chaos-env.ts';
import { NO_FAULTS } from '../chaos/world/process-faults.ts';
import { Keys, Repository, startCli, startDaemon, type RunningCli } from '../fixture/index.ts';

const SEED = Number(process.env['ETCD_OPS_TEST_SEED'] ?? 20_270_104);
const FAULT_HOOK = import.meta.resolve('../chaos/world/fault-hook.ts');
/** A restore that succeeds has every write that was acknowledged this long before the requested time. */
const PROMISED_MS = 10_000;
/** A shorter delay is no pause, so the writes of the last seconds of a catch-up may follow its end. */
const PAUSE_MS = 5_000;
/** Longer than the limit from which the timestamps alone would suggest a pause. */
const QUIET_MS = 35_000;

type Fault = 'restart' | 'handover' | 'crash' | 'freeze' | 'disconnect';

/**
 * Starts an etcd, a client that keeps a ledger of its writes, and a daemon on one of two hosts.
 * @param skippedMs How far the clocks of the client and the daemons start in the past. Until that time is used up, a pause advances these
 * clocks instead of waiting.
 */
async function startSite(owned: AsyncDisposableStack, skippedMs: number) {
  const scratch = owned.use(tempDir());
  const repository = new Repository(scratch.file('backups'));
  const etcd = owned.use(await startEtcd());
  const proxy = owned.use(await faultProxy(etcd.endpoint));
  const keys = new Keys(etcd);
  const pauses: { fromMs: number; toMs: number }[] = [];
  const log: { revision: number; sentMs: number; atMs: number }[] = [];
  let clockOffsetMs = -skippedMs;
  const write = async (): Promise<void> => {
    const sentMs = Date.now() + clockOffsetMs;
    const revision = await keys.put(`/writes/${log.length}`, 'acknowledged');
    log.push({ revision, sentMs, atMs: Date.now() + clockOffsetMs });
  };
  const writeFor = async (seconds: number, { isPause = false } = {}): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      if (isPause && clockOffsetMs < 0) clockOffsetMs += 1_000;
      else await sleep(1_000);
      await write();
    }
  };
  const writeUntilStored = async (): Promise<void> => {
    await writeFor(1);
    const { revision } = log.at(-1)!;
    while ((await repository.head()) < revision) await writeFor(1);
    await writeFor(2);
  };
  const flagsOf = (host: number): string[] => [
    ...['--standby', ...repository.flags, '--endpoints', proxy.url, '--delta-snapshot-period', '2s'],
    ...['--state-dir', scratch.file(`host-${host}`)],
  ];
  const setClock = () => {
    writeFileSync(scratch.file('faults'), JSON.stringify({ ...NO_FAULTS, clockOffsetMs }));
    return { env: { NODE_OPTIONS: `--import=${FAULT_HOOK}`, [FAULTS_VARIABLE]: scratch.file('faults') } };
  };
  let host = 0;
  let daemon: RunningCli = owned.use(
    await startDaemon(flagsOf(0), { ...setClock(), stateDir: scratch.file('host-0') }),
  );
  const interrupt = async (fault: Fault, seconds: number): Promise<void> => {
    const fromMs = Date.now() + clockOffsetMs;
    if (fault === 'disconnect') {
      proxy.faults.blackHole = true;
      await writeFor(seconds);
      proxy.faults.blackHole = false;
    } else if (fault === 'freeze') {
      daemon.child.kill('SIGSTOP');
      await writeFor(seconds).finally(() => daemon.child.kill('SIGCONT'));
    } else {
      daemon.child.kill(fault === 'crash' ? 'SIGKILL' : 'SIGTERM');
      await daemon.result;
      await writeFor(seconds, { isPause: true });
      if (fault !== 'restart') host = 1 - host;
      daemon = owned.use(startCli(['snapshot', ...flagsOf(host)], setClock()));
    }
    await writeUntilStored();
    pauses.push({ fromMs, toMs: Date.now() + clockOffsetMs });
  };
  const restartQuietly = async (pauseMs: number): Promise<void> => {
    await daemon.stop();
    await sleep(pauseMs);
    daemon = owned.use(await startDaemon(flagsOf(host), { ...setClock(), stateDir: scratch.file(`host-${host}`) }));
  };
  await writeUntilStored();
  return { scratch, repository, keys, log, pauses, write, interrupt, restartQuietly, stop: () => daemon.stop() };
}

type Site = Awaited<ReturnType<typeof startSite>>;

const revisionAt = ({ log }: Site, timeMs: number): number => log.findLast(({ atMs }) => atMs <= timeMs)?.revision ?? 0;

/** Checks the plans for these times against the ledger, and returns the times that lie in a recorded pause. */
async function checkPlans(site: Site, times: readonly number[]): Promise<number[]> {
  const inventory = await site.repository.inventory();
  const paused: number[] = [];
  for (const timeMs of times) {
    const { revision, warnings } = await planRestoreFrom(site.repository.store, inventory, { kind: 'time', timeMs });
    const pause = warnings.find((one): one is Warning<'timeInPause'> => one.id === 'timeInPause');
    const where = `seed ${SEED}, ${new Date(timeMs).toISOString()}`;
    expect(revision, where).toBeLessThanOrEqual(site.log.findLast(({ sentMs }) => sentMs <= timeMs)!.revision);
    expect(
      warnings.map(({ id }) => id),
      where,
    ).not.toContain('timeUncertain');
    if (pause === undefined) {
      expect(revision, where).toBeGreaterThanOrEqual(revisionAt(site, timeMs - PROMISED_MS));
      continue;
    }
    paused.push(timeMs);
    expect(
      site.pauses.filter(({ fromMs, toMs }) => fromMs <= timeMs && timeMs <= toMs),
      where,
    ).toHaveLength(1);
    expect(pause.facts.before, where).toBe(revision);
    expect(pause.facts.after, where).toBeGreaterThanOrEqual(revisionAt(site, timeMs - PAUSE_MS));
  }
  return paused;
}

/** Merges the deltas and deletes the originals, as garbage collection would. */
async function mergeAll({ repository, log, stop }: Site): Promise<void> {
  await stop();
  const originals = await repository.deltas();
  await repository.json(['merge', '--windows', '5s,5m', '--settle', '0s']);
  const merged = (await repository.deltas()).filter(({ key }) => !originals.some((one) => one.key === key));
  const replaced = originals.filter((one) => merged.some(({ first, last }) => first <= one.first && one.last <= last));
  for (const delta of replaced) rmSync(repository.path(delta));
  expect([replaced.length > 0, await repository.head()]).toEqual([true, log.at(-1)!.revision]);
}

/** Returns the times from the first write to the last, half a second apart. */
function allTimes({ log }: Site): number[] {
  const [fromMs, toMs] = [log[0]!.atMs, log.at(-1)!.sentMs];
  return Array.from({ length: (toMs - fromMs) / 500 }, (_, index) => fromMs + index * 500);
}

describe('a restore has every write from ten seconds before its time, or stops', skipFor(missingServers()), () => {
  test.for<{ form: string; faults: Fault[] }>([
    { form: 'simulated', faults: ['restart', 'handover'] },
    { form: 'real', faults: ['restart', 'freeze', 'handover', 'disconnect', 'crash'] },
  ])('across $form pauses', { timeout: 900_000 }, async ({ form, faults }, context) => {
    if (form === 'real' && NIGHTLY_ONLY !== undefined) context.skip(NIGHTLY_ONLY);
    const random = new Random(SEED);
    const pauses = faults.map((fault) => ({ fault, seconds: random.integer(14, form === 'real' ? 25 : 60) }));
    await using owned = new AsyncDisposableStack();
    const site = await startSite(
      owned,
      form === 'real' ? 0 : pauses.reduce((sum, one) => sum + one.seconds * 1_000, 0),
    );
    const { repository, log } = site;
    const late: number[] = [];
    for (const { fault, seconds } of pauses) {
      const index = log.length + seconds - 2;
      await site.interrupt(fault, seconds);
      late.push(log[index]!.atMs);
    }
    await repository.reaches(log.at(-1)!.revision);

    const times = allTimes(site);
    const paused = await checkPlans(site, times);
    expect(await checkPlans(site, late)).toEqual(late);
    await mergeAll(site);
    expect(await checkPlans(site, times)).toEqual(paused);
    const copy = new Repository(site.scratch.file('copy'));
    await repository.json(['copy', '--to-bucket', site.scratch.file('copy')]);
    expect(await checkPlans({ ...site, repository: copy }, late)).toEqual(late);

    const target = { kind: 'time', timeMs: late[0]! } as const;
    const { warnings } = await planRestoreFrom(repository.store, await repository.inventory(), target);
    const { after } = warnings.find((one): one is Warning<'timeInPause'> => one.id === 'timeInPause')!.facts;
    await using restored = await repository.boot(['--revision', String(after)]);
    const written = log.flatMap(({ atMs }, index) => (atMs <= late[0]! ? `/writes/${index}` : []));
    expect(Object.keys(await new Keys(restored).values())).toEqual(expect.arrayContaining(written));
  });

  test(
    'and never stops for a quiet period, a burst of writes or a pause without writes',
    { timeout: 900_000, ...skipFor(NIGHTLY_ONLY) },
    async () => {
      await using owned = new AsyncDisposableStack();
      const site = await startSite(owned, 0);
      const { repository, keys, log, interrupt } = site;
      await sleep(QUIET_MS);
      await keys.putAll(Array.from({ length: 128 }, (_, index) => [`/large/${index}`, 'x'.repeat(8_000)]));
      for (let round = 0; round < 20; round++) {
        await Promise.all(Array.from({ length: 20 }, (_, index) => keys.put(`/load/${index}`, String(round))));
      }
      await site.write();
      await site.restartQuietly(QUIET_MS);
      // The quiet period before a pause with writes does not belong to that pause.
      await sleep(QUIET_MS);
      await interrupt('restart', 3);
      await repository.reaches(log.at(-1)!.revision);
      const inventory = await repository.inventory();
      for (const timeMs of allTimes(site).filter((one) => one < site.pauses[0]!.fromMs)) {
        const { warnings } = await planRestoreFrom(repository.store, inventory, { kind: 'time', timeMs });
        expect(warnings, new Date(timeMs).toISOString()).toEqual([]);
      }
    },
  );
});
