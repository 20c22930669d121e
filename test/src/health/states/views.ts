import { notificationSchema, type NotifiedEvent } from '@etcd-ops/bus';
import { eventually } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import { startUi } from '../../console/start-ui.ts';
import { WAIT, type Installation } from './installations.ts';

/** The daemons here have no key, which they rightly report once a drill has run for a while. */
const STANDING_ID = 'nothing-proven';

interface Listed {
  problems?: { id: string }[];
  clusters?: Listed[];
}

/** Returns what the webhook has received since a time. */
export function messagesOf({ production }: Installation, sinceMs = 0): (NotifiedEvent & { atMs: number })[] {
  return production.webhook.calls
    .filter(({ path, atMs }) => path === '/notify' && atMs >= sinceMs)
    .flatMap(({ body, atMs }) =>
      notificationSchema.parse(JSON.parse(body)).happenings.map((event) => ({ ...event, atMs })),
    )
    .filter(({ problem }) => problem?.id !== STANDING_ID);
}

export function heartbeatsOf({ production }: Installation, sinceMs: number): number {
  return production.webhook.calls.filter(({ path, atMs }) => path === '/heartbeat' && atMs >= sinceMs).length;
}

/** Waits until the metric has a problem, or none at all. */
export async function expectMetric(installation: Installation, id: string | undefined): Promise<void> {
  await eventually(
    async () => {
      const text = await (await fetch(await installation.metricsUrl())).text();
      const ids = [...text.matchAll(/^etcdops_problem\{.*id="([^"]+)".* 1$/gm)].map(([, found]) => found!);
      expect(ids.filter((found) => found !== STANDING_ID)).toEqual(expected(id));
    },
    { ...WAIT, intervalMs: 1_000 },
  );
}

/** Expects the metric, the console, `status` and `check` to show a problem, or none at all. */
export async function expectEverywhere(installation: Installation, id: string | undefined): Promise<void> {
  await expectMetric(installation, id);
  const ask = async (command: string): Promise<string[]> => {
    const { stdout, stderr } = await installation.shell().run([command, ...installation.flags, '-o', 'json'], WAIT);
    expect(stdout, stderr).not.toBe('');
    // The probes that only `check` makes are no part of the common judgement.
    return idsOf(JSON.parse(stdout) as Listed).filter((found) => !found.startsWith('check-'));
  };
  await using ui = await startUi(...installation.uiFlags());
  const [status, check, pages] = await Promise.all([ask('status'), ask('check'), ui.ask<Listed>('fleet').then(idsOf)]);
  expect({ status, check, pages }).toEqual({ status: expected(id), check: expected(id), pages: expected(id) });
}

function expected(id: string | undefined): unknown {
  return id === undefined ? [] : expect.arrayContaining([id]);
}

function idsOf({ problems = [], clusters = [] }: Listed): string[] {
  return [...problems.map(({ id }) => id), ...clusters.flatMap(idsOf)].filter((id) => id !== STANDING_ID);
}
