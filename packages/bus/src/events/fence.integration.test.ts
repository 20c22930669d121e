import { isEtcdOpsError } from '@etcd-ops/core';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { eventually, NATS_VERSIONS, natsOrSkip, useRealTimeouts } from '@etcd-ops/test-kit';
import type { Bus } from '../connection.ts';
import { checkContiguous, rowsEvent, startEvent } from '../testing/rows.ts';
import { connectTo } from '../testing/connect-to.ts';
import { ensureEventStream } from '../topology.ts';
import type { EventRead } from './event-assembler.ts';
import { EventWriter } from './event-writer.ts';
import type { Skipped } from './part-joiner.ts';
import { readEvents } from './read-events.ts';
import { streamFacts } from './stream-facts.ts';

const CLUSTER = 'prod';
const MIB = 1024 * 1024;

/** A small seeded generator, so that a failure can be reproduced. */
function random(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

interface Tally {
  acknowledged: number;
  messages: number;
  opened: number;
  codes: Record<string, number>;
}

interface CaptureOptions {
  signal: AbortSignal;
  seed: number;
  pauses?: boolean;
  /** Updated while the writer runs. */
  tally?: Tally;
}

const emptyTally = (): Tally => ({ acknowledged: 0, messages: 0, opened: 0, codes: {} });
const fencedOf = ({ codes }: Tally): number => codes['BUS_FENCED'] ?? 0;

/** Writes like a watcher: opens a writer, continues from the end of the history, and opens a new writer after every error. */
async function capture(bus: Bus, options: CaptureOptions): Promise<Tally> {
  const { tally = emptyTally() } = options;
  const next = random(options.seed);
  while (!options.signal.aborted) {
    try {
      const { writer, last } = await EventWriter.open(bus, CLUSTER, { signal: options.signal });
      tally.opened++;
      let revision = last?.last ?? 0;
      if (last === undefined) await writer.publish(startEvent(0));
      // Grows each time, because the time that the other writer needs to open depends on the machine.
      let pauseMsMax = 60;
      while (!options.signal.aborted) {
        // Without pauses the first writer would never let the other one finish opening.
        if (options.pauses === true && next() < 0.1) {
          await delay(next() * pauseMsMax);
          pauseMsMax *= 2;
        }
        const length = 1 + Math.floor(next() * 20);
        const bytes = next() < 0.02 ? MIB / 4 : 64 + Math.floor(next() * 500);
        await writer.publish(rowsEvent(revision + 1, revision + length, { bytes }));
        revision += length;
        tally.acknowledged = revision;
        tally.messages++;
      }
    } catch (error) {
      if (options.signal.aborted) break;
      if (!isEtcdOpsError(error)) throw error;
      tally.codes[error.code] = (tally.codes[error.code] ?? 0) + 1;
      await delay(20 + next() * 130);
    }
  }
  return tally;
}

async function judge(bus: Bus, tallies: readonly Tally[]): Promise<Skipped[]> {
  const { lastSequence } = await streamFacts(bus, CLUSTER);
  const skipped: Skipped[] = [];
  const events: EventRead[] = [];
  for await (const event of readEvents(bus, CLUSTER, {
    from: 1,
    to: lastSequence,
    onSkipped: (one) => skipped.push(one),
  })) {
    events.push(event);
  }
  const { last } = checkContiguous(events);
  expect(last).toBeGreaterThanOrEqual(Math.max(...tallies.map((tally) => tally.acknowledged)));
  return skipped;
}

const SEED = 20_261_120;
const REFUSALS = 3;

describe.each(NATS_VERSIONS)(`nats-server %s (seed ${SEED})`, (version) => {
  test('two competing writers leave one history', async (context) => {
    await using server = await natsOrSkip(context, version);
    await using left = await connectTo(server);
    await using right = await connectTo(server);
    await ensureEventStream(left, CLUSTER, { bytesMax: 1024 * MIB });
    const stop = new AbortController();
    const tallies = [emptyTally(), emptyTally()] as const;
    const fighting = Promise.all([
      capture(left, { signal: stop.signal, seed: SEED, pauses: true, tally: tallies[0] }),
      capture(right, { signal: stop.signal, seed: SEED + 1, pauses: true, tally: tallies[1] }),
    ]);
    // The writers do compete: each is refused several times.
    await Promise.race([fighting, eventually(() => tallies.every((tally) => fencedOf(tally) >= REFUSALS))]);
    stop.abort();
    await fighting;
    const skipped = await judge(left, tallies);
    // The reader never had to skip a hole.
    expect(skipped.filter(({ reason }) => reason !== 'incomplete' && reason !== 'overlap')).toEqual([]);
  });

  test('killing a server under load loses no acknowledged message', async (context) => {
    useRealTimeouts();
    await using server = await natsOrSkip(context, version);
    await using bus = await connectTo(server);
    await ensureEventStream(bus, CLUSTER, { bytesMax: 1024 * MIB });
    const stop = new AbortController();
    const capturing = capture(bus, { signal: stop.signal, seed: SEED });
    for (let round = 0; round < 4; round++) {
      const { lastSequence } = await streamFacts(bus, CLUSTER);
      await eventually(async () => (await streamFacts(bus, CLUSTER)).lastSequence > lastSequence + 200);
      await server.kill();
      await server.start();
      await eventually(() => bus.connected);
    }
    const { lastSequence } = await streamFacts(bus, CLUSTER);
    await eventually(async () => (await streamFacts(bus, CLUSTER)).lastSequence > lastSequence + 100);
    stop.abort();
    const tally = await capturing;
    expect(tally.opened).toBeGreaterThan(4);
    const skipped = await judge(bus, [tally]);
    expect(skipped.filter(({ reason }) => reason !== 'incomplete' && reason !== 'overlap')).toEqual([]);
  });
});
