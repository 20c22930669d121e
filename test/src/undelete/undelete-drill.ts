import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { LocalStore, Random, readInventory } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { runCli, startCli } from '../fixture/index.ts';
import type { RunRollback } from '../rollback/run-rollback.ts';
import { causeAccident, LOCK_TTL_SECONDS, type Accident, type AccidentWorld, type Stored } from './accidents.ts';
import { rollbackRound, type RollbackStory } from './rollback-round.ts';

const PATIENCE = { timeoutMs: 180_000 };
/** Removals further apart than this are two deletions. */
const DELETION_GAP_MS = 2_500;

export interface DrillOptions {
  seed: number;
  /** For each batch, the number of accidents that happen at the same time: 1 is a quiet cluster. */
  batches: readonly number[];
  /** Afterwards, the keys of the first rounds are changed again and rolled back, all at the same time. */
  rollbacks: readonly RollbackStory[];
  etcdVersion?: string;
}

export interface DrillReport {
  rounds: number;
  /** The number of rounds in which the machine stalled during a series of deletions, so that they counted as two separate deletions. */
  stalled: number;
  findings: string[];
}

/** Causes seeded accidents in an etcd that a daemon backs up, undeletes them with the command, and compares the keys with a model. Then the same for rollback. */
export async function runUndeleteDrill({ seed, batches, rollbacks, etcdVersion }: DrillOptions): Promise<DrillReport> {
  await using scratch = tempDir();
  await using etcd = await startEtcd(etcdVersion === undefined ? {} : { version: etcdVersion });
  using keys = new EtcdKeys({ endpoints: etcd.endpoints });
  const clusterFlags = ['--endpoints', etcd.endpoint, '--bucket', scratch.file('store'), '--cluster-name', 'prod'];
  await etcd.etcdctl('put', 'first', 'key');
  await using _daemon = startCli([
    'snapshot',
    ...clusterFlags,
    '--delta-snapshot-period',
    '1s',
    '--state-dir',
    scratch.file('state'),
    '--http',
    '127.0.0.1:0',
  ]);
  const store = new LocalStore(scratch.file('store'));
  const backedUp = async (): Promise<number> => {
    const { revision } = await keys.readTogether([]);
    await eventually(async () => {
      const { fulls = [], deltas = [] } = (await readInventory(store, 'prod')).timelines[0] ?? {};
      return (
        fulls.length > 0 &&
        [...fulls.map((full) => full.revision), ...deltas.map(({ last }) => last)].some((one) => one >= revision)
      );
    }, PATIENCE);
    return revision;
  };
  await backedUp();
  const world: AccidentWorld = {
    keys,
    call: async (path, body) => {
      const answer = await fetch(`${etcd.endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
      if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
      return (await answer.json()) as { header: { revision: string } };
    },
    pause: async () => {
      await backedUp();
      await delay(DELETION_GAP_MS + 200);
    },
  };
  const stateBelow = async (root: string): Promise<Map<string, Stored>> => {
    const state = new Map<string, Stored>();
    for await (const page of keys.scan(Buffer.from(root))) {
      for (const { key, value, lease } of page) {
        state.set(String(key), { value: String(value), ttl: lease === 0n ? 0 : await keys.grantedTtl(lease) });
      }
    }
    return state;
  };

  const report: DrillReport = { rounds: 0, stalled: 0, findings: [] };
  const undelete = async (root: string, accident: Accident): Promise<void> => {
    const flags = [...clusterFlags, '--cache-dir', scratch.file('cache'), '--yes', '-o', 'json'];
    flags.push('--lease-unknown-ttl', `${LOCK_TTL_SECONDS}s`);
    const { exitCode, stdout, stderr } = await runCli(['undelete', ...accident.words, ...flags], PATIENCE);
    const state = await stateBelow(root);
    if (exitCode === 0 && isDeepStrictEqual(state, accident.expected)) return;
    const result = stdout === '' ? undefined : (JSON.parse(stdout) as UndeleteResult);
    if (hasStalled(result, accident)) return void report.stalled++;
    const wrong = [...new Set([...state.keys(), ...accident.expected.keys()])]
      .filter((key) => !isDeepStrictEqual(state.get(key), accident.expected.get(key)))
      .map((key) => `${key} is ${JSON.stringify(state.get(key))}, not ${JSON.stringify(accident.expected.get(key))}`);
    const lines = [
      ...accident.story,
      `undelete ${accident.words.join(' ')}: exit ${exitCode} ${stderr}`,
      JSON.stringify(result?.deletions),
      ...wrong,
    ];
    report.findings.push(lines.join('\n  '));
  };
  const random = new Random(seed);
  for (const size of batches) {
    const rounds = Array.from({ length: size }, () => ({
      round: ++report.rounds,
      own: new Random(random.integer(0, 2 ** 31)),
    }));
    const accidents = await Promise.all(
      rounds.map(({ round, own }) => causeAccident(`/r${round}/`, round, own, world)),
    );
    // Otherwise the first undelete comes before the backups have the accident.
    if (random.fraction() < 0.6) {
      const revision = await backedUp();
      if (random.fraction() < 0.5) await etcd.etcdctl('compact', String(revision));
    }
    for (const [index, { round }] of rounds.entries()) await undelete(`/r${round}/`, accidents[index]!);
  }
  const run: RunRollback = (args, options) =>
    runCli(['rollback', ...args, '--cache-dir', scratch.file('cache'), '--yes', '-o', 'json'], {
      ...PATIENCE,
      ...options,
    });
  const findings = await Promise.all(
    rollbacks.map((story, index) =>
      rollbackRound(`/r${index + 1}/`, story, new Random(random.integer(0, 2 ** 31)), {
        keys,
        stateBelow,
        clusterFlags,
        run,
      }),
    ),
  );
  report.findings.push(...findings.flat());
  return report;
}

function hasStalled(result: UndeleteResult | undefined, { before }: Accident): boolean {
  const [newest] = result?.deletions ?? [];
  const [earlier] = newest?.earlier ?? [];
  if (newest === undefined || earlier === undefined || earlier.revision < before) return false;
  return (
    Date.parse(newest.time ?? newest.before ?? '') - Date.parse(earlier.time ?? earlier.before ?? '') > DELETION_GAP_MS
  );
}
