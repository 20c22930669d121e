import { tempDir } from '@etcd-ops/test-kit';
import { enterUi } from '../console/start-ui.ts';
import { startCli } from '../fixture/run-cli.ts';
import type { LinkSettings, SeenRequest } from './counting-link.ts';
import { oldestTimeMs, type DistantJob } from './distant-jobs.ts';
import type { DistantSite } from './distant-site.ts';
import { POSITION } from './surviving-backups.ts';

const TIMEOUT_MS = 30 * 60_000;

/**
 * Runs a job in a new process with an empty cache, and throws unless its output is right. A page includes the start of the console.
 * @param wrapper A `bin/etcd-ops` that is run instead of this checkout's program.
 */
export async function runDistantJob(
  job: DistantJob,
  site: DistantSite,
  { wrapper, ...settings }: LinkSettings & { wrapper?: string },
): Promise<{ seen: SeenRequest[]; wallMs: number; stderr: string }> {
  const { command = 'ui', requests, shows, reads } = job;
  const { cluster, link, flags, keyFlags } = site;
  await using dir = tempDir();
  await using etcd = command.includes('{etcd}') ? await site.startEtcd() : undefined;
  const values: Record<string, string | undefined> = {
    dir: dir.file('data'),
    etcd: etcd?.endpoint,
    newest: String(cluster.revisionAt(cluster.endMs)),
    oldest: new Date(oldestTimeMs(site)).toISOString(),
  };
  const hoursAgo = (name: string): string => new Date(cluster.endMs - parseInt(name) * 3_600_000).toISOString();
  const fill = (text: string): string =>
    text.replaceAll(/\{(\w+)\}/g, (_, name: string) => values[name] ?? hoursAgo(name));
  const [name, ...words] = command.split(' ').map(fill);
  // The shell drops Node and this checkout's program from the command line.
  const through = wrapper === undefined ? [] : ['sh', '-c', 'shift 2 && exec "$0" "$@"', wrapper];
  const options = { through, timeoutMs: TIMEOUT_MS, env: { XDG_CACHE_HOME: dir.file('cache') } };
  let [stdout, stderr] = ['', ''];
  await using opened = new AsyncDisposableStack();
  const beganMs = performance.now();
  const seen = await link.record(settings, async () => {
    const started = startCli([name!, ...flags, ...(reads === 'nothing' ? [] : keyFlags), ...words], options);
    if (requests === undefined) {
      const { exitCode } = ({ stdout, stderr } = await started.result);
      // `status` is expected to report a problem, because the backups ended yesterday.
      if (exitCode !== 0 && name !== 'status') throw new Error(`${job.name} has failed:\n${stdout}${stderr}`);
      return;
    }
    const ui = opened.use(await enterUi(started));
    for (const path of requests) {
      const response = await ui.send(`clusters/${POSITION.cluster}/${fill(path)}`);
      stdout += await response.text();
      if (!response.ok) throw new Error(`${path} has failed: ${stdout.slice(-500)}`);
    }
  });
  if (!shows.test(stdout)) throw new Error(`${job.name} does not show ${shows}:\n${stdout}${stderr}`);
  return { seen, wallMs: performance.now() - beganMs, stderr };
}
