import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { Fleet } from '@etcd-ops/http-api';
import { describeFleet, type Wording } from './describe-fleet.ts';
import type { FleetReports } from './fleet-lines.ts';

const compress = promisify(gzip);

interface SerializedFleet extends Omit<Fleet, 'clusters'> {
  /** The JSON of each cluster, in the order of the list. */
  clusters: readonly (readonly [name: string, json: string])[];
}

interface CacheEntry {
  /** The serialised list for each language. */
  written: Map<string, Promise<SerializedFleet>>;
  /** The response bodies, by language, encoding and visible clusters. */
  bodies: Map<string, Promise<Buffer>>;
}

export interface FleetResponseOptions {
  /** Returns whether the user may see a cluster. */
  maySee: (name: string) => boolean;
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
    const { maySee, isCompressed } = options;
    const entry: CacheEntry = this.#entries.get(reports) ?? { written: new Map(), bodies: new Map() };
    this.#entries.set(reports, entry);
    const serializing = entry.written.get(language) ?? describeFleet(reports, wording).then(serialize);
    entry.written.set(language, serializing);
    const written = await serializing;
    const visible = written.clusters.map(([name]) => maySee(name));
    const key = `${language} ${isCompressed} ${visible.map(Number).join('')}`;
    const body = entry.bodies.get(key) ?? bodyOf(written, visible, isCompressed);
    entry.bodies.set(key, body);
    return await body;
  }
}

function serialize({ clusters, ...head }: Fleet): SerializedFleet {
  return { ...head, clusters: clusters.map((cluster) => [cluster.name, JSON.stringify(cluster)]) };
}

async function bodyOf(
  { clusters, ...head }: SerializedFleet,
  visible: readonly boolean[],
  isCompressed: boolean,
): Promise<Buffer> {
  const shown = clusters.flatMap(([, json], index) => (visible[index] === true ? json : []));
  const plain = Buffer.from(`${JSON.stringify(head).slice(0, -1)},"clusters":[${shown.join(',')}]}`);
  return isCompressed ? await compress(plain) : plain;
}
