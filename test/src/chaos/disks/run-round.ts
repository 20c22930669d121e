import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '@etcd-ops/core';
import { initialClusterOf, planMembers, startEtcd, tempDir, type EtcdMemberPlan } from '@etcd-ops/test-kit';
import { runCli, type CliResult } from '../../fixture/index.ts';
import { database, DATABASE_DAMAGE, LOG_DAMAGE, SNAPSHOT_DAMAGE, type Flush } from './damage.ts';
import type { Round } from './draw-round.ts';
import { compareFrames, readFrames } from './log-frames.ts';
import { ask, readContent, Workload } from './workload.ts';

export interface Outcome {
  /**
   * What was recovered. `all`: every acknowledged write. `some`: an earlier state. `nothing`: the command refused, and no data was
   * verifiable.
   */
  end: 'all' | 'some' | 'nothing' | 'failed';
  findings: string[];
  transcript: string[];
}

const TOKEN = 'disks';
const MEGABYTE = 1_000_000;

/** Runs a cluster under writes, cuts its power, damages its files, follows the advice of etcd-ops, and checks the resulting cluster. */
export async function runRound(round: Round): Promise<Outcome> {
  await using scratch = tempDir();
  const site = new Site(round, await planMembers(round.members.length, scratch.path), scratch.path);
  try {
    await site.live();
    const { allowedIndex, isLossHidden } = site.damage();
    const { states, unacknowledged, last } = site.workload;
    const allowed = states.findLastIndex(({ index }) => index <= allowedIndex);
    const { dataDir, said } = await site.repair();
    if (dataDir === undefined) {
      // Restoring nothing is acceptable if only the empty initial state could be recovered.
      if (allowed > 0) site.findings.push(`nothing was restored, although state ${allowed} can be proved`);
      return site.outcome('nothing');
    }
    await using etcd = await site.start([{ ...site.plans[0]!, dataDir }]);
    const content = await readContent(etcd.endpoint);
    await ask(etcd.endpoint, 'kv/put', { key: btoa('after') });
    if (content === last.content || content === unacknowledged) return site.outcome('all');
    const found = states.findLastIndex((state) => state.content === content);
    if (found === -1) {
      site.findings.push(`the cluster never had this state:\n${content}\nits last one:\n${last.content}`);
    } else if (found < allowed) site.findings.push(`it has state ${found}, although state ${allowed} can be proved`);
    if (!isLossHidden && !/missing|partly written|is not used/.test(said)) {
      site.findings.push('acknowledged writes were lost without a word');
    }
    return site.outcome('some');
  } catch (error) {
    site.findings.push(error instanceof Error ? error.message : String(error));
    return site.outcome('failed');
  }
}

/** The hosts and the store of one round. */
class Site {
  readonly findings: string[] = [];
  readonly plans: readonly EtcdMemberPlan[];
  readonly workload: Workload;
  readonly #transcript: string[] = [];
  readonly #round: Round;
  readonly #root: string;
  readonly #random: Random;
  readonly #flushes: Flush[][];
  #backupIndex: number | undefined;

