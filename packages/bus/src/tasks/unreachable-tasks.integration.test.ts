import { NATS_VERSIONS, natsOrSkip } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { ANY_POOL, taskFilter, taskSubject, TASKS_STREAM } from '../names.ts';
import { pull } from '../pull-request.ts';
import { connectTo } from '../testing/connect-to.ts';
import { ensureTopology } from '../topology.ts';
import { ensureTaskConsumer } from './task-consumer.ts';
import { findUnreachableTasks } from './unreachable-tasks.ts';

const LANES = 40;
const POLLS = 30;

test.for(NATS_VERSIONS)(
  'tasks that come and go do not count as forgotten on nats-server %s',
  async (version, context) => {
    await using server = await natsOrSkip(context, version);
    await using bus = await connectTo(server);
    await ensureTopology(bus);
    const durable = await ensureTaskConsumer(bus, { kind: 'gc', pool: ANY_POOL, ackWaitMs: 30_000 });
    const stop = new AbortController();
    const flow = Array.from({ length: LANES }, async (_, lane) => {
      for (let turn = 0; !stop.signal.aborted; turn++) {
        const address = { kind: 'gc' as const, pool: ANY_POOL, cluster: `c${lane}-${turn}`, id: 'x' };
        await bus.js.publish(taskSubject(address), '{}');
      }
    });
    const worker = (async () => {
      while (!stop.signal.aborted) {
        const { messages } = await pull(bus, { stream: TASKS_STREAM, consumer: durable, batch: 50, expiresMs: 1_000 });
        for (const message of messages) message.respond(Buffer.from('+ACK'));
      }
    })();
    const found: unknown[] = [];
    for (let poll = 0; poll < POLLS; poll++) {
      found.push(await findUnreachableTasks(bus, { durable, filter: taskFilter('gc', ANY_POOL) }));
    }
    stop.abort();
    await Promise.all([...flow, worker]);
    expect(found).toEqual(found.map(() => undefined));
  },
);
