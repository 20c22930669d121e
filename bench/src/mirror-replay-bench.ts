/**
 * How fast `etcd-ops mirror` and `etcdctl make-mirror` follow when nothing else uses the processor: both apply the same single puts, made
 * before, to an empty target.
 *
 *     bin/bench mirror-replay [--puts 100000] [--rounds 3] [--profile DIR]
 *
 * `--profile` writes CPU profiles of the mirror.
 */
import { readdir } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually, findBinary, spawnGuarded, startEtcd, tempDir } from '@etcd-ops/local-servers';
import { bundledProgram } from './bundle.ts';
import { cpuSecondsOf, until } from './capture-stage.ts';
import { median } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    puts: { type: 'string', default: '100000' },
    rounds: { type: 'string', default: '3' },
    profile: { type: 'string' },
  },
});
const puts = Number(values.puts);
const KEYS = 10_000;
const VALUE_BYTES = 200;
const WRITERS = 128;
const WAIT_MS_MAX = 240_000;

interface Replayed {
  /** Puts applied in a second. */
  rate: number;
  /** CPU time for each put, in microseconds. */
  cpuUs: number;
  targetCpuUs: number;
}

async function replay(start: (target: string) => ReturnType<typeof spawnGuarded>): Promise<Replayed> {
  await using target = await startEtcd();
  using keys = new EtcdKeys({ endpoints: target.endpoints });
  const mirror = await start(target.endpoint);
  const has = async (key: string): Promise<boolean> => (await keys.read([Buffer.from(key)])).length > 0;
  const arrives = async (key: string): Promise<void> =>
    until(
      () => has(key),
      WAIT_MS_MAX,
      () => `${key} does not arrive: ${mirror.log()}`,
    );
  try {
    await arrives('begin');
    const [begun, cpu, targetCpu] = [performance.now(), cpuSecondsOf(mirror.pid), cpuSecondsOf(target.pid)];
    await arrives('end');
    const seconds = (performance.now() - begun) / 1_000;
    return {
      rate: puts / seconds,
      cpuUs: ((cpuSecondsOf(mirror.pid) - cpu) / puts) * 1e6,
      targetCpuUs: ((cpuSecondsOf(target.pid) - targetCpu) / puts) * 1e6,
    };
  } finally {
    await mirror.stop();
  }
}

const program = await bundledProgram();
const scratch = tempDir();
await using source = await startEtcd();
const repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'bench'];
// All changes stay in the event stream.
const periods = ['--delta-snapshot-period', '1h', '--delta-snapshot-memory-limit', '1GB'];
const daemon = await spawnGuarded(process.execPath, [
  ...[program, 'snapshot', '--endpoints', source.endpoint],
  ...[...repository, ...periods],
]);
const profiling = values.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${values.profile}`];
const contestants: Record<string, Parameters<typeof replay>[0]> = {
  'etcd-ops mirror': async (target) => {
    const where = ['--to-endpoints', target, '--cache-dir', scratch.file('cache')];
    return await spawnGuarded(process.execPath, [...profiling, program, 'mirror', ...repository, ...where]);
  },
  'etcdctl make-mirror': async (target) => {
    const env = { ...process.env, ETCDCTL_API: '3' };
    const args = ['--endpoints', source.endpoint, 'make-mirror', '--rev', String(first), target];
    return await spawnGuarded(findBinary('etcdctl', '3.6')!, args, { env });
  },
};
using keys = new EtcdKeys({ endpoints: source.endpoints });
const put = async (key: string, value: Buffer): Promise<number> =>
  (await keys.write([], [{ key: Buffer.from(key), value, lease: 0n }])).revision;
// The mirrors begin with this full snapshot. The daemon's nats-server removes folders here, so a listing can fail halfway.
await eventually(
  async () => {
    const names = await readdir(scratch.path, { recursive: true });
    if (!names.some((name) => name.endsWith('.db.json'))) throw new Error(`no full snapshot: ${daemon.log()}`);
  },
  { timeoutMs: WAIT_MS_MAX },
);
const first = await put('begin', Buffer.from('1'));
let next = 0;
const value = Buffer.alloc(VALUE_BYTES, 'v');
const cpuBefore = cpuSecondsOf(source.pid);
const writer = async (): Promise<void> => {
  while (next < puts) await put(`load/${next++ % KEYS}`, value);
};
await Promise.all(Array.from({ length: WRITERS }, writer));
console.log(`the source needed ${(((cpuSecondsOf(source.pid) - cpuBefore) / puts) * 1e6).toFixed(0)} us CPU a put`);
await put('end', Buffer.from('1'));
const seen = new Map<string, Replayed[]>();
try {
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const [name, start] of Object.entries(contestants)) {
      const one = await replay(start);
      say(`round ${round + 1}, ${name}`, [one]);
      seen.set(name, [...(seen.get(name) ?? []), one]);
    }
  }
  for (const [name, all] of seen) say(`MEDIANS, ${name}`, all);
} finally {
  await daemon.kill();
  await scratch.remove();
}

function say(what: string, all: readonly Replayed[]): void {
  const of = (field: keyof Replayed): string => median(all.map((one) => one[field])).toFixed(0);
  console.log(
    `[load ${loadavg()[0]!.toFixed(1)}] ${what}: ${of('rate')} puts/s, ${of('cpuUs')} us CPU a put; the target's etcd ${of('targetCpuUs')} us`,
  );
}
