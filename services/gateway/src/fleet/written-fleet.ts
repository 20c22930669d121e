import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { FleetCluster } from '@etcd-ops/http-api';
import { describeClusters, describeInstallation, type Wording } from './describe-fleet.ts';
import type { FleetReports } from './fleet-lines.ts';

const compress = promisify(gzip);

type SerializedCluster = Pick<FleetCluster, 'name' | 'verdict' | 'outcomes'> & { json: string };

interface CacheEntry {
  /** The serialised list for each language. */
  written: Map<string, Promise<SerializedCluster[]>>;
  /** The response bodies, by language, encoding and visible clusters. */
  bodies: Map<string, Promise<Buffer>>;
}

export interface FleetResponseOptions {
  /** Returns the part of the reports that the user may see. */
  narrow: (reports: FleetReports) => FleetReports;
  /** If true, the body is compressed with gzip. */
  isCompressed: boolean;
}

/**
 * Caches the serialised and compressed list of clusters for all users. Browsers poll the list every few seconds. For a thousand clusters,
 * the list takes 0.1 s to build and is 0.5 MB in size.
 */
export class FleetResponseCache {
  readonly #entries = new WeakMap<FleetReports, CacheEntry>();

  async of(reports: FleetReports, wording: Wording, options: FleetResponseOptions): Promise<Buffer> {
    const { language } = wording;
    const { narrow, isCompressed } = options;
    const entry: CacheEntry = this.#entries.get(reports) ?? { written: new Map(), bodies: new Map() };
    this.#entries.set(reports, entry);
    const serializing = entry.written.get(language) ?? describeClusters(reports, wording).then(serialize);
    entry.written.set(language, serializing);
    const written = await serializing;
    const narrowed = narrow(reports);
    const names = new Set(narrowed.clusters.map(({ cluster }) => cluster));
    const visible = written.map(({ name }) => names.has(name));
    // Users who see the same clusters may still differ in what they see of the last `apply`.
    const key = JSON.stringify([language, isCompressed, visible.map(Number).join(''), narrowed.lastApply]);
    const shown = written.filter((_, index) => visible[index]);
    // The verdict leaves out the clusters that the user may not see.
    const body = entry.bodies.get(key) ?? bodyOf(describeInstallation(narrowed, shown, wording), shown, isCompressed);
    entry.bodies.set(key, body);
    return await body;
  }
}

function serialize(clusters: readonly FleetCluster[]): SerializedCluster[] {
  return clusters.map((cluster) => {
    const { name, verdict, outcomes } = cluster;
    return { name, verdict, outcomes, json: JSON.stringify(cluster) };
  });
}

async function bodyOf(head: object, clusters: readonly SerializedCluster[], isCompressed: boolean): Promise<Buffer> {
  const list = clusters.map(({ json }) => json).join(',');
  const plain = Buffer.from(`${JSON.stringify(head).slice(0, -1)},"clusters":[${list}]}`);
  return isCompressed ? await compress(plain) : plain;
}
