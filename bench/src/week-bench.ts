/**
 * Measures what a week of 3 GB of changes a day takes in the store, with the settings of a new Debian package:
 *
 *     bin/bench week [--objects 20000] [--changing-bytes 48] [--scratch DIR] [--keep]
 *
 * The load rewrites objects of 3 kB, of which `--changing-bytes` differ from write to write. Sizes come from a real etcd and daemon, which
 * run until the first chain has ended. Time is then simulated. The peers are `snapshot` without flags, and a week of hourly
 * `etcdctl snapshot save` with gzip.
 */
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, parseEnv } from 'node:util';
import { measureSizes, USUAL_OBJECTS } from './week/measure-sizes.ts';
import { DAY_MS, HOUR_MS, simulate, type Size, type Stored } from './week/simulate-week.ts';
import { RECOMMENDED } from '@etcd-ops/texts/parse';

const CHANGES_A_DAY_BYTES = 3e9;
/** Beyond the week, so that retention is at work. */
const DAYS = 10;
const SHARE_OF_PLAIN_MAX = 0.02;

const { values } = parseArgs({
  options: {
    objects: { type: 'string', default: String(USUAL_OBJECTS) },
    'changing-bytes': { type: 'string', default: '48' },
    scratch: { type: 'string', default: tmpdir() },
    keep: { type: 'boolean', default: false },
  },
});
const root = join(import.meta.dirname, '..', '..');
const settings = parseEnv(await readFile(join(root, 'deploy/systemd/snapshot.env'), 'utf8')) as Record<string, string>;
const windowDays = RECOMMENDED.pointInTimeWindowDays;
assert(settings['ETCD_OPS_PRESET'] === 'recommended', 'the simulation knows only the settings of the preset');
const scratch = await mkdtemp(join(values.scratch, 'etcd-ops-bench-'));
try {
  const sizes = await measureSizes({
    root,
    scratch,
    settings,
    objects: Number(values.objects),
    changingBytes: Number(values['changing-bytes']),
  });
  const { full, interim = full, changes, gzipBytes } = sizes;
  console.log(`full ${describeSize(full)}, interim full ${sizes.interim ? describeSize(interim) : 'none'}`);
  console.log(`changes ${describeSize(changes)}, etcdctl snapshot save with gzip ${megabytes(gzipBytes)}`);
  const storedBytes = (CHANGES_A_DAY_BYTES * changes.storedBytes) / changes.plainBytes;
  const retention = { maxBackups: RECOMMENDED.maxBackups, pointInTimeWindowMs: windowDays * DAY_MS };
  const ours = simulate(
    { fullEveryMs: DAY_MS, retention, full, interim, changes: { plainBytes: CHANGES_A_DAY_BYTES, storedBytes } },
    DAYS,
  );
  const plainFull = uncompressed(full.plainBytes);
  const plain = simulate(
    {
      fullEveryMs: HOUR_MS / 3,
      retention: {},
      full: plainFull,
      interim: plainFull,
      changes: uncompressed(CHANGES_A_DAY_BYTES),
    },
    DAYS,
  );
  const hourlyBytes = 7 * 24 * gzipBytes;
  const share = ours.peakBytes / plain.peakBytes;
  console.log(`the package: ${describeStored(ours)}`);
  console.log(`no flags: ${describeStored(plain)}`);
  console.log(
    `  ours / theirs ${share.toFixed(4)}, budget ${SHARE_OF_PLAIN_MAX}: ${verdict(share <= SHARE_OF_PLAIN_MAX)}`,
  );
  console.log(`hourly etcdctl with gzip: ${megabytes(hourlyBytes)}`);
  const ratio = ours.peakBytes / hourlyBytes;
  console.log(`  ours / theirs ${ratio.toFixed(2)}, budget below 1: ${verdict(ratio < 1)}`);
  if (values.keep) console.log(`the repository stays in ${sizes.bucket}`);
} finally {
  if (!values.keep) await rm(scratch, { recursive: true, force: true });
}

function uncompressed(bytes: number): Size {
  return { plainBytes: bytes, storedBytes: bytes };
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

function describeSize({ plainBytes, storedBytes }: Size): string {
  return `${megabytes(plainBytes)}, stored ${megabytes(storedBytes)}`;
}

function describeStored({ peakBytes, fulls, interimFulls, historyMs, readsPerDay }: Stored): string {
  const history = `every revision of ${(historyMs / HOUR_MS).toFixed(0)} h`;
  return `at most ${megabytes(peakBytes)}; ${fulls} fulls and ${interimFulls} interim ones, ${history}; etcd is read ${readsPerDay.toFixed(1)} times a day`;
}

function verdict(isMet: boolean): string {
  return isMet ? 'met' : 'MISSED';
}
