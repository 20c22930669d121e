import { hostname } from 'node:os';
import { join } from 'node:path';
import type { ListedBackups, LocalBacklog } from '@etcd-ops/actions/moment';
import { readBackupWriters } from '@etcd-ops/actions/restore';
import { isForbidden, isLiveWriter, Warning } from '@etcd-ops/core';
import { includeBacklog, readSetAsideProblems } from '@etcd-ops/daemon';
import { specsOfStateDir } from '../store/daemon-specs.ts';

const FORBIDDEN = {
  en: 'The daemon has crashed, and only its own user and root may read that directory.',
  zh: '守护进程已崩溃，而该目录只有它的用户和 root 才能读取。',
};

/** Adds the backlog in a state directory to the backups, or else describes why that is impossible. */
export async function readLocalBacklog(
  backups: ListedBackups,
  options: { stateDir: string; timeline: number | undefined; uploads: boolean; signal: AbortSignal },
): Promise<ListedBackups> {
  const { stateDir, signal } = options;
  if (isForbidden(join(stateDir, 'nats.json'))) {
    return { ...backups, local: await judgeUnseen(backups, stateDir, signal) };
  }
  const spec = specsOfStateDir(stateDir).find(({ name }) => name === backups.inventory.cluster);
  // Without `unstored`, the daemon has uploaded everything.
  const hasBacklog = spec !== undefined && backups.unstored !== undefined;
  const included = hasBacklog ? await includeBacklog(backups, { ...options, spec }) : backups;
  const setAside = (await readSetAsideProblems(stateDir)).flatMap((problem) =>
    problem.id === 'nats-set-aside' ? new Warning('backlogSetAside', { path: problem.facts.path }) : [],
  );
  if (setAside.length === 0) return included;
  return { ...included, local: { ...included.local, warnings: [...(included.local?.warnings ?? []), ...setAside] } };
}

/** Judges a state directory that this user may not read. A backlog is likely if the last daemon ran on this host and has crashed. */
async function judgeUnseen(
  { store, inventory }: ListedBackups,
  path: string,
  signal: AbortSignal,
): Promise<LocalBacklog | undefined> {
  const writers = await readBackupWriters(store, inventory, signal);
  const last = writers.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs).at(-1);
  if (last?.record.host !== hostname() || last.record.state !== 'writes' || isLiveWriter(last, Date.now())) {
    return undefined;
  }
  return { warnings: [], unusable: { path, timeline: last.record.timeline, why: FORBIDDEN } };
}
