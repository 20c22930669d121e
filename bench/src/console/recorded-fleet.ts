import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  defineSummary,
  lastDone,
  lastDoneKey,
  owners,
  positionKey,
  positions,
  type Bus,
} from '@etcd-ops/bus';

interface RecordedFleetOptions {
  /** The cluster with a repository; the others have only their states. */
  real: string;
  bucket: string;
  clusters: number;
}

const WRITES_AT_ONCE = 32;
const HOUR_MS = 3_600_000;
/** Owners expire 20 s after their last renewal. */
const RENEW_MS = 10_000;

/** A fleet as its services record it on the bus. Captures are renewed, as by watchers, until this is disposed. */
export class RecordedFleet implements Disposable {
  readonly #bus: Bus;
  readonly #names: readonly string[];
  readonly #timer: NodeJS.Timeout;

  private constructor(bus: Bus, names: readonly string[]) {
    this.#bus = bus;
    this.#names = names;
    this.#timer = setInterval(() => void this.#renew().catch(() => undefined), RENEW_MS);
  }

  static async record(bus: Bus, { real, bucket, clusters }: RecordedFleetOptions): Promise<RecordedFleet> {
    const names = [
      real,
      ...Array.from({ length: clusters - 1 }, (_, index) => `prod-${String(index).padStart(4, '0')}`),
    ];
    await forEach(names, async (name) => await recordOne(bus, name, bucket));
    const fleet = new RecordedFleet(bus, names);
    await fleet.#renew();
    return fleet;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  async #renew(): Promise<void> {
    await forEach(this.#names, async (name) => {
      const at = new Date().toISOString();
      const member = { version: '3.5.21', databaseBytes: 420_000_000, inUseBytes: 310_000_000, latencyMs: 1.2 };
      const members = ['a', 'b', 'c'].map((one) => ({
        name: `${name}-${one}`,
        peerUrl: `https://${name}-${one}.example:2380`,
        ...member,
      }));
      const capture = {
        at,
        watching: true,
        timeline: 1,
        revision: 1_000_000,
        headRevision: 1_000_000,
        lagMs: 0,
        etcd: { at, members, alarms: [], quotaBytes: 8_000_000_000 },
        written: Array.from({ length: 24 }, (_, hour) => 1_000 * hour),
      };
      await owners(this.#bus).put(clusterKey(name), { version: 1, watcher: 'w1', since: at, capture });
    });
  }
}

async function recordOne(bus: Bus, name: string, bucket: string): Promise<void> {
  const now = new Date().toISOString();
  const labels = { env: 'prod', region: 'eu-central-1' };
  const spec = { name, endpoints: ['10.0.0.1:2379'], store: { provider: 'Local', bucket }, labels };
  const position = { timeline: 1, revision: 1_000_000, digest: null, sequence: 1, updatedAt: now };
  const before = new Date(Date.now() - HOUR_MS).toISOString();
  const done = { version: 1, taskId: 't', finishedAt: before, ok: true } as const;
  await clusterSpecs(bus).put(clusterKey(name), clusterSpecSchema.parse({ version: 1, ...spec }));
  await positions(bus).put(positionKey(name), { version: 1, ...position });
  for (const kind of ['full', 'delta', 'gc'] as const) {
    await lastDone(bus).put(lastDoneKey(kind, name), {
      ...done,
      summary: defineSummary('full', { bytes: 50_000_000, revision: 900_000, plainBytes: 420_000_000 }),
    });
  }
}

async function forEach(names: readonly string[], work: (name: string) => Promise<void>): Promise<void> {
  const rest = names.values();
  const worker = async (): Promise<void> => {
    for (const name of rest) await work(name);
  };
  await Promise.all(Array.from({ length: WRITES_AT_ONCE }, worker));
}
