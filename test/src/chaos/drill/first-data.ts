import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { runEtcdutl, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { memberNames } from './draw-round.ts';
import { put } from './etcd-gateway.ts';
import type { Host } from './host.ts';

const SOUND = 'sound-value';
/** A member with the fault `behind` is missing the key that has its name, and all later keys. */
const MISSED = memberNames(5).map((name) => `missed/${name}`);
/** What every cluster holds when a round begins. */
export const FIRST_PAIRS: ReadonlyMap<string, string> = new Map([
  ['price', SOUND],
  ...MISSED.map((key) => [key, 'v'] as const),
]);

/**
 * Makes the data directories with which rounds begin, by etcd's own restore. Such a cluster has no raft log from its first entry on, so
 * a new member copies the leader's database, as in every cluster that is not new.
 */
export class FirstData implements AsyncDisposable {
  readonly #scratch = tempDir('etcd-ops-drill-');
  readonly #saved = new Map<string, Promise<void>>();

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#scratch.remove();
  }

  async write(host: Host, version: string, state: 'sound' | 'damaged' | 'behind'): Promise<void> {
    if (!this.#saved.has(version)) this.#saved.set(version, this.#save(version));
    await this.#saved.get(version);
    const { initialCluster, token } = host.membership!;
    await runEtcdutl(
      { version },
      'snapshot',
      'restore',
      this.#scratch.file(`${version}-${state === 'behind' ? `before-${host.name}` : 'whole'}.db`),
      `--name=${host.name}`,
      `--data-dir=${host.dataDir}`,
      `--initial-cluster=${initialCluster}`,
      `--initial-cluster-token=${token}`,
      `--initial-advertise-peer-urls=${host.peerUrl}`,
    );
    if (state !== 'damaged') return;
    // Damage each member differently, because identical damage on a majority would be indistinguishable from intact data.
    const database = join(host.dataDir, 'member', 'snap', 'db');
    const wrong = `wrong-at-${host.name}`.padEnd(SOUND.length, '-');
    await writeFile(database, (await readFile(database, 'latin1')).replaceAll(SOUND, wrong), 'latin1');
  }

  async #save(version: string): Promise<void> {
    await using etcd = await startEtcd({ version });
    await put(etcd.endpoint, 'price', SOUND, 60_000);
    for (const key of MISSED) {
      await etcd.etcdctl('snapshot', 'save', this.#scratch.file(`${version}-before-${basename(key)}.db`));
      await put(etcd.endpoint, key, 'v', 60_000);
    }
    await etcd.etcdctl('snapshot', 'save', this.#scratch.file(`${version}-whole.db`));
  }
}
