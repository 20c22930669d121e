// The soak test of the Compose fleet, on a real container engine and with the shipped resource limits. It has three parts:
//   levels    Periods and health checks are sped up. Each kind of task must keep succeeding, and resource usage must not keep growing.
//   backlog   The uploader is stalled until the event stream is full. NATS is killed, and the stream must then drain.
//   backlogs  The watcher of 100 clusters comes back when each is 10 MiB behind. Then all their smaller streams fill up and drain.
// After each part, no container may have crashed, and the restore of each cluster must have the same hash as etcd.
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
const BEHIND_MIB = 10;
const SAMPLES = 40;
const WAIT = { timeoutMs: 900_000, intervalMs: 2_000 };

const { values, positionals } = parseArgs({
  options: { minutes: { type: 'string', default: '40' }, clusters: { type: 'string', default: '100' } },
  allowPositionals: true,
});
const PARTS: Readonly<Record<string, [settings: string, run: (fleet: Fleet) => Promise<void>]>> = {
  levels: [SPED_UP, runLevels],
  backlog: [withDeltasOnly(1, STREAM_MIB), (fleet) => runBacklog(fleet, STREAM_MIB)],
  backlogs: [
    withDeltasOnly(Number(values.clusters), 20),
    (fleet) => runCatchUp(fleet).then(() => runBacklog(fleet, 20)),
  ],
};

