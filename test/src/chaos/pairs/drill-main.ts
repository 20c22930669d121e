// bin/chaos pairs: several faults at once, on hosts that `init` has set up. README.md has the rules and the flags.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { tempDir, toolsDirectory } from '@etcd-ops/test-kit';
import { Tally } from '../tally.ts';
import { chaosSeed } from '../world/chaos-env.ts';
import { system } from './host.ts';
import { FAULTS, type Fault } from './ledger.ts';
import type { RoundOptions } from './round.ts';
import type { SiteOptions } from './site.ts';

/** Combinations of three faults, each of which has lost writes in an earlier release. */
const KNOWN_TRIPLES: Fault[][] = [
  ['store-refuses', 'disk-tight', 'etcd-lost'],
  ['store-refuses', 'etcd-lost', 'restart'],
  ['store-refuses', 'power-cut', 'compaction'],
];
const PAIRS = FAULTS.flatMap((first) => FAULTS.filter((one) => one !== first).map((second) => [first, second]));
/** Runs a round in separate namespaces, which end with this process. A shell remains as PID 1, because Node does not reap orphans. */
const APART = [
  ...['--pdeathsig', 'KILL', 'unshare', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'],
  ...['sh', '-c', '"$@"; exit', 'sh'],
];

const { values } = parseArgs({
  options: {
    hosts: { type: 'string', multiple: true, default: ['1', '3'] },
    faults: { type: 'string', multiple: true },
    triples: { type: 'string' },
    seed: { type: 'string' },
    parallel: { type: 'string', default: '8' },
    'renew-ms': { type: 'string' },
    'keep-logs': { type: 'boolean', default: false },
  },
});
if (!values.hosts.every((count) => count === '1' || count === '3')) throw new Error('--hosts takes 1 or 3.');
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const renewMs = values['renew-ms'] === undefined ? undefined : Number(values['renew-ms']);
const chosen = [
  ...(values.faults ?? []).map(parseFaults),
  ...(values.triples === undefined ? [] : drawTriples(Number(values.triples))),
];
const logFolder = join(toolsDirectory(), 'test-logs', `${new Date().toISOString().replaceAll(':', '-')}-pairs`);
const tally = new Tally('pairs');

function parseFaults(list: string): Fault[] {
  const names = list.split(',');
  const faults = names.flatMap((name) => FAULTS.filter((fault) => fault === name));
  if (new Set(faults).size < names.length) {
    throw new Error(`--faults takes each of these at most once: ${FAULTS.join(', ')}.`);
  }
  return faults;
}

function drawTriples(count: number): Fault[][] {
  const random = new Random(seed);
  const triples = PAIRS.flatMap((pair) => FAULTS.filter((one) => !pair.includes(one)).map((third) => [...pair, third]));
  const left = triples.filter((triple) => !KNOWN_TRIPLES.some((known) => known.join() === triple.join()));
  const drawn = Array.from({ length: Math.min(count, left.length) }, () =>
    left.splice(random.integer(0, left.length - 1), 1),
  );
  return [...KNOWN_TRIPLES, ...drawn.flat()];
}

function runApart(options: SiteOptions | RoundOptions): Promise<string> {
  return system(
    'setpriv',
    ...APART,
    process.execPath,
    join(import.meta.dirname, 'site-main.ts'),
    JSON.stringify(options),
  );
}

async function play(site: SiteOptions, faults: Fault[]): Promise<void> {
  const name = `--hosts ${site.hosts} --faults ${faults.join()}`;
  const logs = join(logFolder, `${site.hosts}-${faults.join()}`);
  const findings = await runApart({ ...site, faults, seed, logs }).then(
    (output) => JSON.parse(output) as string[],
    (error: unknown) => [`the round broke off: ${String(error)}`],
  );
  const lines = [`${name}: ${tally.count(name, findings)}`, ...findings.map((one) => `FOUND ${one}`)];
  if (findings.length > 0) {
    lines.push(`bin/chaos pairs ${name} --seed ${seed}${renewMs === undefined ? '' : ` --renew-ms ${renewMs}`}`);
  }
  if (findings.length > 0 || values['keep-logs']) lines.push(`logs: ${logs}`);
  else await rm(logs, { recursive: true });
  console.log(lines.join('\n    '));
}

console.log(`seed ${seed}`);
await using scratch = tempDir('etcd-ops-pairs-');
const sites = values.hosts.map((count) => ({ folder: scratch.file(count), hosts: Number(count), renewMs }));
await Promise.all(sites.map(runApart));
const rounds = (chosen.length > 0 ? chosen : PAIRS)
  .flatMap((faults) => sites.map((site) => ({ site, faults })))
  .values();
await Promise.all(
  Array.from({ length: Number(values.parallel) }, async () => {
    for (const { site, faults } of rounds) await play(site, faults);
  }),
);
tally.report(seed);
