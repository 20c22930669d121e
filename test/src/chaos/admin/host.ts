import { execFile } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findNatsServer } from '@etcd-ops/bus';
import { startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { Keys, UserShell, type CliResult, type RunningCli } from '../../fixture/index.ts';
import { PATIENT_COMMAND } from '../oracle/new-machine.ts';
import { NO_FAULTS } from '../world/process-faults.ts';

export const DELTA_PERIOD_MS = 3_000;
const WRITE_PERIOD_MS = 2_000;
/** The pause after which systemd would start a daemon that has exited. */
const RESTART_MS = 15_000;
/** The oracle reads the last writes within this time. */
const SETTLE_MS = 2_000;
export const UNDER_NAME = ['unshare', '--map-root-user', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"'];
const FAULT_HOOK = new URL('../world/fault-hook.ts', import.meta.url).href;
const NATS_SERVER = await findNatsServer();

interface HostOptions {
  name: string;
  /** The host's disk, which contains the folders `etcd` and `home`. */
  disk: string;
  variables: Record<string, string>;
  /** A program that runs the daemon. */
  through?: readonly string[];
}

/** A machine with a lone etcd, an application that writes to it, and the daemon as `init` sets it up. */
export class Host implements AsyncDisposable {
  readonly etcd: TestEtcd;
  readonly keys: Keys;
  readonly disk: string;
  readonly home: string;
  readonly configFile: string;
  /** The host name of the container in which the next daemon starts. */
  container: string | undefined;
  /** The executable of an earlier release, which the next daemon runs. */
  executable: string | undefined;
  readonly #options: HostOptions;
  readonly #runs: RunningCli[] = [];
  readonly #timers: NodeJS.Timeout[];
  #isEnabled = false;
  #isWriting = true;
  #writes = 0;

  private constructor(options: HostOptions, etcd: TestEtcd) {
    this.#options = options;
    this.etcd = etcd;
    this.keys = new Keys(etcd);
    this.disk = options.disk;
    this.home = join(options.disk, 'home');
    this.configFile = join(this.home, 'config.yaml');
    this.#timers = [
      setInterval(() => this.#write(), WRITE_PERIOD_MS),
      setInterval(() => this.#supervise(), RESTART_MS),
    ];
  }

  static async boot(options: HostOptions): Promise<Host> {
    return new Host(options, await startEtcd({ dataDir: join(options.disk, 'etcd') }));
  }

  /** Returns a second machine with these settings, whose daemon backs up the same etcd. */
  async addPeer(name: string, disk: string): Promise<Host> {
    const peer = new Host({ ...this.#options, name, disk }, this.etcd);
    peer.#isWriting = false;
    peer.container = name;
    await mkdir(peer.home, { recursive: true });
    const settings = await readFile(this.configFile, 'utf8');
    await writeFile(peer.configFile, settings.replace(join(this.home, '.local'), join(peer.home, '.local')));
    return peer;
  }

  /** Shifts the wall clock that etcd-ops sees on this host, including in the running daemon. */
  async setClock(clockOffsetMs: number): Promise<void> {
    await writeFile(join(this.disk, 'faults.json'), JSON.stringify({ ...NO_FAULTS, clockOffsetMs }));
  }

  async run(words: readonly string[]): Promise<CliResult> {
    return await this.#shell().run([...words, '--config', this.configFile], PATIENT_COMMAND);
  }

  startDaemon(): void {
    const flags = ['--http', '127.0.0.1:0', '--delta-snapshot-period', `${DELTA_PERIOD_MS}ms`];
    const { container, executable } = this;
    const { through = container === undefined ? [] : [...UNDER_NAME, container] } = this.#options;
    // Another release uses its own tools, but the current nats-server. An older nats-server must not open the files of a newer one.
    const env = executable === undefined ? {} : { ETCD_OPS_TOOLS_DIR: '', ETCD_OPS_NATS_SERVER: NATS_SERVER };
    const words = ['snapshot', '--config', this.configFile, ...flags];
    this.#runs.push(this.#shell().start(words, { through, executable, env }));
    this.#isEnabled = true;
  }

  async stopDaemon(signal?: NodeJS.Signals): Promise<void> {
    this.#isEnabled = false;
    await this.#runs.at(-1)?.stop(signal);
  }

  async pauseDaemon(ms: number): Promise<void> {
    const { child } = this.#runs.at(-1)!;
    child.kill('SIGSTOP');
    await delay(ms);
    child.kill('SIGCONT');
  }

  /** Shuts the machine down, does something, and boots it again. */
  async whileDown(work: () => Promise<unknown>): Promise<void> {
    const wasEnabled = this.#isEnabled;
    this.#isWriting = false;
    await Promise.all([this.stopDaemon(), delay(SETTLE_MS)]);
    await this.etcd.stop();
    await work();
    await this.etcd.restart();
    await delay(SETTLE_MS);
    this.#isWriting = true;
    if (wasEnabled) this.startDaemon();
  }

  async editConfig(edit: (text: string) => string): Promise<void> {
    await writeFile(this.configFile, edit(await readFile(this.configFile, 'utf8')));
  }

  /** Returns the log of the daemon that was started last. */
  errors(): string {
    return this.#runs.at(-1)?.errors() ?? '';
  }

  get isActive(): boolean {
    return (
      this.errors()
        .match(/Backing up|Standing by|stands by/g)
        ?.at(-1) === 'Backing up'
    );
  }

  log(): string {
    return this.#runs
      .map((run) => run.errors())
      .join('')
      .replaceAll(/^(?=.)/gm, `${this.#options.name}: `);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#timers.forEach(clearInterval);
    await this.stopDaemon('SIGKILL');
    await this.etcd[Symbol.asyncDispose]();
  }

  #shell(): UserShell {
    return new UserShell(this.home, {
      ...this.#options.variables,
      NODE_OPTIONS: `--import ${FAULT_HOOK}`,
      ETCD_OPS_TEST_FAULTS: join(this.disk, 'faults.json'),
    });
  }

  /** Writes a new key. No key is written twice, so even one row from a diverged history stays visible in every later state. */
  #write(): void {
    if (this.#isWriting) this.keys.put(`/${this.#options.name}/${++this.#writes}`, 'value').catch(() => undefined);
  }

  #supervise(): void {
    if (this.#isEnabled && this.#runs.at(-1)!.child.exitCode !== null) this.startDaemon();
  }
}

/** Replaces a folder with a copy of another, which keeps its modes and times. */
export async function copyFolder(from: string, to: string): Promise<void> {
  await rm(to, { recursive: true, force: true });
  await promisify(execFile)('cp', ['-a', from, to]);
}
