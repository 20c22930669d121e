import { ONLY_VOLUMES } from '@etcd-ops/bus';
import { isEtcdOpsError, systemClock } from '@etcd-ops/core';
import { keeping, policyPatch, type JsonObject } from '@etcd-ops/kubernetes/objects';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import type { Restorers } from '../reads/restorers.ts';
import { planOutdated } from './confirm-plan.ts';
import { undeleteFailure } from './missing-keys.ts';
import { checkDestination } from './relocate.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';
import type { LoadedPlan, UndoContext, UndoPlan, UndoSteps } from './undo-plan.ts';
import { UndoPreparation } from './undo-preparation.ts';
import { UndoSequence } from './undo-sequence.ts';
import type { VolumeAccess } from './volumes/volume-access.ts';
import { assertWritable } from './write-to-etcd.ts';

const diskArbitrary = fc.record({
  claim: fc.constantFrom('back', 'back', 'missing', 'terminating', 'condemned', 'replaced'),
  isReleased: fc.boolean(),
  hasGitOps: fc.boolean(),
  conflicts: fc.nat(2),
});
type Disk = typeof diskArbitrary extends fc.Arbitrary<infer Value> ? Value : never;

const EMPTY: UndeleteResult = { revision: 1, returns: [], present: 0, leftOut: [] };
const MOMENT = {} as UndoPlan<never, never>['moment'];

/** A cluster whose claims are as `disks` says once the keys are written. It notes each step that begins too early. */
class Scene {
  readonly faults: string[] = [];
  readonly policies: string[];
  keys: 'untouched' | 'begun' | 'written' = 'untouched';
  readonly #disks: Disk[];
  readonly #answer: () => Promise<void>;

  constructor(disks: Disk[], answer: () => Promise<void>) {
    this.#disks = structuredClone(disks);
    this.#answer = answer;
    this.policies = disks.map(() => 'Delete');
  }

  readonly access: VolumeAccess = async ({ kind, name }) => {
    await this.#answer();
    const index = Number(name.at(-1));
    const object = kind === 'Namespace' ? {} : kind === 'PersistentVolume' ? this.#volume(index) : this.#claim(index);
    return (
      object && {
        object,
        cancelDeletion: async () => false,
        setPolicies: ({ policy }) => this.#setPolicy(index, policy),
      }
    );
  };

  plan(request: UndeleteRequest, facts: Partial<UndeleteResult>): LoadedPlan<UndeleteRequest, UndeleteResult> {
    const volumes = this.#disks.map(({ hasGitOps }, index) => ({
      key: `/registry/persistentvolumes/disk-${index}`,
      claim: `/registry/persistentvolumeclaims/shop/data-db-${index}`,
      policy: 'Delete',
      state: 'endangered' as const,
      ...(hasGitOps && { keptFrom: 'Flux' }),
    }));
    const result = { ...EMPTY, volumes, ...facts };
    const again = async () => this.plan(request, facts);
    return {
      request,
      result,
      moment: MOMENT,
      confirmation: 'current',
      refresh: again,
      asApproved: (approved) => (approved === 'current' ? again() : Promise.reject(planOutdated())),
      write: async () => {
        if (this.policies.includes('Delete')) this.faults.push('keys were written before a volume was kept');
        this.keys = 'begun';
        await this.#answer();
        this.keys = 'written';
        return result;
      },
    };
  }

  async #setPolicy(index: number, policy: string): Promise<boolean> {
    const disk = this.#disks[index]!;
    if (policy === 'Delete' && (this.keys !== 'written' || !isSaved(disk) || disk.hasGitOps)) {
      this.faults.push(`disk-${index} may be erased`);
    }
    await this.#answer();
    if (disk.conflicts-- > 0) return false;
    this.policies[index] = policy;
    return true;
  }

  #volume(index: number): JsonObject {
    return {
      metadata: policyPatch(keeping('Delete')).metadata,
      spec: {
        persistentVolumeReclaimPolicy: this.policies[index]!,
        claimRef: { namespace: 'shop', name: `data-db-${index}`, uid: 'old' },
      },
      status: { phase: this.#disks[index]!.isReleased && this.keys !== 'written' ? 'Released' : 'Bound' },
    };
  }

  #claim(index: number): JsonObject | undefined {
    const { claim } = this.#disks[index]!;
    const metadata = {
      name: `data-db-${index}`,
      uid: claim === 'replaced' ? 'new' : 'old',
      ...(claim === 'terminating' && { deletionTimestamp: '2026-11-20T06:00:00Z' }),
      ...(claim === 'condemned' && { ownerReferences: [{ kind: 'Pod', name: `db-${index}` }] }),
    };
    return claim === 'missing'
      ? undefined
      : { metadata, spec: { volumeName: claim === 'replaced' ? 'empty' : `disk-${index}` } };
  }
}

