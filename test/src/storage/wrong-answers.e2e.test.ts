import { eventually, FOREIGN_ANSWERS, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectTasks, Keys, runCli, startCli, startS3Bucket, type RunningCli } from '../fixture/index.ts';

const reason = missingServers();
/** The calls that a daemon makes while it maintains backups; the one that stores them is last. */
const OPERATIONS = ['GetObject', 'ListObjectsV2', 'DeleteObjects', 'PutObject'];
/** Attempts until a request is given up, so that its task fails as well. */
const ATTEMPTS = 3;

const EFFECTS = [
  ...Object.values(FOREIGN_ANSWERS).map((answer) => ({ kind: 'foreign-answer', answer }) as const),
  { kind: 'without-header', name: 'etag' } as const,
];

interface Listed {
  damaged: unknown[];
  gaps: unknown[];
  restorable: { timeline: number; to: number }[];
  timelines: { deltas: { last: number }[] }[];
}

test('backups and collections go on after a store has answered nonsense to each kind of call, and nothing is lost', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using bucket = await startS3Bucket();
  const s3 = bucket.server;
  const repository = [...bucket.flags, '--cluster-name', 'prod'];
  const backUp = (schedule: string): RunningCli =>
    startCli([
      ...['snapshot', ...repository, '--endpoints', etcd.endpoint, '--state-dir', scratch.file('state')],
      ...['--http', '127.0.0.1:0', '--schedule', schedule, '--delta-snapshot-period', '1s'],
      ...['--garbage-collection-policy', 'LimitBased', '--max-backups', '2'],
      ...['--garbage-collection-period', '1s', '--garbage-collection-grace', '0s'],
    ]);
  const stop = async ({ child, result }: RunningCli): Promise<void> => {
    expect(child.exitCode).toBeNull();
    child.kill('SIGTERM');
    expect((await result).exitCode).toBe(0);
  };
  let written = 0;
  const put = async (): Promise<unknown> => await new Keys(etcd).put(`key${written++}`, 'value');
  /** Writes until a condition holds, so that the daemon always has something to store. */
  const writeUntil = (isMet: () => boolean): Promise<unknown> =>
    eventually(async () => (await put(), isMet()), { intervalMs: 250 });
  /** Of the calls that store, counts only those for deltas. */
  const count = (operation: string): number =>
    s3.seen.filter(
      (seen) => seen.operation === operation && (operation !== 'PutObject' || seen.url.includes('/delta/')),
    ).length;
  /** Answers calls with each kind of nonsense in turn. */
  const confuse = async (operation: string): Promise<void> => {
    const before = count(operation);
    for (let turn = 0; turn < 10 * EFFECTS.length; turn++) {
      s3.faults.add({ operation, effect: EFFECTS[(before + turn) % EFFECTS.length]! });
    }
    await writeUntil(() => count(operation) >= before + 2 * ATTEMPTS);
    s3.faults.clear();
  };

  {
    await using daemon = backUp('@every 2s');
    await writeUntil(() => OPERATIONS.every((operation) => count(operation) > 0));
    for (const operation of OPERATIONS.slice(0, -1)) await confuse(operation);
    await stop(daemon);
  }
  // Take no further full snapshots. Each would contain every revision, and would hide a lost delta.
  await using daemon = backUp('@yearly');
  const before = count('PutObject');
  await writeUntil(() => count('PutObject') > before);
  await confuse('PutObject');

  await put();

  // Revision 1 is the empty cluster.
  const last = written + 1;
  await using tasks = await connectTasks({ stateDir: scratch.file('state') });
  await tasks.store(last);
  const listed = JSON.parse((await runCli(['list', ...repository, '-o', 'json'])).stdout) as Listed;
  expect(listed.timelines.at(-1)?.deltas.at(-1)?.last).toBe(last);
  expect(listed).toMatchObject({ damaged: [], gaps: [], restorable: [{ timeline: 1, to: last }] });
  await stop(daemon);
  const verified = await runCli(['verify', ...repository]);
  expect(verified.exitCode, verified.stdout + verified.stderr).toBe(0);
});
