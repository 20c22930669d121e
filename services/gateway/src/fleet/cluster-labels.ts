import type { Labels } from '../access/grants.ts';
import type { FleetLines } from './fleet-lines.ts';

/** Cached cluster labels that are older than this are fetched again when they are next used. */
const FRESH_MS = 5_000;
/** Interval of background refreshes, so that the first request after a pause does not find stale labels. */
const REFRESH_MS = 60_000;

/**
 * Caches the labels of all clusters. They are needed for roles that apply only to clusters with certain labels. The labels come from the
 * restorer service. While that service does not respond, the last known labels are used.
 */
export class ClusterLabels implements Disposable {
  readonly #lines: Pick<FleetLines, 'read'>;
  readonly #timer: NodeJS.Timeout;
  #labels = new Map<string, Labels>();
  #readMs = -Infinity;

  private constructor(lines: Pick<FleetLines, 'read'>) {
    this.#lines = lines;
    this.#timer = setInterval(() => this.#refreshSoon(), REFRESH_MS).unref();
  }

  /** @throws EtcdOpsError BUS_UNREACHABLE when no restorer answers. */
  static async open(lines: Pick<FleetLines, 'read'>): Promise<ClusterLabels> {
    const labels = new ClusterLabels(lines);
    try {
      await labels.#refresh();
      return labels;
    } catch (error) {
      labels[Symbol.dispose]();
      throw error;
    }
  }

  of(cluster: string): Labels | undefined {
    if (performance.now() - this.#readMs > FRESH_MS) this.#refreshSoon();
    return this.#labels.get(cluster);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #refreshSoon(): void {
    this.#refresh().catch(() => undefined);
  }

  async #refresh(): Promise<void> {
    this.#readMs = performance.now();
    const { clusters } = await this.#lines.read();
    this.#labels = new Map(clusters.map(({ cluster, labels = {} }) => [cluster, labels]));
  }
}