function isSaved({ claim, isReleased }: Disk): boolean {
  return claim === 'back' && !isReleased;
}

type Steps = UndoSteps<UndeleteRequest, UndeleteResult, UndoContext<UndeleteResult>>;
const sequenceOf = (steps: Partial<Steps>) =>
  new UndoSequence({ check: checkDestination, assertAllowed: assertWritable, ...steps } as Steps);

test('no destructive step begins early, whichever part is late or fails', async () => {
  const obstacles = fc.constantFrom(
    'none',
    'none',
    'none',
    'outdated',
    'other cluster',
    'early plan',
    'no destination',
    'terminating',
    'volumes only',
  );
  const scenes = fc.record({
    disks: fc.array(diskArbitrary, { minLength: 1, maxLength: 3 }),
    obstacle: obstacles,
    failing: fc.nat(60),
  });
  const rule = fc.asyncProperty(fc.scheduler(), scenes, async (scheduler, { disks, obstacle, failing }) => {
    let calls = 0;
    const scene = new Scene(disks, async () => {
      await scheduler.schedule(Promise.resolve());
      if (calls++ === failing) throw new Error('no answer');
    });
    const facts = {
      ...(obstacle === 'terminating' && { terminating: ['shop'] }),
      ...(obstacle === 'other cluster' && { otherCluster: { backups: 'a', live: 'b' } }),
    };
    const sequence = sequenceOf({ plan: async (request) => scene.plan(request, facts), volumes: () => scene.access });
    const request = { atOnce: obstacle === 'early plan' };
    await sequence.plan(request, {});
    if (obstacle === 'no destination') Object.assign(request, { toPrefix: '' });
    expect(calls).toBe(0);

    const confirmation = obstacle === 'volumes only' ? ONLY_VOLUMES : obstacle === 'outdated' ? 'earlier' : 'current';
    const requireRefusal = (error: unknown): undefined => {
      const isInjected = calls > failing && String(error).includes('no answer');
      expect(isInjected || (obstacle !== 'none' && isEtcdOpsError(error)), String(error)).toBe(true);
    };
    const outcome = await scheduler.waitFor(sequence.apply({ request, confirmation }, {}).catch(requireRefusal));
    expect(scene.faults).toEqual([]);
    if (obstacle !== 'none') expect(scene.keys).toBe('untouched');
    if (['outdated', 'other cluster', 'early plan', 'no destination'].includes(obstacle)) expect(calls).toBe(0);
    else if (calls > failing) expect(outcome).toBeUndefined();
    else if (obstacle !== 'none') expect(scene.policies).not.toContain('Delete');
    else {
      expect(scene.policies).toEqual(disks.map((one) => (isSaved(one) && !one.hasGitOps ? 'Delete' : 'Retain')));
      expect(undeleteFailure(outcome!.result) === undefined).toBe(disks.every(isSaved));
    }
  });
  await fc.assert(rule, { numRuns: 400 });
});

test('volumes are kept while a restorer waits for the backups, and its plan is then made again', async () => {
  const scene = new Scene([{ claim: 'back', isReleased: false, hasGitOps: false, conflicts: 0 }], async () => {});
  const kept = Promise.withResolvers<void>();
  const asked: string[] = [];
  const sequence = sequenceOf({
    askRestorers: async (request, { onProgress }, confirmation) => {
      asked.push(confirmation ?? (request.atOnce === true ? 'early' : 'plan'));
      if (request.atOnce !== true) {
        onProgress?.({ phase: 'await-backups' });
        await kept.promise;
      }
      return scene.plan(request, {});
    },
  });
  const dialog = {
    waitMs: 0,
    review: async () => {},
    volumes: { askToKeep: async () => ({}), onKept: () => kept.resolve() },
  };
  await new UndoPreparation(sequence, { restorers: {} as Restorers }, dialog).run({});
  expect(asked).toEqual(['plan', 'early', ONLY_VOLUMES, 'plan']);
});