  constructor(round: Round, plans: readonly EtcdMemberPlan[], root: string) {
    this.#round = round;
    this.plans = plans;
    this.#root = root;
    this.#random = new Random(round.seed + 1);
    this.#flushes = plans.map(() => []);
    this.workload = new Workload(this.#endpoint, this.#random);
  }

  outcome(end: Outcome['end']): Outcome {
    return { end: this.findings.length > 0 ? 'failed' : end, findings: this.findings, transcript: this.#transcript };
  }

  async start(members = this.plans) {
    // A single member cannot lose an election, so it can use short timeouts.
    const timing = members.length === 1 ? ['--heartbeat-interval=20', '--election-timeout=100'] : [];
    const extraFlags = [...timing, `--snapshot-count=${this.#round.seed % 3 === 0 ? 10_000 : 20}`];
    return await startEtcd({ version: this.#round.version, members, token: TOKEN, extraFlags });
  }

  /** Writes until the power fails. */
  async live(): Promise<void> {
    const { workload } = this;
    const { history, hasBackup } = this.#round;
    const some = async (): Promise<void> => await workload.write(this.#random.integer(5, 30));
    if (history === 'restored') await this.#beginFromRestore();
    await using etcd = await this.start();
    await workload.beginLog();
    await some();
    await this.#flush(etcd.endpoints);
    if (history === 'long') for (let count = 0; count < 66; count++) await workload.put(MEGABYTE);
    await some();
    if (hasBackup) {
      await workload.put();
      await this.#mustRun(['snapshot', '--once', '--endpoints', this.#endpoint, '--log-level', 'warn']);
      this.#backupIndex = workload.last.index;
    }
    await some();
    if (history === 'restarted') await etcd.restart();
    await some();
    await this.#flush(etcd.endpoints);
    await workload.write(this.#random.integer(0, 15));
    await workload.interrupt(() => etcd.kill());
  }

  /** Damages the files. Returns the index of the last entry that can be verified from the undamaged parts, or -1. */
  damage(): { allowedIndex: number; isLossHidden: boolean } {
    const { history, members } = this.#round;
    let allowedIndex = this.#backupIndex ?? -1;
    let isLossHidden = false;
    for (const [at, { dataDir }] of this.plans.entries()) {
      const disk = { dataDir, flushes: this.#flushes[at]!, frames: readFrames(join(dataDir, 'member', 'wal')) };
      const applied = DATABASE_DAMAGE[members[at]!.database](disk, this.#random);
      LOG_DAMAGE[members[at]!.log](disk, this.#random);
      SNAPSHOT_DAMAGE[members[at]!.snapshots](disk, this.#random);
      const { provable, looksComplete } = compareFrames(disk.frames);
      const backup = provable.has(this.#backupIndex!) ? this.#backupIndex : undefined;
      for (const base of [applied, backup, history === 'restored' ? undefined : 0]) {
        if (base === undefined) continue;
        let end = base;
        while (provable.has(end + 1)) end++;
        // If another term follows a gap, the entry before the gap counts only with its commit, which may be in the gap.
        const isCommitUnknown = history === 'restarted' && end > base && Math.max(...provable) > end;
        if (end > 0) allowedIndex = Math.max(allowedIndex, isCommitUnknown ? end - 1 : end);
      }
      isLossHidden ||= looksComplete && Math.max(...provable) < this.workload.last.index;
    }
    return { allowedIndex, isLossHidden };
  }

  /** Runs the command of the round, and then what its messages ask for. Returns the directory to start, unless the advice ends in a refusal. */
  async repair(): Promise<{ dataDir: string | undefined; said: string }> {
    const first = this.plans[0]!;
    const isEnsure = this.#round.command === 'ensure';
    const before = this.plans.map(({ dataDir }) => listFiles(dataDir));
    const made = isEnsure ? first.dataDir : join(this.#root, 'made', '{name}');
    const fromDirs = ['--from-data-dir', this.plans.map(({ dataDir }) => dataDir).join(',')];
    const cluster = ['--initial-cluster', initialClusterOf([first]), '--data-dir', made, '-o', 'json'];
    let command = isEnsure
      ? ['ensure', '--name', first.name, '--initial-cluster-token', TOKEN, ...cluster]
      : ['recover', 'quorum', '--endpoints', this.#endpoint, '--start-data-dir', join(this.#root, 'none'), ...cluster];
    let said = '';
    for (let calls = 1; calls <= 4; calls++) {
      const { exitCode, stdout, stderr } = await this.#run(command);
      said += stdout + stderr;
      if (exitCode === 0) {
        const [movedTo] = isEnsure ? (JSON.parse(stdout) as { movedTo: string[] }).movedTo : [];
        const after = this.plans.map(({ dataDir }) => listFiles(movedTo ?? dataDir));
        if (after.join() !== before.join()) this.findings.push('a damaged directory was changed');
        return { dataDir: made.replace('{name}', first.name), said };
      }
      if (stderr.includes('omit --from-data-dir')) {
        command = [...command.filter((word) => !fromDirs.includes(word)), '--yes'];
      } else if (stderr.includes('--from-data-dir <') && !command.includes(fromDirs[0]!)) {
        command = [...command, ...fromDirs];
      } else if (stderr.includes('--yes')) command = [...command, '--yes'];
      else return { dataDir: undefined, said };
    }
    throw new Error('the advice does not end');
  }

  get #endpoint(): string {
    return `http://127.0.0.1:${this.plans[0]!.clientPort}`;
  }

  async #beginFromRestore(): Promise<void> {
    const [{ name, dataDir }] = this.plans as [EtcdMemberPlan];
    const file = join(this.#root, 'first.db');
    {
      await using etcd = await this.start();
      await this.workload.beginLog();
      await this.workload.write(20);
      await etcd.etcdctl('snapshot', 'save', file);
    }
    rmSync(dataDir, { recursive: true });
    const member = [
      '--name',
      name,
      '--initial-cluster',
      initialClusterOf(this.plans),
      '--initial-cluster-token',
      TOKEN,
    ];
    await this.#mustRun(['restore', '--no-bump', '--from-file', file, '--data-dir', dataDir, ...member], {});
  }

  /** Makes etcd write its database to disk. A put makes etcd 3.4 store its index, and a hash request makes every version commit. */
  async #flush(endpoints: readonly string[]): Promise<void> {
    await this.workload.put();
    for (const [at, endpoint] of endpoints.entries()) {
      await ask(endpoint, 'kv/range', { key: btoa('any') });
      await ask(endpoint, 'maintenance/hash');
      this.#flushes[at]!.push({ index: this.workload.last.index, bytes: readFileSync(database(this.plans[at]!)) });
    }
  }

  async #mustRun(args: readonly string[], env?: Record<string, string>): Promise<void> {
    if ((await this.#run(args, env)).exitCode !== 0) throw new Error(`etcd-ops ${args[0]} failed`);
  }

  async #run(
    args: readonly string[],
    env: Record<string, string> = { ETCD_OPS_BUCKET: join(this.#root, 'backups'), ETCD_OPS_CLUSTER_NAME: 'prod' },
  ): Promise<CliResult> {
    const result = await runCli(args, { env, cwd: this.#root, timeoutMs: 300_000 });
    this.#transcript.push(
      `$ etcd-ops ${args.join(' ')}`,
      `${result.stdout}${result.stderr}exit code ${result.exitCode}`,
    );
    if (/\n\s+at .*:\d+:\d+/.test(result.stderr) || result.exitCode === 1) {
      throw new Error(`etcd-ops ${args[0]} crashed`);
    }
    return result;
  }
}

function listFiles(dataDir: string): string {
  const names = readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).toSorted();
  return names.map((name) => [name, statSync(join(dataDir, name)).size, statSync(join(dataDir, name)).mtimeMs]).join();
}
