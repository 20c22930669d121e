import { undescribedPaths } from '@etcd-ops/docs';
import { skipFor, missingServers } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, runCli, startBackedUpEtcd, type BackedUpEtcd, type CliResult } from '../fixture/index.ts';

/** Half a year from now, so that no defragmentation begins during the test. */
const FAR_MONTH = ((new Date().getUTCMonth() + 6) % 12) + 1;
const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'restorer', 'maintainer'];

const reason = missingServers();

interface Cluster {
  cluster: string;
  lag?: { revisions: number; seconds: number };
  owner?: { capture?: { watching: boolean; revision?: number } };
  backlog?: { messages: number };
  next?: Record<string, string>;
  failures: { of: string; code: string; remedy: string; at: string }[];
  repository?: { newestFull?: { bytes: number }; newestDelta?: { revision: number }; restorable?: { to: number } };
}

describe('status', skipFor(reason), () => {
  let backedUp: BackedUpEtcd;

  beforeSuite(async (owned) => {
    const flags = ['--timezone', 'Asia/Shanghai', '--defrag-schedule', `0 0 1 ${FAR_MONTH} *`];
    backedUp = owned.use(await startBackedUpEtcd({ flags }));
  });

  const ask = (...more: string[]): Promise<CliResult> => backedUp.repository.run(['status', ...more]);
  async function status(): Promise<{ services?: Record<string, boolean>; clusters: Cluster[] }> {
    const { stdout } = await ask('-o', 'json');
    const document = JSON.parse(stdout || '{"clusters":[]}') as { clusters: Cluster[] };
    expect(undescribedPaths('status', document)).toEqual([]);
    return document;
  }
  const cluster = async (): Promise<Cluster> => (await status()).clusters[0]!;

  test('an active capture: no revision is missing, the stored state, the next scheduled tasks', async () => {
    const { keys, store, daemon, repository } = backedUp;
    for (let index = 0; index < 5; index++) await keys.put(`key-${index}`, 'value');
    await store();
    // The watcher reports on its own time.
    await daemon.tasks.untilStatus(({ owner }) => owner?.capture?.revision === 6 && owner.capture.headRevision === 6);
    const { services, clusters } = await status();
    const told = clusters[0]!;
    expect(services).toEqual(Object.fromEntries(SERVICES.map((name) => [name, true])));
    expect(told).toMatchObject({
      cluster: 'prod',
      owner: { capture: { watching: true, revision: 6 } },
      lag: { revisions: 0, seconds: 0 },
      backlog: { messages: 0 },
      failures: [],
      repository: {
        newestFull: { bytes: expect.any(Number) as number },
        newestDelta: { revision: 6 },
        restorable: { to: 6 },
      },
    });
    expect(Object.keys(told.next ?? {})).toEqual(['full', 'delta', 'gc', 'defrag']);
    // Midnight in Shanghai.
    expect(told.next?.['defrag']).toMatch(/T16:00:00\.000Z$/);
    const { stdout, exitCode } = await ask('--verbose');
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^prod: all is well\n/);
    expect(stdout).toMatch(/captured +revision 6 of timeline 1; up to date with etcd/);
    expect(stdout).toMatch(/last delta +to revision 6, /);
    expect(stdout).not.toContain('ERROR');
    const byStateDir = await runCli(['status', '--state-dir', repository.stateDir]);
    expect(byStateDir.stdout).toMatch(/restorable +until .*, revision 6$/m);
  });

  test('an etcd that is down: the error is shown with its time and remedy', async () => {
    const { etcd, daemon } = backedUp;
    await etcd.kill();
    await daemon.tasks.untilStatus(({ failures = [] }) => failures.some(({ of }) => of === 'capture'));
    const [failure] = (await cluster()).failures;
    expect(failure).toMatchObject({ of: 'capture', code: 'ETCD_UNREACHABLE', remedy: expect.stringContaining('etcd') });
    const { stdout, exitCode } = await ask();
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(
      /^prod: 1 problem\n\nCRITICAL \(since .* ago\): (No member of etcd answers|etcd has no quorum)/,
    );
    expect(stdout).toMatch(/^ +etcd-ops recover quorum --cluster-name prod --bucket /m);
    await etcd.restart();
    await daemon.tasks.untilStatus(({ failures = [] }) => failures.length === 0);
    expect((await cluster()).failures).toEqual([]);
  });

  test('without a daemon: only the facts of the repository, and exit code 10', async () => {
    expect((await backedUp.daemon.stop()).exitCode).toBe(0);
    const { stdout, stderr, exitCode } = await ask();
    expect(exitCode).toBe(10);
    expect(stderr).toContain('No daemon runs');
    expect(stdout).toContain('No daemon answers here');
    expect(stdout).toMatch(/restorable +until .*, revision 6$/m);
    expect((await cluster()).repository?.restorable?.to).toBe(6);
  });
});