test('no plan is offered while its namespace is still being deleted', async () => {
  using _sleep = vi.spyOn(systemClock, 'sleep').mockResolvedValue();
  const facts = [{ terminating: ['shop'] }, { terminating: ['shop'] }, { present: 1 }, { present: 2 }];
  const sequence = sequenceOf({
    askRestorers: async (request) => ({
      request,
      moment: MOMENT,
      confirmation: 'current',
      result: { ...EMPTY, ...facts.shift() },
    }),
  });
  const dialog = { waitMs: 3_600_000, review: async () => {} };
  const { result } = await new UndoPreparation(sequence, { restorers: {} as Restorers }, dialog).run({});
  expect(result).toEqual({ ...EMPTY, present: 1 });
});

test('a restorer gets the approval of a plan', async () => {
  const askRestorers = vi.fn<Steps['askRestorers']>();
  const context = { restorers: {} as Restorers };
  await sequenceOf({ askRestorers }).apply({ request: {}, confirmation: 'approved' }, context);
  expect(askRestorers.mock.calls).toEqual([[{}, context, 'approved']]);
});

const blockedFor = (seconds: number) => ({
  since: new Date(Date.UTC(2026, 0) - seconds * 1_000).toISOString(),
  holders: [],
});
const SKIPPING = { terminating: ['shop'], skipsTerminating: true };

test.for<[facts: object, waitMs: number, waits: boolean]>([
  [{ pendingDeletions: [{ action: 'await' }] }, 300_000, true],
  [{ pendingDeletions: [{ action: 'cancel' }] }, 300_000, false],
  [{ ...SKIPPING, heldNamespaces: [blockedFor(61)] }, 300_000, false],
  [{ ...SKIPPING, heldNamespaces: [blockedFor(61)] }, 600_000, true],
  [{ ...SKIPPING, heldNamespaces: [blockedFor(61), blockedFor(59)] }, 300_000, true],
  [{ terminating: ['shop'], heldNamespaces: [blockedFor(61)] }, 300_000, true],
  [SKIPPING, 300_000, true],
  [SKIPPING, 0, false],
])('with %j and %i ms to wait, the plan is made again: %s', async ([first, waitMs, waits]) => {
  using _sleep = vi.spyOn(systemClock, 'sleep').mockResolvedValue();
  using _now = vi.spyOn(Date, 'now').mockReturnValue(Date.UTC(2026, 0));
  const facts = [first, {}];
  const sequence = sequenceOf({
    askRestorers: async (request) => ({
      request,
      moment: MOMENT,
      confirmation: 'current',
      result: { ...EMPTY, ...facts.shift() },
    }),
  });
  await new UndoPreparation(sequence, { restorers: {} as Restorers }, { waitMs, review: async () => {} }).run({});
  expect(facts.length === 0).toBe(waits);
});

test('volumes are kept before this process waits for the backups, but only with a dialog that consents', async () => {
  for (const consents of [true, false]) {
    const scene = new Scene([{ claim: 'back', isReleased: false, hasGitOps: false, conflicts: 0 }], async () => {});
    let duringWait: string[] = [];
    const sequence = sequenceOf({
      volumes: () => scene.access,
      plan: async (request, { beforeWait }) => {
        await beforeWait?.();
        duringWait = [...scene.policies];
        return scene.plan(request, {});
      },
    });
    const volumes = consents ? { askToKeep: async () => ({}), onKept: () => undefined } : undefined;
    await new UndoPreparation(sequence, {}, { waitMs: 0, review: async () => {}, volumes }).run({});
    expect([duringWait, scene.policies].flat()).toEqual(consents ? ['Retain', 'Retain'] : ['Delete', 'Delete']);
  }
});
