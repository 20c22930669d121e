import { createHash } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, storeLocationKey, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import { FENCE_REASONS, type FenceState } from '../fence-rules.ts';

const writerStateSchema = z.object({
  writer: z.string(),
  /**
   * The number of times that this daemon has renewed its writer record in the store. If the stored record has a higher count, this state
   * directory is outdated.
   */
  count: z.number(),
  /**
   * The nonce in the writer record of a daemon process that is known to have exited. With this nonce saved, a restarted daemon need not
   * wait again to see whether that process is running.
   */
  outlived: z.string().optional(),
  /** Set if the captured changes in this daemon's NATS stream are older than the backups. The stream is then removed at the next start. */
  isOutdated: z.boolean().optional(),
  /**
   * The host name, timeline and revision that a daemon with this state directory most recently wrote into its writer record in the store.
   * If this host is a clone, `host` is the name of the original host.
   */
  wrote: z.object({ host: z.string(), timeline: z.number(), revision: z.number() }).optional(),
});
export type WriterState = z.infer<typeof writerStateSchema>;

const fencingSchema = z.object({
  /**
   * Why the host is fenced. `cloned` means that another process writes under the id of this host's daemon. `diverged` means that another
   * running daemon or fleet backs up a different history.
   */
  reason: z.enum(FENCE_REASONS),
  host: z.string(),
  at: z.string(),
  /** Always written as true, because version 0.11 lifts a fence without it. */
  isProven: z.boolean().optional(),
  /** The cluster id of the local etcd at the time when it was found to have diverged. */
  clusterId: z.string().optional(),
  /** The number of the timeline that the other active daemon writes. It is set only in the state `disputing`. */
  disputes: z.number().optional(),
});
export type Fencing = z.infer<typeof fencingSchema>;

/** Returns whether a host may write to the repository (its `FenceState`), given the content of its fence file. */
export function fenceStateOf(fencing: Fencing | undefined): FenceState {
  if (fencing === undefined) return 'free';
  return fencing.disputes === undefined ? 'fenced' : 'disputing';
}

/**
 * The contents of the fence files that could not be written, by path. A fence file blocks a host from writing to the repository. The
 * contents are kept in memory, so that the host stays blocked even if its disk is full.
 */
const UNSAVED_FENCES = new Map<string, Fencing>();

/**
 * Reads and writes two files in the state directory. The fence file blocks this host from writing to the repository, and the state file
 * records what this host has written there. Each combination of store and cluster name has its own pair of files.
 */
export class FenceFiles {
  /**
   * The path of the fence file. While the file exists, nothing is written to the repository. An administrator may remove the file at any
   * time.
   */
  readonly fencePath: string;
  readonly statePath: string;
  readonly #cluster: string;

  constructor(stateDir: string, { name, store }: Pick<ClusterSpec, 'name' | 'store'>) {
    const id = createHash('sha256')
      .update(`${storeLocationKey(store)} ${name}`)
      .digest('hex')
      .slice(0, 12);
    this.fencePath = resolve(stateDir, `fenced-${id}.json`);
    this.statePath = resolve(stateDir, `writer-${id}.json`);
    this.#cluster = name;
  }

  /** Treats an unreadable state file as absent, because a full disk or a crash may remove that file at any time. */
  async readState(): Promise<WriterState | undefined> {
    return await readJson(this.statePath, writerStateSchema).catch(() => undefined);
  }

  /**
   * Saves the state file, and never fails. If the file cannot be written, its old version is removed. If the outdated version remained, the
   * daemon would later conclude that the disk had been reverted to an older image.
   */
  async saveState(state: WriterState): Promise<void> {
    await writeFileAtomic(this.statePath, Buffer.from(JSON.stringify(state)))
      .catch(() => rm(this.statePath, { force: true }))
      .catch(() => undefined);
  }

  async updateState(change: Partial<Pick<WriterState, 'wrote' | 'isOutdated'>>): Promise<void> {
    const state = await this.readState();
    if (state !== undefined) await this.saveState({ ...state, ...change });
  }

  /**
   * Deletes the note that this host has written to the repository. Afterwards, this host is not treated as a formerly active host that
   * another host has replaced.
   */
  async forgetOwnWrites(): Promise<void> {
    await this.updateState({ wrote: undefined });
  }

