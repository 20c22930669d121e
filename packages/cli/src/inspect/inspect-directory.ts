import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  distinctWarnings,
  EtcdOpsError,
  type InspectedMember,
  inspectMember,
  inspectWal,
  isEtcdOpsError,
  listWalSegments,
} from '@etcd-ops/core';
import { databaseInUse } from './database-in-use.ts';
import { inspectChanges, isSetAside } from './inspect-changes.ts';
import { hex, type InspectContext, type Inspection } from './inspection.ts';
import { snapFacts, snapWarnings, storeFacts, storeWarnings, walFacts, walWarnings } from './store-facts.ts';

const WAL_SEGMENT = /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/;

/** Inspects an etcd data directory, its `member` folder, a folder of WAL segments, or changes that a daemon has set aside. */
export async function inspectDirectory(
  path: string,
  context: InspectContext & { walDir?: string | undefined },
): Promise<Inspection> {
  if (isSetAside(path)) return await inspectChanges(path, context);
  const names = readdirSync(path);
  if (names.some((name) => WAL_SEGMENT.test(name))) return await inspectLog(path, context);
  const isMember = basename(resolve(path)) === 'member' && names.some((name) => name === 'snap' || name === 'wal');
  const dataDir = isMember ? dirname(resolve(path)) : path;
  return describeDataDir(await inspectMember({ ...context, dataDir }), dataDir);
}

async function inspectLog(path: string, { signal }: InspectContext): Promise<Inspection> {
  const base = { kind: 'wal', facts: {}, warnings: [], damages: [] };
  try {
    const wal = await inspectWal(listWalSegments(path), signal);
    return { ...base, facts: walFacts(wal), warnings: walWarnings(wal) };
  } catch (error) {
    // Exit code 4 means damaged data, which is a result to report and not a failure of the inspection.
    if (!isEtcdOpsError(error) || error.exitCode !== 4) throw error;
    return { ...base, damages: [error] };
  }
}

function describeDataDir({ state, store, wal, snapshot, damages }: InspectedMember, dataDir: string): Inspection {
  requireStoppedDataDir(state, dataDir);
  // Damage within one part of the data directory is reported with that part. Only inconsistencies between the parts are added here.
  const contradictions =
    state.kind === 'broken' && !damages.some(({ code }) => code === state.damage)
      ? [new EtcdOpsError('DATA_DIR_BROKEN', { message: `${dataDir}: ${state.reason}` })]
      : [];
  const identity =
    state.kind === 'healthy'
      ? {
          memberId: hex(state.facts.memberId),
          clusterId: hex(state.facts.clusterId),
          entriesAhead: state.facts.entriesAhead,
          ...(state.facts.startRevision === undefined ? {} : { startRevision: state.facts.startRevision }),
        }
      : {};
  return {
    kind: 'data directory',
    facts: {
      ...identity,
      ...(store === undefined ? {} : storeFacts(store)),
      ...(wal === undefined ? {} : { wal: walFacts(wal) }),
      ...(snapshot === undefined ? {} : { raftSnapshot: snapFacts(snapshot) }),
    },
    warnings: distinctWarnings([
      // Omit the warning about an incomplete final WAL record, because the inspection of the WAL already reports it.
      ...(state.kind === 'healthy' ? state.warnings.filter(({ id }) => id !== 'logEndTorn') : []),
      ...(store === undefined ? [] : storeWarnings(store)),
      ...(wal === undefined ? [] : walWarnings(wal)),
      ...(snapshot === undefined ? [] : snapWarnings(snapshot)),
    ]),
    damages: [...damages, ...contradictions],
  };
}

/** @throws EtcdOpsError for a path that cannot be inspected as a data directory. */
function requireStoppedDataDir(state: InspectedMember['state'], dataDir: string): void {
  if (state.kind === 'missing') {
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: { en: `${dataDir} is empty`, zh: `${dataDir} 是空的` },
      remedy: { en: 'Check the path.', zh: '请检查路径。' },
    });
  }
  if (state.kind === 'running') {
    throw databaseInUse(state, {
      en: 'Stop that etcd first, or inspect a snapshot of it (`etcdctl snapshot save`).',
      zh: '请先停止该 etcd，或检查它的快照（`etcdctl snapshot save`）。',
    });
  }
  if (state.kind === 'foreign') {
    const isRepository = statSync(join(dataDir, 'cluster.json'), { throwIfNoEntry: false })?.isFile() === true;
    throw new EtcdOpsError('DATA_DIR_FOREIGN', {
      message: {
        en: `${dataDir} is not an etcd data directory: ${state.reason}`,
        zh: `${dataDir} 不是 etcd 的数据目录`,
      },
      remedy: isRepository
        ? {
            en: 'This directory is a backup repository. Use `etcd-ops list` or `etcd-ops info` to view it.',
            zh: '它是备份仓库：可用 `etcd-ops list` 与 `etcd-ops info` 查看。',
          }
        : {
            en: 'Specify a data directory (which contains the folder `member`), or a single file.',
            zh: '请指定数据目录（其中有 `member`），或单个文件。',
          },
    });
  }
}