// A build that takes too long keeps its layers, so the second one continues it.
assert.equal((await whyNoCompose()) ?? ((await buildImage()) && (await buildImage())), undefined);
for (const name of positionals.length > 0 ? positionals : Object.keys(PARTS)) {
  const [settings, run] = PARTS[name] ?? assert.fail(`There is no part ${name}`);
  await using fleet = await startFleet(settings);
  await fleet.project.explaining(async () => {
    await untilAll(fleet, ({ cluster, last }) => cluster === 'down' || last['full']?.ok === true);
    await run(fleet);
    await assertExactRestores(fleet);
    await reportMemory(fleet, 'restored');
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
  // Check that tasks still succeed, because a fleet that has stopped working would also show steady resource usage.
  const { last } = (await readStatus(fleet)).find(({ cluster }) => cluster === CLUSTER)!;
  for (const kind of ['full', 'delta', 'gc', 'merge', 'verify', 'witness', 'defrag']) {
    const done = last[kind];
    assert.ok(done?.ok && Date.parse(done.finishedAt) > Date.now() - runMs / 2, `${kind}: ${JSON.stringify(done)}`);
  }
}

async function runCatchUp(fleet: Fleet): Promise<void> {
  const watcher = fleet.containers.get('watcher')!;
  const fulls = await readFulls(fleet);
  await reportMemory(fleet, 'idle');
  await dockerOk('stop', watcher);
  for (let write = 0; write * 3_000 < BEHIND_MIB * MIB; write++) {
    await fleet.keys.put(`/key/${write % 1_000}`, randomBytes(3_000));
  }
  const startedMs = monotonicMs();
  await dockerOk('start', watcher);
  await untilStored(fleet);
  await reportMemory(fleet, `caught up after ${Math.round((monotonicMs() - startedMs) / 1_000)} s`);
  assert.deepEqual(await readFulls(fleet), fulls, 'A later full would hide a lost change');
}

async function runBacklog(fleet: Fleet, streamMib: number): Promise<void> {
  const [nats, uploader] = [fleet.containers.get('nats')!, fleet.containers.get('uploader')!];
  const isFull = ({ events }: ClusterStatus): boolean => events!.bytes > (streamMib - 2) * MIB;
  const fulls = await readFulls(fleet);
  await dockerOk('stop', uploader);
  // The last writes do not fit, so the watcher has to pause and catch up.
  for (let mib = 0; mib < streamMib * 1.03; mib++) {
    await fleet.keys.putAll(Array.from({ length: 16 }, (_, key) => [`/large/${key}`, randomBytes(MIB / 16)] as const));
  }
  await untilAll(fleet, isFull);
  await reportMemory(fleet, 'full');

  await dockerOk('restart', '-t', '0', nats);
  await untilAll(fleet, isFull);
  await dockerOk('start', uploader);
  await untilStored(fleet);
  await reportMemory(fleet, 'drained');
  assert.deepEqual(await readFulls(fleet), fulls, 'A later full would hide a lost change');
}

/** Prints the peak RSS of each running container since its start. The cgroup's own peak would include the page cache. */
async function reportMemory(fleet: Fleet, moment: string): Promise<void> {
  await assertNoCrash(fleet);
  const peaks: string[] = [];
  for (const [name, container] of fleet.containers) {
    if ((await fleet.project.inspect(container)).State.Status !== 'running') continue;
    const lines = await dockerOk('exec', container, 'sh', '-c', 'grep -h VmHWM /proc/[0-9]*/status || true');
    peaks.push(`${name} ${Math.round(Math.max(...lines.match(/\d+/g)!.map(Number)) / 1_024)}`);
  }
  console.log(`${moment}; peak RSS in MiB: ${peaks.join(', ')}`);
}

async function readFulls(fleet: Fleet): Promise<unknown> {
  return (await readStatus(fleet)).map(({ last }) => last['full']);
}

async function untilStored(fleet: Fleet): Promise<void> {
  const revision = await fleet.keys.revision();
  await untilAll(fleet, ({ durable, events }) => durable?.revision === revision && events!.bytes < 8 * MIB);
}

async function readStatus({ operator }: Fleet): Promise<ClusterStatus[]> {
  return (await callApi(operator, 'status', {}, { answer: statusAnswerSchema, timeoutMs: 60_000 })).clusters;
}

async function untilAll(fleet: Fleet, isMet: (status: ClusterStatus) => boolean): Promise<void> {
  await eventually(async () => {
    const late = (await readStatus(fleet)).find((status) => !isMet(status));
    assert.ok(late === undefined, JSON.stringify(late));
  }, WAIT);
}

/** Requests all restores at once, as after the loss of a site. */
async function assertExactRestores(fleet: Fleet): Promise<void> {
  const { hash, revision, compactRevision } = await fleet.keys.hashKV();
  const clusters = (await readStatus(fleet)).map(({ cluster }) => cluster).filter((cluster) => cluster !== 'down');
  const compacted = compactRevision > 0 ? [`--compact-revision=${compactRevision}`] : [];
  for (const dataDir of await Promise.all(clusters.map((cluster) => restore(fleet, cluster, revision)))) {
    const printed = await fleet.project.exec('restorer', 'etcd-ops', 'hash', dataDir, ...compacted, '-o', 'json');
    assert.partialDeepStrictEqual(JSON.parse(printed), { hash, revision });
  }
  console.log(`${clusters.length} restores have the hash of etcd`);
}

async function restore({ operator }: Fleet, cluster: string, revision: number): Promise<string> {
  const request = { cluster, revision, bump: false, dataDir: `/restored/${cluster}` };
  const { timeoutMs } = WAIT;
  const { id } = await callApi(operator, 'restore', request, { answer: restoreAnswerSchema, timeoutMs });
  const job = await eventually(async () => {
    const answer = await callApi(operator, 'job', { id }, { answer: jobAnswerSchema, timeoutMs });
    return ['done', 'failed'].includes(answer.state) && answer;
  }, WAIT);
  assert.equal(job.state, 'done', JSON.stringify(job));
  return request.dataDir;
}

async function assertNoCrash({ containers }: Fleet): Promise<void> {
  const format = '--format={{if or .RestartCount .State.OOMKilled}}{{.Name}} has crashed{{end}}';
  assert.equal(await dockerOk('inspect', format, ...containers.values()), '');
}