  /**
   * Returns the content of the fence file, or undefined if this host is not fenced.
   * @throws EtcdOpsError FENCE_UNREADABLE. It is then unknown whether the host is fenced, so the caller must neither write to the repository
   * nor discard the backlog.
   */
  async readFencing(): Promise<Fencing | undefined> {
    const [cluster, path] = [this.#cluster, this.fencePath];
    try {
      return UNSAVED_FENCES.get(path) ?? (await readJson(path, fencingSchema));
    } catch (cause) {
      const reason = (cause as NodeJS.ErrnoException).code;
      throw new EtcdOpsError('FENCE_UNREADABLE', {
        message: `The fence file ${path} cannot be read (${reason}), so the host ${hostname()} writes nothing to the repository ${cluster}`,
        facts: { cluster, path, ownHost: hostname() },
      });
    }
  }

  /** Returns why this host may not write, if it is fenced. @throws EtcdOpsError FENCE_UNREADABLE. */
  async readRefusal(): Promise<EtcdOpsError | undefined> {
    const fencing = await this.readFencing();
    return fencing && this.refusal(fencing);
  }

  /** Writes the fence file. If that fails, the fence is kept in memory. */
  async fence(fencing: Fencing): Promise<void> {
    await writeFileAtomic(this.fencePath, Buffer.from(JSON.stringify(fencing))).then(
      () => UNSAVED_FENCES.delete(this.fencePath),
      () => UNSAVED_FENCES.set(this.fencePath, fencing),
    );
  }

  async release(): Promise<void> {
    UNSAVED_FENCES.delete(this.fencePath);
    await rm(this.fencePath, { force: true });
  }

  /** Builds the error with which a fenced host's writes are refused. */
  refusal({ reason, host, at, disputes }: Fencing): EtcdOpsError {
    const [cluster, path, ownHost] = [this.#cluster, this.fencePath, hostname()];
    const why = {
      cloned: {
        en: `the daemon on ${host} uses the same daemon id, so one of the two hosts is a clone`,
        zh: `${host} 上的守护进程使用相同的守护进程 ID，因此两台主机中有一台是克隆`,
      },
      diverged: {
        en: `the history of the etcd on ${ownHost} has diverged from the history that the daemon on ${host} backs up`,
        zh: `其 etcd 的历史与 ${host} 上的守护进程所备份的历史已分叉`,
      },
    }[reason];
    return new EtcdOpsError('REPOSITORY_IN_USE', {
      message: {
        en: `The host ${ownHost} is fenced (blocked) and writes nothing to the repository ${cluster}: ${why.en}`,
        zh: `主机 ${ownHost} 已被隔离，不会向仓库 ${cluster} 写入任何内容：${why.zh}`,
      },
      remedy: (say) =>
        disputes !== undefined
          ? {
              en: `Another host has taken over the repository. The etcd histories of the two hosts have diverged, and you must choose one. Until you do, ${ownHost} backs up to the directory displaced-${disputes}. Run ${say.command('status')} to see the command for each choice.`,
              zh: `另一台主机已接管该仓库。在您从两个历史中做出选择之前，${ownHost} 会备份到目录 displaced-${disputes}。请运行 ${say.command('status')} 查看用于选择的命令。`,
            }
          : {
              en: `If ${ownHost} is a clone, stop its daemon or give it a different --cluster-name. If ${ownHost} runs the real cluster, stop the daemon on ${host}, and then delete ${path}.`,
              zh: `若 ${ownHost} 是克隆，请停止其守护进程，或用 --cluster-name 为它另起名称。若 ${ownHost} 上运行的才是真正的集群，请先停止 ${host} 上的守护进程，再删除 ${path}。`,
            },
      facts: { cluster, host, ownHost, path, at },
      isFinal: true,
    });
  }
}

/**
 * Reads a JSON file, and treats a missing or invalid file as absent. The files are replaced atomically, so a reader never sees a partly
 * written file.
 * @throws every other error of the file system.
 */
async function readJson<Value>(path: string, schema: z.ZodType<Value>): Promise<Value | undefined> {
  try {
    return schema.safeParse(JSON.parse(await readFile(path, 'utf8'))).data;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (error instanceof SyntaxError || code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw error;
  }
}
