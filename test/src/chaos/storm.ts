import { setTimeout as delay } from 'node:timers/promises';
import { endsWithin, Random } from '@etcd-ops/core';
import { checkWorld } from './checks/check-world.ts';
import { TickCheck } from './checks/history-check.ts';
import { checkNodes } from './checks/nats-check.ts';
import { ProcessCheck } from './checks/process-check.ts';
import { StreamAudit } from './checks/stream-audit.ts';
import { happen, type FaultMaker, type PlannedFault } from './faults/fault.ts';
import { PROCESS_FAULTS } from './faults/process-faults.ts';
import { SERVER_FAULTS } from './faults/server-faults.ts';
import { ChaosWorld, type WorldOptions } from './world/chaos-world.ts';
import { StormLoad, type StormLoadOptions } from './world/storm-load.ts';

export interface StormOptions {
  seed: number;
  /** The first round has no faults. */
  rounds: number;
  /** These are spread over the rounds, each once. Without them, each round draws its faults. */
  faults?: readonly FaultMaker[];
  world?: WorldOptions;
  pauseMs?: number;
  onRound?: (round: RoundReport) => void;
}

export interface RoundReport {
  round: number;
  faults: string[];
  operations: number;
  revision: number;
  /** Rows of deltas that were compared with the cluster's database file. */
  rows: number;
  gaps: number;
  /** Time from the end of the faults until everything was restorable. */
  settleMs: number;
  totalMs: number;
}

export interface StormReport {
  rounds: RoundReport[];
  rssBytesMax: ProcessCheck['rssBytesMax'];
  /**
   * The numbers of active daemons, of multi-message events and of scheduled full snapshots. They show that the storm covered these cases.
   */
  writers: number;
  splitEvents: number;
  tickedFulls: number;
}

/** Minimum duration of a round's load, maximum duration of its faults, and their latest start. */
const LOAD_MS_MIN = 1_200;
const FAULT_MS_MAX = 2_000;
const BEGIN_MS_MAX = 1_000;
const COMPACTING_ROUNDS = 0.3;
/** The timeout of a step. Its waits end after two minutes, so a step that takes longer is stuck in a call that has no deadline. */
const STEP_MS_MAX = 240_000;
const FACTS_MS_MAX = 40_000;

/**
 * Runs round after round: load, faults, healing, and then everything must be restorable.
 * @throws with seed, round and logs.
 */
export async function runStorm({
  seed,
  rounds,
  faults: given,
  world: options = {},
  pauseMs,
  onRound,
}: StormOptions): Promise<StormReport> {
  const random = new Random(seed);
  await using world = await ChaosWorld.open(options);
  await using audit = new StreamAudit(world);
  const storm = new Storm(world, audit, { seed, pauseMs });
  const reports: RoundReport[] = [];
  audit.start();
  for (let round = 1; round <= rounds; round++) {
    const makers = given?.filter((_, index) => 2 + (index % (rounds - 1)) === round);
    const faults = round === 1 ? [] : planRound(random, world, makers);
    try {
      const report = await storm.round(round, faults);
      reports.push(report);
      onRound?.(report);
    } catch (error) {
      const what = error instanceof Error ? error.message : String(error);
      const plan = faults.map(described).join('; ');
      const facts = await step('Asking NATS', world.facts(), FACTS_MS_MAX).catch(String);
      const message = `Storm of seed ${seed}, round ${round} (${plan}): ${what}\n${facts}\n${world.logs()}`;
      throw new Error(message, { cause: error });
    }
  }
  const { rssBytesMax } = storm.processes;
  return {
    rounds: reports,
    rssBytesMax,
    writers: audit.epochs.size,
    splitEvents: audit.split,
    tickedFulls: storm.ticks.fulls,
  };
}

/** Plans the given faults, or else one to three, so that they overlap. */
function planRound(random: Random, world: ChaosWorld, given?: readonly FaultMaker[]): PlannedFault[] {
  const weighted = [...PROCESS_FAULTS, ...SERVER_FAULTS].flatMap(([maker, weight]) =>
    Array.from({ length: weight }, (): FaultMaker => maker),
  );
  return Array.from({ length: given?.length ?? random.integer(1, 3) }, (_, index) => {
    const atMs = random.integer(0, BEGIN_MS_MAX);
    const durationMs = random.integer(0, FAULT_MS_MAX);
    return { atMs, durationMs, ...(given?.[index] ?? random.pick(weighted))(random, world) };
  });
}

function described({ text, atMs, durationMs }: PlannedFault): string {
  return `${text} at ${atMs} ms for ${durationMs} ms`;
}

/** @throws an Error with the name of the step, if it does not end. */
async function step<T>(name: string, work: Promise<T>, timeoutMs = STEP_MS_MAX): Promise<T> {
  if (!(await endsWithin(work, timeoutMs))) throw new Error(`${name} has not ended within ${timeoutMs} ms`);
  return await work;
}

type LoadOptions = Pick<StormLoadOptions, 'seed' | 'pauseMs'>;

class Storm {
  readonly processes: ProcessCheck;
  readonly ticks: TickCheck;
  readonly #world: ChaosWorld;
  readonly #audit: StreamAudit;
  readonly #load: LoadOptions;
  readonly #compactions: number[] = [];
  #checkedRevision = 0;

  constructor(world: ChaosWorld, audit: StreamAudit, load: LoadOptions) {
    this.#world = world;
    this.#audit = audit;
    this.#load = load;
    this.processes = new ProcessCheck(world);
    this.ticks = new TickCheck(world);
  }

  async round(round: number, faults: PlannedFault[]): Promise<RoundReport> {
    const begunMs = performance.now();
    const operations = await step('The load with its faults', this.#hit(round, faults));
    const { plan, rows, gaps, settleMs } = await step(
      'The check of the repository',
      checkWorld({
        world: this.#world,
        audit: this.#audit,
        compactions: this.#compactions,
        after: this.#checkedRevision,
      }),
    );
    this.#checkedRevision = plan.revision;
    await step('The check of the NATS nodes', checkNodes(this.#world));
    await step('The check of the ticks', this.ticks.check());
    await step('The check of the processes', this.processes.check());
    this.#audit.trust();
    return {
      round,
      faults: faults.map(described),
      operations,
      revision: plan.revision,
      rows,
      gaps,
      settleMs,
      totalMs: Math.round(performance.now() - begunMs),
    };
  }

  async #hit(round: number, faults: PlannedFault[]): Promise<number> {
    const world = this.#world;
    const seed = this.#load.seed * 100 + round;
    const load = new StormLoad(world, {
      ...this.#load,
      seed,
      compact: new Random(seed).fraction() < COMPACTING_ROUNDS,
    });
    const tools = { world, audit: this.#audit, ticks: this.ticks };
    try {
      // A fault may fail to end because another one has removed its target: the round's healing repairs that.
      await Promise.all([delay(LOAD_MS_MIN), ...faults.map((fault) => happen(fault, tools).catch(() => undefined))]);
      await world.heal();
      // This also moves the head beyond a compaction: etcd refuses to hash the revision at which it was compacted.
      await load.finish();
    } finally {
      await load.stop();
      this.#compactions.push(...load.compactions);
    }
    return load.operations;
  }
}
