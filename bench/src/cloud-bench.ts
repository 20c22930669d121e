/**
 * Compares uploads and downloads through Azurite and fake-gcs-server with those of the providers' own libraries:
 *
 *     bin/bench cloud [--megabytes 200] [--runs 5]
 *
 * The target is at most 1.2 times the library's time. The compared programs run alternately, each in a separate process.
 */
import { randomBytes } from 'node:crypto';
import { appendFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { StoreSpec } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/local-servers';
import { startAzurite, startFakeGcs } from '@etcd-ops/test-kit';
import type { Direction } from './cloud-transfer.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';

const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '200' }, runs: { type: 'string', default: '5' } },
});
await using scratch = tempDir();
for (let megabyte = 0; megabyte < Number(values.megabytes); megabyte++) {
  await appendFile(scratch.file('source'), randomBytes(1_000_000));
}
{
  await using azurite = await startAzurite(['bench']);
  await compare({
    provider: 'ABS',
    bucket: 'bench',
    endpoint: azurite.endpoint,
    credentials: { directory: azurite.credentials },
  });
}
await using gcs = await startFakeGcs(['bench']);
await compare({ provider: 'GCS', bucket: 'bench', endpoint: gcs.endpoint });

async function compare(spec: StoreSpec): Promise<void> {
  for (const direction of ['upload', 'stream', 'download'] satisfies Direction[]) {
    const file = scratch.file(direction === 'download' ? 'copy' : 'source');
    const transfer = async (who: string): Promise<TimedRun> =>
      await timedRun(
        [process.execPath, join(import.meta.dirname, 'cloud-transfer.ts'), who, direction, file, JSON.stringify(spec)],
        {
          METADATA_SERVER_DETECTION: 'none',
        },
      );
    const pairs: [TimedRun, TimedRun][] = [];
    for (let run = 0; run < Number(values.runs); run++) {
      pairs.push([await transfer('etcd-ops'), await transfer('library')]);
    }
    const ratios = pairs.map(([first, second]) => Number(first.stdout) / Number(second.stdout));
    const ratio = `${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
    const [ours, theirs] = [0, 1].map((side) => describe(pairs.map((pair) => pair[side]!)));
    console.log(
      `${spec.provider} ${direction}: ${ratio}; etcd-ops ${ours}; library ${theirs}; load ${loadavg()[0]!.toFixed(1)}`,
    );
  }
}

function describe(runs: readonly TimedRun[]): string {
  const middle = (of: (run: TimedRun) => number): number => Math.round(median(runs.map(of)));
  return `${middle(({ stdout }) => Number(stdout))} ms, ${middle(({ rssMb }) => rssMb)} MB`;
}
