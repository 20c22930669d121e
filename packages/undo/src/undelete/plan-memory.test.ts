import type { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { budgetOf, type MemoryLimits } from './memory-limits.ts';
import { PlanMemory, withinMemory } from './plan-memory.ts';

const MIB = 1024 ** 2;

/** The limits that V8 chooses by itself in a container. */
function container(limitMib: number, heapMib = Math.min(Math.max(256, limitMib / 2), 2048)): MemoryLimits {
  return { processBytes: limitMib * MIB, heapBytes: heapMib * MIB };
}

/** Reserves memory in steps of one MiB, as a reader does. */
async function read(limits: MemoryLimits, mib: number): Promise<EtcdOpsError | undefined> {
  using share = new PlanMemory(() => limits).begin();
  return await withinMemory(share, async (memory) => {
    for (let step = 0; step < mib; step++) memory.take(MIB);
    return undefined;
  }).catch((error: unknown) => error as EtcdOpsError);
}

test('plans made at the same time share one limit, and what one frees serves the next', () => {
  const memory = new PlanMemory(() => container(80));
  using first = memory.begin();
  first.take(6 * MIB);
  {
    using second = memory.begin();
    second.take(4 * MIB);
    expect(() => second.take(1)).toThrow(
      expect.objectContaining({
        code: 'PLANS_BUSY',
        message: expect.stringContaining('of the shared 10 MiB') as string,
      }),
    );
  }
  using third = memory.begin();
  expect(() => third.take(4 * MIB)).not.toThrow();
  first[Symbol.dispose]();
  // Disposed twice, it frees its memory once.
  first[Symbol.dispose]();
  expect(() => third.take(6 * MIB)).not.toThrow();
  expect(() => third.take(1)).toThrow(expect.objectContaining({ code: 'LIMIT_EXCEEDED' }));
});

test('a part frees only its own memory, also after the request has ended', () => {
  const memory = new PlanMemory(() => container(80));
  const request = memory.begin();
  const [early, late] = [request.part(), request.part()];
  early.take(6 * MIB);
  early[Symbol.dispose]();
  expect(late.take(10 * MIB)).toBe(true);
  request[Symbol.dispose]();
  late[Symbol.dispose]();
  memory.begin().hold(5 * MIB);
  expect(() => memory.begin().take(6 * MIB)).toThrow(expect.objectContaining({ code: 'PLANS_BUSY' }));
});

test('incomplete data reaches neither the caller nor its error', async () => {
  const limited = () => new PlanMemory(() => container(80)).begin();
  const answers: boolean[] = [];
  const readTwice = withinMemory(limited(), async (outer) => {
    using part = outer.part();
    answers.push(await withinMemory(part, async (inner) => inner.take(11 * MIB)));
    part[Symbol.dispose]();
    answers.push(outer.take(1));
  });
  await expect(readTwice).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' });
  expect(answers).toEqual([false, false]);
  const failing = withinMemory(limited(), async (memory) => {
    if (!memory.take(11 * MIB)) throw new Error('nothing found');
  });
  await expect(failing).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' });
});

test('the shipped limit of 400 MiB leaves 160 MiB for plans', async () => {
  expect(await read(container(400), 160)).toBeUndefined();
  expect((await read(container(400), 161))?.remedy).toBe(
    'Run the command or service with 768 MiB of memory (with Compose, SERVICE_MEMORY=768m). Or split the selection into 2 or more parts of similar size, by longer prefixes or by namespaces.',
  );
});

test.for([
  [container(128), 20],
  [container(400), 700],
  [container(400), 5_000],
  [container(8192), 2_000],
  [container(8192, 200), 150],
] as const)('the limit and the parts that a refusal names are enough: %j, %d MiB', async ([limits, mib]) => {
  const { limitMib = limits.processBytes / MIB, heapMib, parts } = (await read(limits, mib))!.facts;
  // A heap size that the user has set stays as it is, unless the refusal names another.
  const keptHeapMib = limits.heapBytes < 256 * MIB ? limits.heapBytes / MIB : undefined;
  const raised = container(limitMib as number, (heapMib as number | undefined) ?? keptHeapMib);
  expect(budgetOf(raised)).toBeGreaterThanOrEqual(mib * MIB);
  expect(await read(limits, Math.ceil(mib / (parts as number)))).toBeUndefined();
});
