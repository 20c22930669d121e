import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { runCliOk, UserShell, type CliResult, type RunningCli } from '../../fixture/index.ts';
import { PATIENT_COMMAND } from '../oracle/new-machine.ts';

/** These are `TimeoutStopSec`, `RestartSec` and the exit codes after which the unit stays down. */
const UNIT = { stopMs: 60_000, restartMs: 5_000, finalExits: [0, 2, 69] };
const NAMESPACES = ['--uts', '--pid', '--fork', '--kill-child', '--mount-proc'];

export async function system(program: string, ...words: string[]): Promise<string> {
  return (await promisify(execFile)(program, words)).stdout;
}

/** A simulated host with its own name and processes. It runs the daemon as the systemd unit would. */
export class Host {
  readonly name: string;
  readonly disk: string;
  readonly stateDir: string;
  readonly #shell: UserShell;
  readonly #runs: RunningCli[] = [];
  #firstProcess: { parent: ChildProcess; pid: number } | undefined;
  #daemon: RunningCli | undefined;

  constructor(name: string, disk: string, variables: Record<string, string>) {
    this.name = name;
    this.disk = disk;
    this.#shell = new UserShell(join(disk, 'home'), {
      ...variables,
      ETCD_OPS_DISK_RESERVE_BYTES: '',
      TMPDIR: join(disk, 'tmp'),
    });
    this.stateDir = join(this.#shell.env['XDG_STATE_HOME']!, 'etcd-ops');
  }

  /** Unlike the daemon, `init` sees the process of etcd. */
  async init(flags: readonly string[]): Promise<void> {
    await mkdir(join(this.disk, 'tmp'));
    const through = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', this.name];
    await runCliOk(this.#configured(['init', '--yes', ...flags]), this.#shell.options({ ...PATIENT_COMMAND, through }));
  }

  async run(words: readonly string[]): Promise<CliResult> {
    return await this.#shell.run(this.#configured(words), { ...PATIENT_COMMAND, through: await this.#enter() });
  }

  async startDaemon(): Promise<void> {
    const daemon = this.#shell.start(this.#configured(['snapshot', '--http', '127.0.0.1:0']), {
      through: await this.#enter(),
    });
    this.#runs.push((this.#daemon = daemon));
    void daemon.result.then(async ({ exitCode }) => {
      await delay(UNIT.restartMs);
      if (this.#daemon === daemon && !UNIT.finalExits.includes(exitCode ?? 1)) await this.startDaemon();
    });
  }

  /** Stops the daemon. Returns whether it exited before systemd would have killed it. */
  async stopDaemon(): Promise<boolean> {
    const { child, result } = this.#daemon!;
    this.#daemon = undefined;
    if (child.exitCode !== null || child.signalCode !== null) return true;
    // nsenter passes no signal on.
    process.kill(await childOf(child), 'SIGTERM');
    const isInTime = await Promise.race([result.then(() => true), delay(UNIT.stopMs, false)]);
    if (!isInTime) await this.kill();
    return isInTime;
  }

  /** Kills the daemon and its NATS at once. */
  async kill(): Promise<void> {
    const first = this.#firstProcess;
    [this.#daemon, this.#firstProcess] = [undefined, undefined];
    if (first === undefined) return;
    process.kill(first.pid, 'SIGKILL');
    await once(first.parent, 'exit');
  }

  async stateFiles(): Promise<string[]> {
    const entries = await readdir(this.stateDir, { recursive: true, withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  }

  /** Returns whether a value lies in a message block of the private NATS. Files come and go while it looks. */
  async contains(value: string): Promise<boolean> {
    for (const path of await this.stateFiles().catch(() => [])) {
      if (path.endsWith('.blk') && (await readFile(path).catch(() => '')).includes(value)) return true;
    }
    return false;
  }

  log(): string {
    return this.#runs.map((run) => `${run.errors()}(exit code ${run.child.exitCode})\n`).join('');
  }

  #configured(words: readonly string[]): string[] {
    return [...words, '--config', join(this.#shell.home, 'config.yaml')];
  }

  /** Boots the host if it is off, and returns the command prefix that runs a program on it. */
  async #enter(): Promise<string[]> {
    if (this.#firstProcess === undefined) {
      const parent = spawn('unshare', [
        ...NAMESPACES,
        'sh',
        '-c',
        'hostname "$0"; echo; sleep infinity & wait',
        this.name,
      ]);
      await once(parent.stdout, 'data');
      this.#firstProcess = { parent, pid: await childOf(parent) };
    }
    return ['nsenter', `--target=${this.#firstProcess.pid}`, '--uts', '--pid', '--mount', `--wdns=${this.#shell.home}`];
  }
}

async function childOf({ pid }: ChildProcess): Promise<number> {
  return Number.parseInt(await system('pgrep', '--parent', String(pid)));
}
