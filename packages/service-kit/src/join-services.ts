import type { Service } from './service.ts';

/** Combines several loops into one service. The service ends when all loops have ended. If one loop fails, the other loops are stopped. */
export function joinServices(name: string, loops: readonly Service[]): Service {
  return {
    name,
    run: (stop) => runTogether(loops, stop),
    health() {
      const healths = loops.map((loop) => loop.health());
      return {
        live: healths.every(({ live }) => live),
        ready: healths.every(({ ready }) => ready),
        detail: loops.map((loop, index) => `${loop.name}: ${healths[index]!.detail}`).join('; '),
      };
    },
  };
}

/** Runs several loops until all have ended. If one loop fails, the other loops are stopped. */
export async function runTogether(loops: readonly Pick<Service, 'run'>[], stop: AbortSignal): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([stop, failed.signal]);
  const results = await Promise.allSettled(
    loops.map(async (loop) => {
      try {
        await loop.run(signal);
      } catch (error) {
        failed.abort(error);
        throw error;
      }
    }),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
