const MIB = 1024 * 1024;

/** How far the level of each kind of gauge may rise in a run. */
const SLACK = {
  processes: 3,
  threads: 8,
  descriptors: 8,
  memory: 16 * MIB,
  files: 30,
  bytes: 8 * MIB,
  consumers: 4,
  subscriptions: 20,
  messages: 50,
};
const PARTS = 4;
const SAMPLES_MIN = 3 * PARTS;

export type GaugeName = `${keyof typeof SLACK} of ${string}`;
export type Sample = Readonly<Record<GaugeName, number>>;

export interface Level {
  gauge: string;
  /**
   * The lowest value in each quarter of the run. Work in progress and garbage increase the peaks, but only a leak increases these minimums.
   */
  floors: number[];
  verdict: 'level' | 'grows' | 'unknown';
}

/** Checks evenly spaced samples for leaks. The first quarter is a warm-up, and a single increase does not count as a leak. */
export function judgeLevels(samples: readonly Sample[]): Level[] {
  const gauges = new Set(samples.flatMap((sample) => Object.keys(sample) as GaugeName[]));
  return [...gauges].map((gauge) => {
    const values = samples.map((sample) => sample[gauge] ?? Number.NaN);
    const quarters = Map.groupBy(values, (_, index) => Math.floor((index * PARTS) / values.length));
    const floors = [...quarters.values()].map((quarter) => Math.min(...quarter));
    if (values.length < SAMPLES_MIN || floors.some(Number.isNaN)) return { gauge, floors, verdict: 'unknown' };
    const [, early, middle, late] = floors as [number, number, number, number];
    const slack = SLACK[gauge.split(' ')[0] as keyof typeof SLACK];
    const grows = late - early > slack && Math.min(middle - early, late - middle) > slack / PARTS;
    return { gauge, floors, verdict: grows ? 'grows' : 'level' };
  });
}
