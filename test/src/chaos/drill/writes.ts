import { setTimeout as delay } from 'node:timers/promises';
import { put } from './etcd-gateway.ts';
import type { Host } from './host.ts';

const PAUSE_MS = 1_000;
const PUT_MS_MAX = 2_000;

export interface Write {
  key: string;
  clusterId: string;
}

/** The clients of the cluster: they write through every member that runs, and remember what was acknowledged, and by which cluster. */
export class Writes implements AsyncDisposable {
  readonly acknowledged: Write[] = [];
  readonly #hosts: readonly Host[];
  #count = 0;
  #isStopped = false;
  #writing: Promise<void> | undefined;

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
  }

  /** Tries one write through the next member. Returns whether it was acknowledged. */
  async next(): Promise<boolean> {
    const awake = this.#hosts.filter(({ isAwake, isForeign }) => isAwake && !isForeign);
    const host = awake[++this.#count % awake.length];
    const key = `written/${this.#count}`;
    const header = host && (await put(host.directUrl, key, 'v', PUT_MS_MAX).catch(() => undefined));
    if (header !== undefined) this.acknowledged.push({ key, clusterId: header.cluster_id });
    return header !== undefined;
  }

  /** Goes on writing until it is disposed of. */
  start(): void {
    this.#writing = this.#write();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#writing;
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      await this.next();
      await delay(PAUSE_MS);
    }
  }
}
