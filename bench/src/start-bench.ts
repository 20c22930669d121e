/**
 * Measures how long short commands take as whole processes, compared with starting Node.js alone:
 *
 *     bin/bench start [--runs 15] [--scratch DIR]
 *
 * The repository has one full snapshot and two deltas, 53 kB in total. The commands labelled "on a host" have no flags. They find saved
 * settings, a daemon, and its etcd with 50 keys. The compared commands run alternately.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startBackedUpHost } from './backed-up-host.ts';
import { bundledProgram } from './bundle.ts';
import { cpuKinds } from './cpu-kind.ts';
import { makeData } from './engine-data.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '15' },
    scratch: { type: 'string', default: tmpdir() },
  },
});
const SHAPE = {
  name: 'start',
  keys: 50,
  fullRows: 100,
  valueBytes: 100,
  deltas: 2,
  deltaRows: 100,
  deltaValueBytes: 50,
};

const ON_HOST = ' on a host';

const date = new Date().toISOString().slice(0, 10);
const scratch = await mkdtemp(join(resolve(values.scratch), 'etcd-ops-start-'));
// This and the flags below are as bin/etcd-ops sets them.
process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, '..', '..', '.tools', 'compile-cache');
try {
  const { bucket, cluster } = await makeData(scratch, SHAPE);
  await using host = await startBackedUpHost(join(scratch, 'host'));
  const repository = ['--bucket', bucket, '--cluster-name', cluster];
  const dataDir = join(scratch, 'restored');
  const commands: Record<string, string[]> = { 'Node.js alone': [process.execPath, '--eval', '0'] };
  const program = await bundledProgram();
  const reader = [process.execPath, '--min-semi-space-size=16', program];
  commands['version'] = [process.execPath, program, 'version'];
  commands['list'] = [...reader, 'list', ...repository];
  commands['get'] = [
    ...reader,
    'get',
    '/registry/bench/000000001',
    '--cache-dir',
    join(scratch, 'cache'),
    ...repository,
  ];
  commands['restore'] = [...reader, 'restore', '--data-dir', dataDir, ...repository];
  for (const name of ['list', 'status']) commands[`${name}${ON_HOST}`] = [...reader, name];
  const seen = new Map<string, TimedRun[]>(Object.keys(commands).map((name) => [name, []]));
  // The first round fills the cache of compiled code and does not count.
  for (let run = -1; run < Number(values.runs); run++) {
    for (const [name, command] of Object.entries(commands)) {
      await rm(dataDir, { recursive: true, force: true });
      const timed = await timedRun(command, name.includes(ON_HOST) ? host.environment : {});
      if (run >= 0) seen.get(name)!.push(timed);
    }
  }
  console.log(`${date}: ${cpuKinds()[0]!.name}, node ${process.version}, load ${loadavg()[0]!.toFixed(1)}`);
  for (const [name, all] of seen) {
    const of = (pick: (run: TimedRun) => number): string => median(all.map(pick)).toFixed(0);
    const least = Math.min(...all.map(({ cpuMs }) => cpuMs)).toFixed(0);
    console.log(
      `${name.padEnd(26)} | CPU ${of(({ cpuMs }) => cpuMs)} ms, at least ${least} ms | ${of(({ wallMs }) => wallMs)} ms | ${of(({ rssMb }) => rssMb)} MB`,
    );
  }
} finally {
  await rm(scratch, { recursive: true, force: true });
}
