import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parse } from 'yaml';
import { runCli, type CliOptions, type CliResult, type RunningCli } from '../../fixture/index.ts';
import type { Host } from './host.ts';
import type { Site } from './site.ts';
import { settledTruth } from './truth.ts';
import type { Advice, Verdict } from './verdict.ts';

const COMMAND_MS_MAX = 300_000;
/** The maximum number of commands in a row, when each failed command suggests the next one. */
const CHAIN_MAX = 4;
const WAIT_MS = 3_000;

/** The result of `members`: a verdict, or a failure if no endpoint responds. */
export type Report = { verdict: Verdict } | { failure: string };

/** Simulates an operator who knows nothing about the faults, and only follows the commands and instructions that etcd-ops prints. */
export class Operator {
  /** Commands, their output, and the work on the hosts. */
  readonly transcript: string[] = [];
  /** A short form of the transcript. */
  readonly steps: string[] = [];
  /** Repairs that failed. */
  failures = 0;
  readonly #site: Site;
  #calls = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  /** Returns whether a backup was stored. */
  async backUp(): Promise<boolean> {
    return (await this.run(['snapshot', '--once', '--log-level', 'warn'])).exitCode === 0;
  }

  async inspect({ tries = 3, flags = [] }: { tries?: number; flags?: string[] } = {}): Promise<Report> {
    const { stdout, stderr } = await this.run(['members', '-o', 'json', ...flags], { isQuiet: true });
    const [verdict] = stdout === '' ? [] : ((JSON.parse(stdout) as { clusters?: Verdict[] }).clusters ?? []);
    if (verdict === undefined) {
      const told = await this.run(['members', ...flags]);
      // On a busy machine, the first call can have run out of time.
      return told.stdout === '' || tries === 1
        ? { failure: told.stderr }
        : await this.inspect({ tries: tries - 1, flags });
    }
    const facts = Object.entries(verdict.verdict).flatMap(([name, { value }]) => (value ? `${name} ${value}` : []));
    const states = verdict.members.map(({ name, state, sound }) => `${name} ${state}, sound ${sound.value}`);
    this.transcript.push(facts.join(', '), states.join('; '), JSON.stringify(verdict.advice), stderr);
    return { verdict };
  }

