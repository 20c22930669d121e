/** The probes. Each reads what an observer shows to a user or a script. */
import { notificationSchema, type Notification } from '@etcd-ops/bus';
import type { RunningUi } from '../../../console/start-ui.ts';
import type { CliResult, Webhook } from '../../../fixture/index.ts';
import type { Prometheus } from '../../../observe/prometheus.ts';
import type { Reading, Report } from '../../oracle/reports.ts';
import { LAG_MS } from './limits.ts';

export const WEBHOOK = 'the webhook';
export const RULES = 'the alert rules';

/** The exit code of `status` if no daemon responds, as during a handover. It says nothing about the backups. */
const NO_RESPONSE = 10;

export interface Observer {
  name: string;
  lagMs: number;
  /** Returns undefined while there is no machine to ask. */
  ask(): Promise<Reading | undefined>;
}

/** A user at a machine, who asks about one cluster. */
export interface Seat {
  machine: string;
  cluster: string;
  /** `status` and the console show all clusters here. */
  showsAll?: boolean;
  run(words: readonly string[]): Promise<CliResult>;
  /** The console stays open for the whole round, whatever happens to the daemon beside it. */
  ui: RunningUi;
}

interface Listed {
  cluster?: string;
  name?: string;
  problems?: { id: string; severity: string; message: string }[];
  clusters?: Listed[];
  findings?: { id: string; level: string; why: string }[];
}

/** Returns `status`, `check` and the console in one role. If several seats have that role, each observer asks them in turn. */
export function observersOn(role: string, seats: () => readonly Seat[]): Observer[] {
  const observer = (what: string, lagMs: number, ask: (seat: Seat) => Promise<Reading>): Observer => {
    let turn = 0;
    return {
      name: `${what} on ${role}`,
      lagMs,
      async ask() {
        const all = seats();
        const seat = all[turn++ % all.length];
        if (seat === undefined) return undefined;
        const cluster = seat.showsAll === true && what !== 'check' ? undefined : seat.cluster;
        return { ...(await ask(seat)), machine: seat.machine, cluster };
      },
    };
  };
  return [
    observer('status', LAG_MS.command, (seat) => askCommand(seat, ['status'])),
    observer('check', LAG_MS.command, (seat) => askCommand(seat, ['check', '--max-age', '25h', '--fail-on-critical'])),
    observer('the console', LAG_MS.console, askConsole),
  ];
}

/** Gives the three observers of a role the same limit. */
export function limitsOn(role: string, limitMs: number): Record<string, number> {
  return Object.fromEntries(['status', 'check', 'the console'].map((what) => [`${what} on ${role}`, limitMs]));
}

/** An answer has the problems that are open, and the one-time events since the previous answer. */
export function webhookObserver(webhook: Webhook): Observer {
  const open = new Map<string | undefined, Report>();
  let read = 0;
  return {
    name: WEBHOOK,
    lagMs: LAG_MS.webhook,
    ask() {
      const events = eventsOf(webhook.calls.slice(read));
      read = webhook.calls.length;
      const news = events.flatMap(({ what, cluster, text, problem }) => {
        const report = { id: problem?.id ?? what, isCritical: problem?.severity !== 'warning', cluster, message: text };
        if (problem?.state === 'open') open.set(problem.key, report);
        if (problem?.state === 'ended') open.delete(problem.key);
        return problem?.state === 'ended' ? [] : [report];
      });
      const reports = [...new Set([...open.values(), ...news])];
      // Without any call, silence may mean that no sender has the address.
      const isWired = webhook.calls.length > 0;
      return Promise.resolve(isWired ? { kind: 'known', reports } : { kind: 'failed', reports, reason: 'no call' });
    },
  };
}

export function eventsOf(calls: Webhook['calls']): Notification['happenings'] {
  return calls
    .filter(({ path }) => path === '/notify')
    .flatMap(({ body }) => notificationSchema.parse(JSON.parse(body)).happenings)
    .filter(({ what }) => what !== 'test');
}

export function rulesObserver(prometheus: Prometheus): Observer {
  interface Alerts {
    alerts: { state: string; labels: Record<string, string>; annotations: { summary: string } }[];
  }
  return {
    name: RULES,
    lagMs: LAG_MS.rules,
    async ask() {
      const { alerts } = await prometheus.ask<Alerts>('alerts');
      const { result } = await prometheus.ask<{ result: unknown[] }>('query', { query: 'etcdops_build_info' });
      const reports = alerts
        .filter(({ state }) => state === 'firing')
        .map(({ labels: { id, alertname, severity, cluster }, annotations }) => ({
          id: id ?? alertname!,
          isCritical: severity === 'critical',
          cluster,
          message: annotations.summary,
        }));
      return result.length > 0
        ? { kind: 'known', reports }
        : { kind: 'unknown', reports, reason: 'nothing is scraped' };
    },
  };
}

async function askCommand(seat: Seat, words: readonly string[]): Promise<Reading> {
  const { exitCode, stdout, stderr } = await seat.run([...words, '-o', 'json']);
  const listed = (stdout.startsWith('{') ? JSON.parse(stdout) : {}) as Listed;
  if (listed.problems === undefined) {
    return { kind: 'failed', reports: [], reason: `exit ${exitCode} on ${seat.machine}: ${stdout}${stderr}` };
  }
  const reports = reportsOf(listed);
  if (exitCode === 0 || reports.some(({ isCritical }) => isCritical)) return { kind: 'known', reports };
  if (words[0] === 'status' && exitCode === NO_RESPONSE) {
    return { kind: 'unknown', reports, reason: `exit ${exitCode}, ${reports.map(({ id }) => id).join(', ')}` };
  }
  // A monitoring system pages for the exit code alone.
  const failure = { id: `exit-${exitCode}`, isCritical: true, cluster: seat.cluster, message: stderr.trim() };
  return { kind: 'known', reports: [...reports, failure] };
}

/** As the pages do, it asks the daemon or fleet, and turns to the verdict of `status` if there is none that responds. */
async function askConsole({ ui, cluster }: Seat): Promise<Reading> {
  const fleet = await ui.send('fleet');
  const text = await fleet.text();
  if (fleet.ok) return { kind: 'known', reports: reportsOf(JSON.parse(text) as Listed) };
  const response = await ui.send(`clusters/${cluster}/verdict`);
  const { verdict = 'unknown', ...listed } = (await response.json()) as Listed & { verdict?: string };
  if (verdict !== 'unknown') return { kind: 'known', reports: reportsOf({ ...listed, cluster }) };
  const reason = `${fleet.status} for the fleet, and ${response.status} without a verdict`;
  // A status of 500 is a defect of the console, and no statement about the backups.
  return { kind: [fleet.status, response.status].includes(500) ? 'failed' : 'unknown', reports: [], reason };
}

/** A failed test of `check` is reported under its own id, such as `etcd.quorum`, because all have the same problem id. */
function reportsOf({ name, cluster = name, problems = [], clusters = [], findings = [] }: Listed): Report[] {
  return [
    ...problems
      .filter(({ id }) => id !== 'check-fails')
      .map(({ id, severity, message }) => ({ id, isCritical: severity === 'critical', cluster, message })),
    ...findings
      .filter(({ level }) => level === 'fail')
      .map(({ id, why }) => ({ id, isCritical: true, cluster, message: why })),
    ...clusters.flatMap(reportsOf),
  ];
}
