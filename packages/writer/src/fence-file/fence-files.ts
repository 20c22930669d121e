import { createHash } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, storePlace, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';

const writerStateSchema = z.object({
  writer: z.string(),
  /** Counter of this daemon's renewals of its writer record. A higher count in the store means that this directory is outdated. */
  count: z.number(),
  /** The nonce of a writer record whose process is known to have ended, so that a restart need not wait for it again. */
  outlived: z.string().optional(),
  /** The event stream is older than the repository, and is removed at the next start. */
  isOutdated: z.boolean().optional(),
  /** What the last record of an active writer on this directory said. On a clone, `host` is the name of its original. */
  wrote: z.object({ host: z.string(), timeline: z.number(), revision: z.number() }).optional(),
});
export type WriterState = z.infer<typeof writerStateSchema>;

const fencingSchema = z.object({
  /** `cloned`: another process writes under this id. `diverged`: a living writer stores another history. */
  reason: z.enum(['cloned', 'diverged']),
  host: z.string(),
  at: z.string(),
  /** It is absent in the files of 0.6, which also fenced on suspicion. */
  isProven: z.boolean().optional(),
  /** The id of the etcd that had diverged. */
  clusterId: z.string().optional(),
  /** The rival's timeline, while this host disputes it. */
  disputes: z.number().optional(),
});
export type Fencing = z.infer<typeof fencingSchema>;

/** The fences that could not be saved, by their paths. A full disk must not lift them. */
const UNSAVED = new Map<string, Fencing>();

/**
 * The files in the state directory that record whether this daemon may write to a repository. Each pair of store and cluster name has its
 * own.
 * A daemon is fenced when it finds that it may run on a cloned host, so that it cannot mix a second history into the backups.
 */
export class FenceFiles {
  /** While this file exists, nothing is written to the repository. An administrator may remove it at any time. */
  readonly fencePath: string;
  readonly #statePath: string;
  readonly #cluster: string;

  constructor(stateDir: string, { name, store }: Pick<ClusterSpec, 'name' | 'store'>) {
    const id = createHash('sha256')
      .update(`${storePlace(store)} ${name}`)
      .digest('hex')
      .slice(0, 12);
    this.fencePath = resolve(stateDir, `fenced-${id}.json`);
    this.#statePath = resolve(stateDir, `writer-${id}.json`);
    this.#cluster = name;
  }

  async readState(): Promise<WriterState | undefined> {
    return await readJson(this.#statePath, writerStateSchema);
  }

  /** Never fails. A state that cannot be saved is removed, because an old one would look like a reverted disk. */
  async saveState(state: WriterState): Promise<void> {
    await writeFileAtomic(this.#statePath, Buffer.from(JSON.stringify(state)))
      .catch(() => rm(this.#statePath, { force: true }))
      .catch(() => undefined);
  }

  async updateState(change: Partial<Pick<WriterState, 'wrote' | 'isOutdated'>>): Promise<void> {
    const state = await this.readState();
    if (state !== undefined) await this.saveState({ ...state, ...change });
  }

  async readFencing(): Promise<Fencing | undefined> {
    return UNSAVED.get(this.fencePath) ?? (await readJson(this.fencePath, fencingSchema));
  }

  /** Returns why this host may not write, if it is fenced. */
  async readRefusal(): Promise<EtcdOpsError | undefined> {
    const fencing = await this.readFencing();
    return fencing && this.refusal(fencing);
  }

  async fence(fencing: Fencing): Promise<void> {
    await writeFileAtomic(this.fencePath, Buffer.from(JSON.stringify(fencing))).then(
      () => UNSAVED.delete(this.fencePath),
      () => UNSAVED.set(this.fencePath, fencing),
    );
  }

  async release(): Promise<void> {
    UNSAVED.delete(this.fencePath);
    await rm(this.fencePath, { force: true });
  }

  refusal({ reason, host, at, disputes }: Fencing): EtcdOpsError {
    const [cluster, path, own] = [this.#cluster, this.fencePath, hostname()];
    const why = {
      cloned: {
        en: `the daemon on ${host} writes under the same id, so one of the two hosts is a clone`,
        zh: `${host} 上的守护进程使用同一 id 写入，两台主机中有一台是克隆`,
      },
      diverged: {
        en: `its etcd has another history than the one that the daemon on ${host} stores`,
        zh: `其 etcd 的历史与 ${host} 上的守护进程所保存的不同`,
      },
    }[reason];
    return new EtcdOpsError('REPOSITORY_IN_USE', {
      message: {
        en: `The host ${own} writes nothing to the repository ${cluster}: ${why.en}`,
        zh: `主机 ${own} 不会向仓库 ${cluster} 写入任何内容：${why.zh}`,
      },
      remedy: (say) =>
        disputes !== undefined
          ? {
              en: `It was displaced, and backs up to the folder displaced-${disputes} meanwhile. ${say.command('status')} prints the command that settles this.`,
              zh: `它已被取代，其间备份到目录 displaced-${disputes}。${say.command('status')} 会给出用于裁定的命令。`,
            }
          : {
              en: `If ${own} is a clone, stop its daemon or give it a --cluster-name of its own. If it has the real cluster, stop the daemon on ${host}, and then remove ${path}.`,
              zh: `若 ${own} 是克隆，请停止其守护进程，或用 --cluster-name 为它另起名称。若它才是真正的集群，请先停止 ${host} 上的守护进程，再删除 ${path}。`,
            },
      facts: { cluster, host, ownHost: own, path, at },
      isFinal: true,
    });
  }
}

/** The files are replaced atomically, so one that cannot be read counts as absent. */
async function readJson<Value>(path: string, schema: z.ZodType<Value>): Promise<Value | undefined> {
  try {
    return schema.parse(JSON.parse(await readFile(path, 'utf8')));
  } catch {
    return undefined;
  }
}
