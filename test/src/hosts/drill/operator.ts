import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { readUntil, type Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { runCli, startCli, type CliResult, type RunningCli } from '../../fixture/index.ts';
import type { SshHost } from '../../real-node/ssh-host.ts';
import type { Site } from './site.ts';

const NOTHING_TO_DO = 3;
const COMMAND_MS_MAX = 1_200_000;
/** A host without power closes no connection, so its locks on the others stay for as long as the refusal says. */
const LOCK_MS_MAX = 120_000;
const LOCK_PAUSE_MS = 20_000;
/** A command on a host writes its process id to this file, because killing ssh does not kill the remote command. */
const PID_FILE = '/run/command.pid';

/** Types the commands of one round, and keeps what they print. */
export class Operator {
  readonly #site: Site;
  readonly #random: Random;
  readonly #commands: { line: string; command: Pick<RunningCli, 'output' | 'errors'> }[] = [];

  constructor(site: Site, random: Random) {
    this.#site = site;
    this.#random = random;
  }

  get transcript(): string {
    return this.#commands.map(({ line, command }) => `$ ${line}\n${command.output()}${command.errors()}`).join('');
  }

  /** Runs a command that reads etcd and the backups. */
  async ask(words: readonly string[]): Promise<CliResult> {
    const { repository, etcdFlags } = this.#site.cluster;
    return await runCli([...words, ...repository.flags, ...etcdFlags], {
      onStarted: (command) => this.#commands.push({ line: words.join(' '), command }),
    });
  }

  /** Starts `recover` on the workstation, or on the host `runner`. */
  start(words: readonly string[], entry: SshHost, runner?: SshHost): RunningCli {
    const all = ['recover', ...words, '--ssh', entry.destination];
    const through = runner && ['ssh', runner.destination, `sudo sh -c 'echo $$ >${PID_FILE}; exec "$@"' sh`];
    const command = startCli([...all, ...this.#site.cluster.repository.flags, '--yes'], {
      timeoutMs: COMMAND_MS_MAX,
      ...(through && { through }),
    });
    const line = `${all.join(' ')}${runner ? `, on ${runner.name}` : ''}`;
    console.log(`  ${line}`);
    this.#commands.push({ line, command });
    return command;
  }

  /**
   * Runs `recover`, kills it or cuts a host's power some time after one of its lines, and then runs it once more.
   * @param hosts Those that are up.
   */
  async recover(words: readonly string[], hosts = this.#site.cluster.hosts): Promise<void> {
    const random = this.#random;
    const [entry, runner] = [random.pick(hosts), random.pick([random.pick(hosts), undefined, undefined])];
    const victim = random.pick([...hosts, undefined, undefined]);
    const [count, delayMs] = [random.integer(2, words[0] === 'member' ? 6 : 11), random.integer(0, this.#site.stepMs)];
    const first = this.start(words, entry, runner);
    const lines = (): string[] => first.errors().match(/^etcd-ops: .*/gm) ?? [];
    await eventually(() => lines().length >= count || first.child.exitCode !== null, { timeoutMs: COMMAND_MS_MAX });
    await Promise.race([sleep(delayMs), first.result]);
    if (first.child.exitCode !== null) return assertSuccess(await first.result);

    console.log(`  ${victim === undefined ? 'killed' : `${victim.name} lost its power`} after "${lines().at(-1)}"`);
    if (victim === undefined) await runner?.run(`kill -KILL $(cat ${PID_FILE}) || :`);
    await victim?.cutPower();
    if (victim === undefined || victim === runner) await first.stop('SIGKILL');
    await victim?.boot();
    if ((await first.result).exitCode === 0) return;
    const second = await readUntil(
      () => this.start(words, entry, runner).result,
      ({ stderr }) => !stderr.includes('RECOVERY_RUNNING'),
      { everyMs: LOCK_PAUSE_MS, timeoutMs: victim !== undefined && victim === runner ? LOCK_MS_MAX : 0 },
    );
    const isChoice = second.stderr.includes('may have changed since');
    assertSuccess(isChoice ? await this.start([...words, '--resume'], entry, runner).result : second);
  }
}

/** Even a first call may find nothing to do: a leader that restarts on an empty disk can get the whole log from its successor. */
function assertSuccess({ exitCode }: CliResult): void {
  assert.ok(exitCode === 0 || exitCode === NOTHING_TO_DO, `The command has ended with ${exitCode}`);
}
