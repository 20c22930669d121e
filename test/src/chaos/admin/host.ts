import { execFile } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findNatsServer } from '@etcd-ops/bus';
import { COMMAND_VARIABLES, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { Keys, UserShell, type CliOptions, type CliResult, type RunningCli } from '../../fixture/index.ts';
import { PATIENT_COMMAND } from '../oracle/new-machine.ts';
import { NO_FAULTS } from '../world/process-faults.ts';
import type { Machine } from './harmless/machines.ts';
import { DELTA_PERIOD_MS, WRITE_PERIOD_MS } from './periods.ts';

/** The pause after which systemd would start a daemon that has exited. */
const RESTART_MS = 15_000;
/** The oracle reads the last writes within this time. */
const SETTLE_MS = 2_000;
const FAULT_HOOK = new URL('../world/fault-hook.ts', import.meta.url).href;
const NATS_SERVER = await findNatsServer();

export interface HostOptions {
  name: string;
  /** The host's disk, which contains the folders `etcd` and `home`. */
  disk: string;
  variables: Record<string, string>;
  /** A program that runs the daemon. */
  through?: readonly string[];
  /** The namespaces in which the daemon and all commands run. */
  machine?: Machine;
  /** The host's member, and a client of it. The default is a lone etcd on the host's disk. */
  etcd?: TestEtcd;
  keys?: Keys;
  httpPort?: number;
  /** No application writes to etcd on this host. */
  isQuiet?: boolean;
}

/** A machine with a member of etcd, an application that writes to it, and the daemon as `init` sets it up. */
export class Host implements AsyncDisposable {
  readonly name: string;
  readonly etcd: TestEtcd;
  readonly keys: Keys;
  readonly disk: string;
  readonly home: string;
  readonly configFile: string;
  /** The host name of the container in which the next daemon starts. */
  container: string | undefined;
  /** The executable of an earlier release, which the next daemon runs. */
  executable: string | undefined;
  clockOffsetMs = 0;
  isDown = false;
  isMemberDown = false;
  readonly #options: HostOptions;
  readonly #runs: RunningCli[] = [];
  readonly #timers: NodeJS.Timeout[];
  #isEnabled = false;
  #isPaused = false;
  #writes = 0;

  private constructor(options: HostOptions, etcd: TestEtcd) {
    this.#options = options;
    this.name = options.name;
    this.etcd = etcd;
    this.keys = options.keys ?? new Keys(etcd);
    this.disk = options.disk;
    this.home = join(options.disk, 'home');
    this.configFile = join(this.home, 'config.yaml');
    this.#timers = [
      setInterval(() => this.#write(), WRITE_PERIOD_MS),
      setInterval(() => this.#supervise(), RESTART_MS),
    ];
  }

  static async boot(options: HostOptions): Promise<Host> {
    return new Host(options, options.etcd ?? (await startEtcd({ dataDir: join(options.disk, 'etcd') })));
  }

  /** Returns another machine with these settings, whose daemon backs up the same cluster. By default, it uses this host's member. */
  async addPeer(
    own: Pick<HostOptions, 'name' | 'disk' | 'machine' | 'etcd' | 'keys' | 'httpPort'>,
    endpoint = (own.etcd ?? this.etcd).endpoint,
  ): Promise<Host> {
    const peer = new Host({ ...this.#options, httpPort: 0, isQuiet: true, ...own }, own.etcd ?? this.etcd);
    await mkdir(peer.home, { recursive: true });
    const settings = await readFile(this.configFile, 'utf8');
    await writeFile(
      peer.configFile,
      settings.replace(join(this.home, '.local'), join(peer.home, '.local')).replace(this.etcd.endpoint, endpoint),
    );
    return peer;
  }

  /** Shifts the wall clock that etcd-ops sees on this host, including in the running daemon. */
  async setClock(clockOffsetMs: number): Promise<void> {
    this.clockOffsetMs = clockOffsetMs;
    await writeFile(join(this.disk, 'faults.json'), JSON.stringify({ ...NO_FAULTS, clockOffsetMs }));
  }

  async run(words: readonly string[]): Promise<CliResult> {
    return await this.start(words, PATIENT_COMMAND).result;
  }

  start(words: readonly string[], options: CliOptions = {}): RunningCli {
    const through = this.#options.machine?.(this.container) ?? [];
    return this.#shell().start([...words, '--config', this.configFile], { through, ...options });
  }

  startDaemon(): void {
    const { through, httpPort = 0 } = this.#options;
    const flags = ['--http', `127.0.0.1:${httpPort}`, '--delta-snapshot-period', `${DELTA_PERIOD_MS}ms`];
    const { executable } = this;
    // Another release uses its own tools, but the current nats-server. An older nats-server must not open the files of a newer one.
    const env = executable === undefined ? {} : { ETCD_OPS_TOOLS_DIR: '', ETCD_OPS_NATS_SERVER: NATS_SERVER };
    this.#runs.push(this.start(['snapshot', ...flags], { ...(through && { through }), executable, env }));
    this.#isEnabled = true;
  }

  async stopDaemon(signal?: NodeJS.Signals): Promise<void> {
    this.#isEnabled = false;
    await this.#runs.at(-1)?.stop(signal);
  }

  freezeDaemon(): void {
    this.#isPaused = true;
    this.#runs.at(-1)!.child.kill('SIGSTOP');
  }

  async pauseDaemon(ms: number): Promise<void> {
    this.freezeDaemon();
    await delay(ms);
    this.#runs.at(-1)!.child.kill('SIGCONT');
    this.#isPaused = false;
  }

  async stopMember(how: 'stop' | 'kill' = 'stop'): Promise<void> {
    this.isMemberDown = true;
    await this.etcd[how]();
  }

  async startMember(): Promise<void> {
    await this.etcd.restart();
    this.isMemberDown = false;
  }

  /** Stops the member, does something, and starts the member again. */
  async whileMemberDown(work: () => Promise<unknown>, how?: 'kill'): Promise<void> {
    await this.stopMember(how);
    await work();
    await this.startMember();
  }

  /** Shuts the machine down, does something, and boots it again. */
  async whileDown(work: () => Promise<unknown>): Promise<void> {
    const wasEnabled = this.#isEnabled;
    this.isDown = true;
    await Promise.all([this.stopDaemon(), delay(SETTLE_MS)]);
    await this.whileMemberDown(work);
    await delay(SETTLE_MS);
    this.isDown = false;
    if (wasEnabled) this.startDaemon();
  }

  /** Kills the daemon and the member, does something, and boots the machine again. */
  async whilePowerIsCut(work: () => Promise<unknown>): Promise<void> {
    this.isDown = true;
    await Promise.all([this.stopDaemon('SIGKILL'), this.whileMemberDown(work, 'kill')]);
    this.isDown = false;
    this.startDaemon();
  }

  async editConfig(edit: (text: string) => string): Promise<void> {
    await writeFile(this.configFile, edit(await readFile(this.configFile, 'utf8')));
  }

  /** Returns the log of the daemon that was started last. */
  errors(): string {
    return this.#runs.at(-1)?.errors() ?? '';
  }

  /** What the daemon does now, according to its process and its log. */
  get role(): 'active' | 'standby' | 'starting' | 'paused' | 'stopped' {
    if (!this.#isEnabled || this.#runs.at(-1)!.child.exitCode !== null) return 'stopped';
    if (this.#isPaused) return 'paused';
    const last = this.errors()
      .match(/Backing up|Standing by|stands by/g)
      ?.at(-1);
    if (last === undefined) return 'starting';
    return last === 'Backing up' ? 'active' : 'standby';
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
      NODE_OPTIONS: `${COMMAND_VARIABLES.NODE_OPTIONS} --import ${FAULT_HOOK}`,
      ETCD_OPS_TEST_FAULTS: join(this.disk, 'faults.json'),
    });
  }

  /** Writes a new key. No key is written twice, so even one row from a diverged history stays visible in every later state. */
  #write(): void {
    if (this.isDown || this.#options.isQuiet === true) return;
    this.keys.put(`/${this.#options.name}/${++this.#writes}`, 'value').catch(() => undefined);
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
