import { join } from 'node:path';
import { manifest, type Status } from '../operator/installed-chart.ts';
import { localVolume } from './node-settings.ts';
import type { Platform } from './platform.ts';
import { tenantEtcd } from './tenant-objects.ts';

/** One transaction writes a folder, and etcd takes requests of up to 1.5 MiB. */
const FOLDER = { bytesMax: 1_000_000, keysMax: 5_000 };

/** A namespace with the StatefulSet `etcd` of one member. Its steps can be repeated on a node that stays up. */
export class FilledTenant {
  readonly namespace: string;
  readonly backup: string;
  readonly #platform: Platform;

  constructor(platform: Platform, namespace: string) {
    this.#platform = platform;
    this.namespace = namespace;
    this.backup = `${namespace}/etcdbackups/etcd`;
  }

  /** With `volumeMib`, the member gets a file system of that size. */
  async start({ volumeMib }: { volumeMib?: number } = {}): Promise<void> {
    const { namespace } = this;
    await this.#platform.addTenant(namespace);
    const storage = `${volumeMib ?? 8_192}Mi`;
    if (volumeMib !== undefined) {
      const { node } = this.#platform;
      const path = `/var/volumes/${namespace}`;
      await node.shell(`mount --mkdir -t tmpfs -o size=${volumeMib}m tmpfs ${path}`);
      await node.apply(localVolume(path, { capacity: { storage }, claimRef: { namespace, name: 'data-etcd-0' } }));
    }
    // With ten million keys, etcd's garbage would otherwise come near the limit of its container.
    const variables = { ETCD_MAX_TXN_OPS: String(FOLDER.keysMax), GOMEMLIMIT: '8GiB' };
    await this.apply(...tenantEtcd({ namespace, name: 'etcd', replicas: 1, variables, memory: '10Gi', storage }));
    await this.#platform.untilMembersReady(namespace, 1);
  }

  async fill(databaseBytes: number, valueBytes: number): Promise<void> {
    const [pod] = await this.#platform.podsOf(this.namespace, 'app=etcd');
    const keys = Math.min(FOLDER.keysMax, Math.floor(FOLDER.bytesMax / valueBytes));
    await this.#platform.node.shell(
      `"$NODE" "$MAIN" http://${pod!.status.podIP}:2379 ${databaseBytes} ${valueBytes} ${keys}`,
      {
        variables: { NODE: process.execPath, MAIN: join(import.meta.dirname, 'fill-etcd-main.ts') },
      },
    );
  }

  async apply(...objects: object[]): Promise<void> {
    await this.#platform.apply(this.namespace, ...objects);
  }

  async etcdctl(words: string): Promise<string> {
    return await this.#platform.etcdctl(`${this.namespace}/etcd-0`, words);
  }

  /** Returns the number of all bulk keys, and a hash of the keys and values below a prefix. */
  async contentOf(prefix: string): Promise<string[]> {
    return [
      await this.etcdctl('get /bulk/ --prefix --count-only --write-out=fields | grep Count'),
      await this.etcdctl(`get ${prefix} --prefix | sha256sum`),
    ];
  }

  /** Lists the data directory from the node, because etcd's image has no `ls`. */
  async folders(): Promise<string> {
    const volume = `$(kubectl -n ${this.namespace} get pvc/data-etcd-0 -o 'jsonpath={.spec.volumeName}')`;
    return await this.#platform.node.shell(`ls /var/volumes/${volume}/data`);
  }

  /** Writes a key, and returns its revision once the backups can restore it. */
  async store(key: string, value: string): Promise<number> {
    const revision = await this.#platform.put(this.namespace, key, value);
    await this.#platform.untilStored(this.namespace, revision);
    return revision;
  }

  /** Creates a task, and returns its resource. */
  async createTask(spec: object): Promise<string> {
    const name = `${Object.keys(spec)[0]!.toLowerCase()}-${Date.now().toString(36)}`;
    await this.apply(manifest('EtcdTask', name, { backupName: 'etcd', ...spec }));
    return `${this.namespace}/etcdtasks/${name}`;
  }

  /** Runs a task to its end, and approves its plan if it has one. */
  async run(spec: object, end: 'Succeeded' | 'Failed' = 'Succeeded'): Promise<Status> {
    const task = await this.createTask(spec);
    const { phase } = await this.#platform.until(task, (now) => now.phase === 'AwaitingApproval' || now.phase === end);
    if (phase !== end) await this.#platform.approve(task);
    return await this.#platform.untilPhase(task, end);
  }

  /** Waits until the backup is ready. It accepts any reason, because near the quota the reason is `AlmostFull`. */
  async untilReady(): Promise<void> {
    await this.#platform.until(this.backup, ({ conditions = [] }) =>
      conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
    );
  }

  /** Waits until a condition of the backup has this text, and returns the messages of all. */
  async untilTold(text: string): Promise<string> {
    const told = ({ conditions = [] }: Status): string => conditions.map(({ message }) => message).join('\n');
    return told(await this.#platform.until(this.backup, (status) => told(status).includes(text)));
  }
}
