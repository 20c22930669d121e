import { HISTORY_STREAM, readSummary, taskResultSchema, type TaskResult } from '@etcd-ops/bus';
import { readInventory } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { REPLICAS, type ChaosWorld } from '../world/chaos-world.ts';

/** Reads the recorded results of tasks after the given sequence. */
async function readHistory(world: ChaosWorld, after: number): Promise<{ results: TaskResult[]; last: number }> {
  const { state } = await (await world.bus.jsm()).streams.info(HISTORY_STREAM);
  const results: TaskResult[] = [];
  if (state.last_seq <= after || state.messages === 0) return { results, last: Math.max(after, state.last_seq) };
  const consumer = await world.bus.js.consumers.get(HISTORY_STREAM, { opt_start_seq: after + 1 });
  const messages = await consumer.fetch({ max_messages: state.last_seq - after, expires: 2_000 });
  for await (const message of messages) {
    const parsed = taskResultSchema.safeParse(message.json());
    if (parsed.success) results.push(parsed.data);
    if (message.seq >= state.last_seq) break;
  }
  return { results, last: state.last_seq };
}

/**
 * Checks that each tick has one task, and that no single uploader stores two full snapshots for that task.
 *
 * Two different uploaders may each store one, because tasks are delivered at least once. If NATS is down for longer than the
 * acknowledgement timeout, a second uploader receives a task that the first is still running (docs/internals/MESSAGES.md). An attempt that
 * begins after the snapshot is stored takes no new snapshot, which the uploader's crash tests check.
 */
export class TickCheck {
  readonly #world: ChaosWorld;
  readonly #done = new Map<string, TaskResult>();
  #after = 0;
  fulls = 0;

  constructor(world: ChaosWorld) {
    this.#world = world;
  }

  /** Reads the history from the start again, because a NATS server that has lost its last messages reuses their sequence numbers. */
  restart(): void {
    this.#after = 0;
  }

  async check(): Promise<void> {
    // The leader of a new consumer may not have been elected yet when the first messages are requested.
    const read = () => readHistory(this.#world, this.#after);
    const { results, last } = await eventually(read);
    this.#after = last;
    for (const result of results) {
      if (result.kind !== 'full' || !result.ok || result.tick === undefined) continue;
      const id = `${result.cluster} ${result.tick}`;
      const before = this.#done.get(id);
      const isOther = before !== undefined && before.taskId !== result.taskId;
      if (isOther) throw new Error(`Two tasks for the tick ${id}: ${key(before)} and ${key(result)}`);
      this.#done.set(id, result);
      this.fulls++;
    }
    await this.#checkRepository();
  }

  async #checkRepository(): Promise<void> {
    for (const cluster of this.#world.clusters) {
      const { timelines } = await readInventory(this.#world.store, cluster);
      const byTask = Map.groupBy(
        timelines.flatMap(({ fulls }) => fulls),
        ({ manifest }) => manifest.taskId,
      );
      for (const [taskId, fulls] of byTask) {
        if (taskId === undefined || fulls.length <= REPLICAS.uploader) continue;
        throw new Error(
          `More fulls than uploaders for the task ${taskId}: ${fulls.map((full) => full.key).join(', ')}`,
        );
      }
    }
  }
}

function key(result: TaskResult): string {
  return String(readSummary('full', result.summary).key);
}
