import fc from 'fast-check';
import { expect, test } from 'vitest';
import { STEP_NAMES, stepsLeft, type StepName } from '@etcd-ops/health/recovery';
import { runSteps, type StepWork } from './run-steps.ts';

interface ModelHost {
  api: boolean;
  etcd: boolean;
  hasJoined: boolean;
  /** The number of the call that has made the data; 0 is the old data. */
  data: number;
  staged?: number;
  record?: { serial: number; step: StepName | 'done' };
}

/** A part fails before it has any effect, or after it, as when a connection breaks. */
const faultsOfParts = fc.array(fc.tuple(fc.nat(150), fc.constantFrom('before', 'after')), { maxLength: 6 });

test.each(['cluster', 'quorum', 'undo'] as const)(
  'recover %s: no step begins early, whatever fails and in any order',
  async (action) => {
    const property = fc.asyncProperty(fc.scheduler(), faultsOfParts, async (scheduler, drawn) => {
      const faults = new Map(drawn);
      const hosts = [1, 2, 3].map((): ModelHost => ({
        api: true,
        etcd: true,
        hasJoined: false,
        data: action === 'undo' ? 1 : 0,
      }));
      const broken: string[] = [];
      let [call, parts, busy, serial] = [0, 0, 0, 0];
      const all = (isMet: (host: ModelHost) => boolean) => () => hosts.every(isMet);
      const rules: Partial<Record<StepName, () => boolean>> = {
        build: all(({ data }) => data === 0),
        prepare: all(({ etcd }) => action !== 'cluster' || call > 1 || etcd),
        'stop-etcd': all(({ api }) => !api),
        'read-disks': all(({ etcd }) => !etcd),
        swap: all(({ etcd, staged }) => !etcd && staged !== undefined && staged === hosts[0]!.staged),
        'put-back': all(({ etcd }) => !etcd),
        'start-etcd': all(({ data, staged = 0 }) => data === staged),
        'start-kubernetes': all(({ hasJoined }) => hasJoined),
      };
      const effects = (host: ModelHost): Partial<Record<StepName, Partial<ModelHost>>> => ({
        prepare: { staged: call },
        'stop-kubernetes': { api: false },
        'stop-etcd': { etcd: false },
        swap: { data: host.staged! },
        'put-back': { data: 0 },
        'start-etcd': { etcd: true },
        'await-members': { hasJoined: host.etcd },
        'start-kubernetes': { api: true },
      });
      const part = async (host: ModelHost, effect: Partial<ModelHost> | undefined): Promise<void> => {
        const fault = faults.get(parts++);
        busy++;
        await scheduler.schedule(Promise.resolve());
        busy--;
        if (fault !== 'before') Object.assign(host, effect);
        if (fault !== undefined) throw new Error('cut off');
      };
      const workOf = (step: StepName): StepWork<ModelHost> => ({
        async each(host) {
          if (rules[step]?.() === false || hosts.some(({ record }) => record?.step !== step)) broken.push(step);
          await part(host, effects(host)[step]);
        },
      });
      const work = Object.fromEntries(STEP_NAMES.map((step) => [step, workOf(step)]));
      for (call = 1; call <= faults.size + 1; call++) {
        const reached = hosts.flatMap(({ record }) => record ?? []).toSorted((a, b) => b.serial - a.serial)[0]?.step;
        if (reached === 'done') break;
        const run = runSteps(stepsLeft(action, reached), {
          hosts,
          work,
          record: (host, step) => part(host, { record: { serial: serial++, step } }),
          onStep: () => undefined,
        });
        await scheduler.waitFor(run.catch(() => busy > 0 && broken.push('ended while a part was at work')));
      }
      expect(broken).toEqual([]);
      for (const host of hosts) {
        expect(host).toMatchObject({ api: true, etcd: true, data: action === 'undo' ? 0 : hosts[0]!.staged });
      }
    });
    await fc.assert(property, { numRuns: 100 });
  },
);
