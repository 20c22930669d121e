/** The probes. Each reads what an observer shows to a user or a script. */
import { notificationSchema, type Notification } from '@etcd-ops/bus';
import type { RunningUi } from '../../../console/start-ui.ts';
import type { CliResult, Webhook } from '../../../fixture/index.ts';
import type { Prometheus } from '../../../observe/prometheus.ts';
import type { Reading, Report, Sight } from './judge.ts';
import { LAG_MS } from './limits.ts';
import { readCommand, reportsOf, type Level, type Listed } from './readings.ts';
import type { OutcomeId } from './truth.ts';

export const WEBHOOK = 'the webhook';
export const RULES = 'the alert rules';

export interface Observer extends Sight {
  /** Whether each question starts a process. */
  isCommand?: boolean;
  /** Returns undefined while there is nothing to ask. */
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

/** Returns `status`, `check` and the console in one role. If several seats have that role, each observer asks them in turn. */
export function observersOn(role: string, seats: () => readonly Seat[], lacks?: Sight['lacks']): Observer[] {
  const observer = (what: string, lagMs: number, ask: (seat: Seat) => Promise<Reading>): Observer => {
    let turn = 0;
    return {
      name: `${what} on ${role}`,
      lagMs,
      // `check` is always given the bucket.
      lacks: what === 'check' && lacks === 'store' ? undefined : lacks,
      async ask() {
        const all = seats();
        const seat = all[turn++ % all.length];
        if (seat === undefined) return undefined;
        const cluster = seat.showsAll === true && what !== 'check' ? undefined : seat.cluster;
        return { ...(await ask(seat)), machine: seat.machine, cluster };
      },
    };
  };
  const command = (what: string, ...flags: string[]): Observer => ({
    ...observer(what, LAG_MS.command, async (seat) => readCommand(await seat.run([what, ...flags, '-o', 'json']))),
    isCommand: true,
  });
  return [command('status'), command('check', '--max-age', '25h'), observer('the console', LAG_MS.console, askConsole)];
}

/** Gives the three observers of a role the same limit. */
export function limitsOn(role: string, limitMs: number): Record<string, number> {
  return Object.fromEntries(['status', 'check', 'the console'].map((what) => [`${what} on ${role}`, limitMs]));
}

/** An answer has the problems that are open, and all notifications since the previous answer. */
export function webhookObserver(webhook: Webhook): Observer {
  const open = new Map<string | undefined, Report>();
  let read = 0;
  return {
    name: WEBHOOK,
    lagMs: LAG_MS.webhook,
    alerts: 'sent',
    ask() {
      const events = eventsOf(webhook.calls.slice(read));
      read = webhook.calls.length;
      const news = events.flatMap(({ what, cluster, text, problem }) => {
        const report = { id: problem?.id ?? what, level: problem?.severity ?? 'warning', cluster, message: text };
        if (problem?.state === 'open') open.set(problem.key, report);
        if (problem?.state === 'ended') open.delete(problem.key);
        return problem?.state === 'ended' ? [] : [report];
      });
      const reports = [...new Set([...open.values(), ...news])];
      // Without any call, silence may mean that no sender has the address.
      return Promise.resolve(webhook.calls.length > 0 ? { reports } : { reports, failure: 'no call' });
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
  let hasScraped = false;
  return {
    name: RULES,
    lagMs: LAG_MS.rules,
    alerts: 'scraped',
    async ask() {
      hasScraped ||=
        (await prometheus.ask<{ result: unknown[] }>('query', { query: 'etcdops_outcome' })).result.length > 0;
      if (!hasScraped) return undefined;
      const { alerts } = await prometheus.ask<Alerts>('alerts');
      const reports = alerts
        .filter(({ state }) => state === 'firing')
        .map(({ labels: { id, alertname, severity, cluster, outcome }, annotations }): Report => ({
          id: id ?? alertname!,
          level: severity === 'critical' ? 'critical' : 'warning',
          outcome: outcome as OutcomeId | undefined,
          cluster,
          message: annotations.summary,
        }));
      return { reports };
    },
  };
}

/** As the pages do, it asks the daemon or fleet, and turns to the verdict of `status` if there is none that responds. */
async function askConsole({ ui, cluster }: Seat): Promise<Reading> {
  const fleet = await ui.send('fleet');
  const text = await fleet.text();
  if (fleet.ok) return { reports: reportsOf(JSON.parse(text) as Listed) };
  const response = await ui.send(`clusters/${cluster}/verdict`);
  const { verdict, ...listed } = (await response.json()) as Omit<Listed, 'verdict'> & { verdict?: Level | 'well' };
  const message = `${fleet.status} for the fleet, and ${response.status} without a verdict`;
  // A status of 500 is a defect of the console, and no statement about the backups.
  if ([fleet.status, response.status].includes(500)) return { reports: [], failure: message };
  if (verdict === undefined || (verdict === 'unknown' && listed.outcomes === undefined)) {
    return { reports: [{ id: 'verdict', level: 'blind', message }] };
  }
  return { reports: reportsOf({ ...listed, verdict: verdict === 'well' ? 'good' : verdict, cluster }) };
}