  /** Returns false when the advice names nothing that can be done. */
  async follow({ manual, members, command }: Advice): Promise<boolean> {
    const mayDoByHand = command === undefined || this.#site.round.repairsHosts;
    if (manual !== undefined && mayDoByHand && (await this.#doByHand(manual.id, members))) return true;
    if (manual?.text.includes('it is hung, so restart it') === true && mayDoByHand) {
      return await this.#doByHand('check-hosts', members);
    }
    if (command === undefined) return false;
    await this.#repair(command);
    return true;
  }

  /** Resolves a split brain: stops the other side, repairs the network, and lets the members of that side rejoin. */
  async keepSide({ stop, command }: NonNullable<Advice['choices']>[number]): Promise<void> {
    const site = this.#site;
    this.#note(`by hand: stop ${stop.join('+')}`);
    await Promise.all(stop.map((name) => site.host(name)!.kill()));
    for (const host of site.hosts) await site.reconnect(host);
    await settledTruth(site);
    await this.#repair(command);
  }

  /** Like `follow`, but for the error message of a failed command. */
  async followFailure(stderr: string): Promise<boolean> {
    if (/ETCD_TLS/.test(stderr)) return await this.#doByHand('fix-access', []);
    const command = commandIn(remedyIn(stderr));
    if ((command === undefined || this.#site.round.repairsHosts) && /ETCD_UNREACHABLE|ETCD_TIMEOUT/.test(stderr)) {
      if ((await this.#doByHand('check-hosts', [])) || (await this.#doByHand('start-members', []))) return true;
    }
    if (command !== undefined) await this.#repair(command);
    return command !== undefined;
  }

  /** Performs a manual step on the named hosts, or on all hosts if none is named. Returns whether anything changed. */
  async #doByHand(id: string, names: readonly string[]): Promise<boolean> {
    const site = this.#site;
    const hosts = site.hosts.filter(({ name }) => names.length === 0 || names.includes(name));
    let isDone = false;
    if (id === 'fix-access') isDone = site.renewCertificates();
    if (id === 'give-endpoints') [isDone, site.knowsMembers] = [!site.knowsMembers, true];
    if (id === 'wait') isDone = await delay(WAIT_MS, true);
    for (const host of hosts) {
      // The advice also offers to run where the members can be reached.
      if (id === 'give-endpoints' && host.clients !== 'pass') isDone = await host.setClients('pass').then(() => true);
      if (['check-hosts', 'fix-network', 'choose-data'].includes(id) && (await site.reconnect(host))) isDone = true;
      if (['check-hosts', 'start-members', 'choose-data'].includes(id) && !host.isRunning && host.hasData) {
        await host.start();
        isDone = true;
      }
    }
    if (isDone) this.#note(`by hand: ${id}`);
    return isDone;
  }

  /** Runs a command, and the one that its failure names. */
  async #repair(first: readonly string[]): Promise<void> {
    let command: readonly string[] | undefined = first;
    for (let count = 0; command !== undefined && count < CHAIN_MAX; count++) {
      const { exitCode, stderr } = await this.#runWithHosts(command);
      this.steps.push(`${command.slice(0, 2).join(' ')} (${exitCode})`);
      if (exitCode === 0) return;
      this.failures++;
      if (/ETCD_TLS/.test(stderr)) return void (await this.#doByHand('fix-access', []));
      const remedy = remedyIn(stderr);
      if (/check its hosts/.test(remedy) && (await this.#lookAtHosts())) return;
      if (/stop etcd|stop all members/i.test(remedy)) {
        this.#note('by hand: stop etcd on every host');
        await Promise.all(this.#site.hosts.map((host) => host.kill()));
      }
      const flags = this.#flagsAskedFor(remedy).filter(([flag]) => !command!.includes(flag));
      const named = commandIn(remedy);
      command = named ?? (flags.length === 0 ? undefined : [...command, ...flags.flat()]);
      if (command?.[0] === 'members' && (command[1] ?? '-').startsWith('-')) return;
    }
  }

  /** The advice also says to try the members' own endpoints: after a long outage, a gRPC proxy waits up to two minutes to reconnect. */
  async #lookAtHosts(): Promise<boolean> {
    const isMended = await this.#doByHand('check-hosts', []);
    return (this.#site.knowsOnlyFront && (await this.#doByHand('give-endpoints', []))) || isMended;
  }

  /** The flags that a remedy asks to repeat the command with. The operator knows the peer URLs of the hosts. */
  #flagsAskedFor(remedy: string): [flag: string, value: string][] {
    const stopped = /--stopped ([^\s`]*[^\s.`])/.exec(remedy)?.[1];
    const flags: [string, string][] = stopped === undefined ? [] : [['--stopped', stopped]];
    if (remedy.includes('--initial-cluster')) flags.push(['--initial-cluster', this.#site.initialCluster]);
    return flags;
  }

  /** Adds what only the operator knows about the hosts, and starts each member for which the command writes start files. */
  async #runWithHosts(command: readonly string[]): Promise<CliResult> {
    const { hosts, scratch } = this.#site;
    const [name, action] = command;
    if (name !== 'recover' && name !== 'members') return await this.run(command);
    const isForHosts = name === 'recover' && action !== 'space';
    const named = hosts.filter((host) => command.includes(host.name));
    const clientUrls = (named.length === 0 ? hosts : named).map((host) => `${host.name}=${host.clientUrl}`);
    const known = [
      ['--yes'],
      ['--timeout', '120s'],
      ...(isForHosts
        ? [
            ['--start-files', scratch.file(`start-${++this.#calls}`)],
            ['--start-data-dir', scratch.file('hosts', '{name}')],
            ['--client-urls', clientUrls.join(',')],
          ]
        : []),
      ...(action === 'quorum' ? [['--data-dir', scratch.file(`made-${this.#calls}`, '{name}')]] : []),
    ];
    // A printed command repeats the flags of the one that printed it.
    const whole = [...command, ...known.filter(([flag]) => !command.includes(flag!)).flat()];
    if (!isForHosts) return await this.run(whole);
    const valueOf = (flag: string): string => whole[whole.indexOf(flag) + 1]!;
    let recovery: RunningCli | undefined;
    let hasEnded = false;
    const running = this.run(whole, { onStarted: (started) => (recovery = started) });
    void Promise.allSettled([running]).then(() => (hasEnded = true));
    const waiting = new Set(hosts);
    for (let isLast = false; !isLast; await delay(100)) {
      isLast = hasEnded;
      const printed = recovery?.errors() ?? '';
      for (const host of waiting) {
        const [, toldName] =
          new RegExp(String.raw`On the host of (\S+) \(${new URL(host.peerUrl).host}\)`).exec(printed) ?? [];
        const settings = join(valueOf('--start-files'), toldName ?? host.name, 'etcd.conf.yml');
        const isTold = toldName !== undefined || new RegExp(String.raw`/${host.name}\.sh(?: &&)?\n`).test(printed);
        if (!isTold || !existsSync(settings)) continue;
        waiting.delete(host);
        await this.#startAnew(
          host,
          settings,
          action === 'quorum' ? valueOf('--data-dir').replace('{name}', host.name) : undefined,
        );
      }
    }
    return await running;
  }

  /** Simulates the commands that start a member on its host. If the host is broken, the member gets a new one. */
  async #startAnew(host: Host, settingsFile: string, data: string | undefined): Promise<void> {
    const site = this.#site;
    const settings = parse(await readFile(settingsFile, 'utf8')) as Record<string, string>;
    this.transcript.push(`on the host of ${host.name}: data moved aside, etcd started`);
    await host.replaceData(data);
    await site.reconnect(host);
    site.renewCertificateOf(host);
    host.membership = {
      // A member that never started is listed by its id.
      initialCluster: settings['initial-cluster']!.replace(`${settings['name']}=`, `${host.name}=`),
      token: settings['initial-cluster-token']!,
      state: settings['initial-cluster-state']!,
    };
    await host.start();
  }

  async run(
    args: readonly string[],
    { isQuiet = false, onStarted = () => {} }: { isQuiet?: boolean } & Pick<CliOptions, 'onStarted'> = {},
  ): Promise<CliResult> {
    const { endpoints, certificate, scratch } = this.#site;
    // Use environment variables, which apply to every printed command, so that no command can fall back to a default address.
    const env = {
      ETCD_OPS_ENDPOINTS: endpoints.join(','),
      ETCD_OPS_BUCKET: scratch.file('backups'),
      ETCD_OPS_CLUSTER_NAME: 'prod',
      ETCD_OPS_ETCD_CONNECTION_TIMEOUT: '5s',
      XDG_CACHE_HOME: scratch.file('cache'),
      ...(certificate && {
        ETCD_OPS_CACERT: certificate.caFile,
        ETCD_OPS_CERT: certificate.certFile,
        ETCD_OPS_KEY: certificate.keyFile,
      }),
    };
    const foreign = args.find((word) => /:\/\/(?!127\.0\.0\.1:)/.test(word));
    if (foreign !== undefined) throw new Error(`the advice names an address that is not of this cluster: ${foreign}`);
    this.transcript.push(`$ etcd-ops ${args.join(' ')}`);
    const result = await runCli(args, { env, cwd: scratch.path, onStarted, timeoutMs: COMMAND_MS_MAX });
    if (!isQuiet) this.transcript.push(`${result.stdout}${result.stderr}exit code ${result.exitCode}`);
    if (result.exitCode === null) throw new Error(`etcd-ops ${args.join(' ')} did not end`);
    if (/\n\s+at .*:\d+:\d+/.test(result.stderr)) throw new Error(`etcd-ops ${args.join(' ')} crashed`);
    return result;
  }

  #note(step: string): void {
    this.steps.push(step);
    this.transcript.push(step);
  }
}

function remedyIn(stderr: string): string {
  return [...stderr.matchAll(/^ {2}do: +(.*)$/gm)].at(-1)?.[1] ?? '';
}

function commandIn(text: string): string[] | undefined {
  return /`etcd-ops ([^`]+)`/
    .exec(text)?.[1]
    ?.split(' ')
    .map((word) => word.replace(/^'(.*)'$/, '$1'));
}
