import { natsOrSkip, oldestAndNewestNats, PATIENT } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectBus } from './connection.ts';
import { forgetRemovedCluster } from './forget-cluster.ts';
import { clusterSpecSchema } from './messages/cluster-spec.ts';
import {
  bucketStream,
  clusterKey,
  doneSubject,
  eventsSubject,
  HISTORY_STREAM,
  STATE_BUCKET,
  stateSubject,
  TASKS_STREAM,
} from './names.ts';
import { clusterSpecs } from './state.ts';
import { ensureEventStream, ensureTopology } from './topology.ts';

const restoresOf = (name: string): string[] => [`etcdops.task.restore.any.${name}.id`, doneSubject('restore', name)];
const recordsOf = (name: string): string[] => [
  ...restoresOf(name),
  ...['last.full.*', 'last.copy.*.far', 'attempt.full.*', 'attempt.verify.*.id', 'position.*', 'position.*.deletions']
    .concat('mirror.*.west')
    .map((key) => stateSubject(key.replace('*', name))),
  `etcdops.task.full.any.${name}`,
  `etcdops.task.copy.any.${name}.far`,
  doneSubject('full', name),
];

test.for(oldestAndNewestNats())(
  'NATS %s: only a removed and released cluster is forgotten',
  async (version, context) => {
    await using nats = await natsOrSkip(context, version);
    await using bus = await connectBus({ url: nats.url, name: 'test', ...PATIENT });
    await ensureTopology(bus);
    const specs = clusterSpecs(bus);
    // `far` is also the name of the others' copy destination.
    const [forgotten, kept] = [
      ['far', 'streamless'],
      ['far2', 'suspended', 'waiting', 'lost'],
    ] as const;
    const names = [...forgotten, ...kept];
    for (const name of names) {
      if (name !== 'streamless') await ensureEventStream(bus, name, { bytesMax: 2 ** 24 });
      for (const subject of recordsOf(name)) await bus.js.publish(subject, '{}');
      if (name === 'lost') continue;
      const spec = { version: 1, name, endpoints: ['a:1'], store: { provider: 'Local', bucket: '/backups' } };
      const revision = await specs.put(clusterKey(name), clusterSpecSchema.parse(spec));
      if (name === 'suspended') await specs.suspend(clusterKey(name), revision);
      else if (name !== 'far2') await specs.delete(clusterKey(name));
    }
    await bus.js.publish(eventsSubject('waiting'), 'a change that is not uploaded');

    for (const name of names) await forgetRemovedCluster(bus, name);

    const { streams } = await bus.jsm();
    const left: string[] = [];
    for (const stream of [bucketStream(STATE_BUCKET), TASKS_STREAM, HISTORY_STREAM]) {
      left.push(...Object.keys((await streams.info(stream, { subjects_filter: '>' })).state.subjects ?? {}));
    }
    expect(left.toSorted()).toEqual([...forgotten.flatMap(restoresOf), ...kept.flatMap(recordsOf)].toSorted());
  },
);
