// The long run of the Compose fleet, on a real engine and with the limits that we ship. It has three parts:
//   levels    Periods and health checks are sped up. Each kind of task must keep succeeding, and nothing may grow with time.
//   backlog   The uploader stands still until the event stream is full. NATS is killed, and the stream must then drain.
//   backlogs  The same with 40 smaller streams, for each of which NATS keeps a block in memory.
// After each, no container may have crashed, and a restore must have etcd's own hash.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { callApi, jobAnswerSchema, restoreAnswerSchema, statusAnswerSchema, type StatusAnswer } from '@etcd-ops/bus';
import { monotonicMs, repeatEvery, systemClock } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { buildImage } from '../compose-project.ts';
import { whyNoCompose } from '../docker.ts';
import { dockerOk } from '../outside-servers.ts';
import { judgeLevels, type Sample } from './judge-levels.ts';
import { CLUSTER, SPED_UP, startFleet, withDeltasOnly, type Fleet } from './start-fleet.ts';
import { takeSample } from './take-sample.ts';

type ClusterStatus = StatusAnswer['clusters'][number];

const MIB = 1024 * 1024;
/** The default of `eventBytesMax`. */
const STREAM_MIB = 1024;
const SAMPLES = 40;
const WAIT = { timeoutMs: 900_000, intervalMs: 2_000 };

const { values, positionals } = parseArgs({
  options: { minutes: { type: 'string', default: '40' } },
  allowPositionals: true,
});
const PARTS: Readonly<Record<string, [settings: string, run: (fleet: Fleet) => Promise<void>]>> = {
  levels: [SPED_UP, runLevels],
  backlog: [withDeltasOnly(1, STREAM_MIB), (fleet) => runBacklog(fleet, STREAM_MIB)],
  backlogs: [withDeltasOnly(40, 20), (fleet) => runBacklog(fleet, 20)],
};

// A build that takes too long keeps its layers, so the second one continues it.
assert.equal((await whyNoCompose()) ?? ((await buildImage()) && (await buildImage())), undefined);
for (const name of positionals.length > 0 ? positionals : Object.keys(PARTS)) {
  const [settings, run] = PARTS[name] ?? assert.fail(`There is no part ${name}`);
  await using fleet = await startFleet(settings);
  await fleet.project.explaining(async () => {
    await untilAll(fleet, ({ cluster, last }) => cluster === 'down' || last['full']?.ok === true);
    await run(fleet);
    await assertExactRestore(fleet);
    await assertNoCrash(fleet);
  });
  console.log(`passed: ${name}`);
}

async function runLevels(fleet: Fleet): Promise<void> {
  const runMs = Number(values.minutes) * 60_000;
  const samples: Sample[] = [];
  const stop = new AbortController();
  let writes = 0;
  const write = () => fleet.keys.put(`/key/${writes++ % 100}`, randomBytes(1_000));
  const measure = async (): Promise<void> => {
    for (const startedMs = monotonicMs(); samples.length < SAMPLES;) {
      await systemClock.sleep(Math.max(0, startedMs + ((samples.length + 1) * runMs) / SAMPLES - monotonicMs()));
      await readStatus(fleet);
      samples.push(await takeSample(fleet));
    }
  };
  await Promise.all([repeatEvery(write, { everyMs: 250, signal: stop.signal }), measure().finally(() => stop.abort())]);

  const levels = judgeLevels(samples);
  for (const { gauge, floors, verdict } of levels) console.log(`${verdict}: ${gauge}: ${floors.join(', ')}`);
  const faulty = levels.filter(({ verdict }) => verdict !== 'level').map(({ gauge }) => gauge);
  assert.ok(faulty.length === 0, `These do not level off: ${faulty.join(', ')}`);
  // A fleet that has stopped working would be level, too.
  const { last } = (await readStatus(fleet)).find(({ cluster }) => cluster === CLUSTER)!;
  for (const kind of ['full', 'delta', 'gc', 'merge', 'verify', 'witness', 'defrag']) {
    const done = last[kind];
    assert.ok(done?.ok && Date.parse(done.finishedAt) > Date.now() - runMs / 2, `${kind}: ${JSON.stringify(done)}`);
  }
}

async function runBacklog(fleet: Fleet, streamMib: number): Promise<void> {
  const [nats, uploader] = [fleet.containers.get('nats')!, fleet.containers.get('uploader')!];
  const isFull = ({ events }: ClusterStatus): boolean => events!.bytes > (streamMib - 2) * MIB;
  const report = async (moment: string): Promise<void> => {
    await assertNoCrash(fleet);
    const peak = await dockerOk('exec', nats, 'sh', '-c', 'grep VmHWM "/proc/$(pidof nats-server)/status"');
    console.log(`${moment}: NATS has ${peak.replace(/\s+/, ' ')}`);
  };
  const readFulls = async (): Promise<unknown> => (await readStatus(fleet)).map(({ last }) => last['full']);
  const fulls = await readFulls();
  await dockerOk('stop', uploader);
  // The last writes do not fit, so the watcher has to pause and catch up.
  for (let mib = 0; mib < streamMib * 1.03; mib++) {
    await fleet.keys.putAll(Array.from({ length: 16 }, (_, key) => [`/large/${key}`, randomBytes(MIB / 16)] as const));
  }
  await untilAll(fleet, isFull);
  await report('full');

  await dockerOk('restart', '-t', '0', nats);
  await untilAll(fleet, isFull);
  await dockerOk('start', uploader);
  const revision = await fleet.keys.revision();
  await untilAll(fleet, ({ durable, events }) => durable?.revision === revision && events!.bytes < 8 * MIB);
  await report('drained');
  assert.deepEqual(await readFulls(), fulls, 'A later full would hide a lost change');
}

async function readStatus({ operator }: Fleet): Promise<ClusterStatus[]> {
  return (await callApi(operator, 'status', {}, { answer: statusAnswerSchema, timeoutMs: 60_000 })).clusters;
}

async function untilAll(fleet: Fleet, holds: (status: ClusterStatus) => boolean): Promise<void> {
  await eventually(async () => {
    const late = (await readStatus(fleet)).find((status) => !holds(status));
    assert.ok(late === undefined, JSON.stringify(late));
  }, WAIT);
}

async function assertExactRestore({ project, operator, keys }: Fleet): Promise<void> {
  const { hash, revision, compactRevision } = await keys.hashKV();
  const request = { cluster: CLUSTER, revision, dataDir: '/restored/last' };
  const { id } = await callApi(operator, 'restore', request, { answer: restoreAnswerSchema, timeoutMs: 60_000 });
  const job = await eventually(async () => {
    const answer = await callApi(operator, 'job', { id }, { answer: jobAnswerSchema });
    return ['done', 'failed'].includes(answer.state) && answer;
  }, WAIT);
  assert.equal(job.state, 'done', JSON.stringify(job));
  const compacted = compactRevision > 0 ? [`--compact-revision=${compactRevision}`] : [];
  const command = ['run', '--rm', '-T', 'cli', 'hash', request.dataDir, ...compacted, '-o', 'json'];
  assert.partialDeepStrictEqual(JSON.parse(await project.run(command, WAIT.timeoutMs)), { hash, revision });
}

async function assertNoCrash({ containers }: Fleet): Promise<void> {
  const format = '--format={{if or .RestartCount .State.OOMKilled}}{{.Name}} has crashed{{end}}';
  assert.equal(await dockerOk('inspect', format, ...containers.values()), '');
}
