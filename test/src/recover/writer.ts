import { setTimeout as delay } from 'node:timers/promises';
import { openEtcd3, type EtcdAccess, type EtcdMember } from '@etcd-ops/etcd-client';
import { eventually } from '@etcd-ops/test-kit';

const PAUSE_MS = 50;
/** A request to a member that is cut off may otherwise wait for ever. */
const PUT_MS_MAX = 3_000;

/** Writes one key after the other through all failures, and remembers those that etcd acknowledged. */
export class Writer implements AsyncDisposable {
  readonly #acknowledged: string[] = [];
  readonly #client: Awaited<ReturnType<typeof openEtcd3>>;
  readonly #done: Promise<void>;
  #isStopped = false;

  static async start(access: EtcdAccess): Promise<Writer> {
    return new Writer(await openEtcd3(access));
  }

  private constructor(client: Awaited<ReturnType<typeof openEtcd3>>) {
    this.#client = client;
    this.#done = this.#write();
  }

  /** Resolves once another write was acknowledged. */
  async next(): Promise<void> {
    const before = this.#acknowledged.length;
    await eventually(() => this.#acknowledged.length > before + 1);
  }

  /**
   * Overwrites a large value until the member reports the alarm NOSPACE. The error of a write is no sure sign of it, because etcd3 then
   * opens its circuit breaker and fails with that instead.
   */
  async fill(member: EtcdMember): Promise<void> {
    const value = 'x'.repeat(700_000);
    await eventually(async () => {
      await this.#client
        .put('large')
        .value(value)
        .options({ deadline: Date.now() + PUT_MS_MAX })
        .catch(() => undefined);
      return (await member.alarmList()).some(({ kind }) => kind === 'NOSPACE');
    });
  }

  /** Returns the keys of all acknowledged writes. */
  async stop(): Promise<readonly string[]> {
    this.#isStopped = true;
    await this.#done;
    return this.#acknowledged;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    this.#client.close();
  }

  async #write(): Promise<void> {
    for (let count = 0; !this.#isStopped; count++) {
      const key = `w/${count}`;
      const isDone = await this.#client
        .put(key)
        .value('x')
        .options({ deadline: Date.now() + PUT_MS_MAX })
        .then(
          () => true,
          () => false,
        );
      if (isDone) this.#acknowledged.push(key);
      await delay(PAUSE_MS);
    }
  }
}
