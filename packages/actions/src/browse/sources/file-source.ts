import { basename } from 'node:path';
import {
  EtcdOpsError,
  historyOfFile,
  keyAfter,
  openFileMoment,
  type HistoryEntry,
  type StoredMoment,
} from '@etcd-ops/core';
import type { Activity, ActivityQuery, Cluster, Timeline } from '../schemas/timeline.ts';
import type { FindMomentQuery, Moment } from '../schemas/moments.ts';
import { momentId, type ClusterSource, type OpenOptions, type StateId } from './cluster-source.ts';

export interface FileSourceOptions {
  /** The path of the plain database file. For a compressed file, this is its decompressed copy. */
  path: string;
  /** The path that the user gave. */
  shown: string;
  isTemporary: boolean;
  flags: readonly string[];
  /** First and last revision in the file. */
  compactRevision: number;
  revision: number;
}

/** The timeline number that is used for a database file. A database file has only one history, and no timestamps. */
const TIMELINE = 0;

/** Reads the keyspace at any revision in a snapshot file, or in the data directory of a stopped member. */
export class FileSource implements ClusterSource {
  readonly facts: Cluster;
  readonly flags: readonly string[];
  readonly #options: FileSourceOptions;

  constructor(options: FileSourceOptions) {
    this.#options = options;
    this.facts = { name: basename(options.shown), source: 'file', place: options.shown };
    this.flags = options.flags;
  }

  async timeline(): Promise<Timeline> {
    const { revision, compactRevision } = this.#options;
    return {
      asOf: new Date().toISOString(),
      newest: { timeline: TIMELINE, revision },
      ranges: [{ timeline: TIMELINE, from: Math.max(1, compactRevision), to: revision }],
      fulls: [],
      gaps: [],
      forks: [],
      pins: [],
    };
  }

  async activity({ from, to, steps }: ActivityQuery): Promise<Activity> {
    const none = Array.from({ length: steps }, () => 0);
    return { from, to, writes: none, deletes: none, isEstimated: false, bursts: [] };
  }

  async findMoment({ revision = this.#options.revision, time, pin, beforeDelete }: FindMomentQuery): Promise<Moment> {
    const { revision: newest, compactRevision, shown } = this.#options;
    if ((time ?? pin ?? beforeDelete) !== undefined) {
      throw new EtcdOpsError('USAGE', {
        message: {
          en: `${shown} is a snapshot file, so a state in it cannot be selected by time or by backup name`,
          zh: `${shown} 是单个文件，其中没有记录时间与固定点`,
        },
        remedy: {
          en: `Specify a revision from ${Math.max(1, compactRevision)} to ${newest}.`,
          zh: `请指定 ${Math.max(1, compactRevision)} 到 ${newest} 之间的 revision。`,
        },
      });
    }
    if (revision < Math.max(1, compactRevision) || revision > newest) {
      throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
        message: {
          en: `${shown} contains the revisions ${Math.max(1, compactRevision)} to ${newest}, not ${revision}`,
          zh: `${shown} 包含 revision ${Math.max(1, compactRevision)} 至 ${newest}，没有 ${revision}`,
        },
        remedy: { en: 'Specify a revision in that range.', zh: '请指定该范围内的 revision。' },
        facts: { path: shown, revision },
      });
    }
    return { id: momentId({ revision, timeline: TIMELINE }), timeline: TIMELINE, revision, warnings: [] };
  }

  async open({ revision }: StateId, options: OpenOptions): Promise<StoredMoment> {
    const { path, isTemporary } = this.#options;
    return await openFileMoment(path, { ...options, revision, isTemporary });
  }

  history(key: Uint8Array): AsyncIterable<HistoryEntry> {
    return historyOfFile(this.#options.path, { range: { from: key, to: keyAfter(key) } });
  }

  changesAt({ revision }: StateId): AsyncIterable<HistoryEntry> {
    return historyOfFile(this.#options.path, { range: {}, after: revision - 1, to: revision });
  }
}
