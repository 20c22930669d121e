import { eventually, natsClusterOrSkip, oldestAndNewestNats, useRealTimeouts } from '@etcd-ops/test-kit';
import { AckPolicy } from 'nats';
import { expect, test } from 'vitest';
import { connectBus } from './connection.ts';
import { pull } from './pull-request.ts';

useRealTimeouts();

const ONE = { stream: 'WORK', consumer: 'worker', batch: 1 };

test.for(oldestAndNewestNats())(
  'on three nodes of %s, a long pull outlasts a quiet queue, and ends when its node hangs',
  async (version, context) => {
    await using cluster = await natsClusterOrSkip(context, version);
    await using operator = await connectBus({ url: cluster.urls, name: 'operator' });
    const { streams, consumers } = await eventually(() => operator.jsm());
    await eventually(() => streams.add({ name: ONE.stream, subjects: ['work'], num_replicas: 3 }));
    await eventually(() => consumers.add(ONE.stream, { durable_name: ONE.consumer, ack_policy: AckPolicy.Explicit }));

    // This is longer than the silence after which a pull counts as lost.
    await eventually(async () => (await pull(operator, { ...ONE, expiresMs: 10_000 })).end === 'empty');

    const leader = await eventually(
      async () => (await consumers.info(ONE.stream, ONE.consumer)).cluster?.leader ?? false,
    );
    const [own, other] = [0, 1].map((step) => cluster.servers[(Number(leader.slice(1)) - 1 + step) % 3]!);
    await using worker = await connectBus({ url: other!.url, name: 'worker' });
    // A new leader ends the requests that the old one had replicated. This one reaches only the node that hangs.
    await own!.pause();
    try {
      expect(await pull(worker, { ...ONE, expiresMs: 3_600_000 })).toEqual({ messages: [], end: 'lost' });
    } finally {
      own!.resume();
    }
  },
);
