import { EtcdOpsError, isEtcdOpsError, keyText, systemClock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { compareSides, KeyMapping, readLeaseRecords, RepositorySource, type MirrorTarget } from '@etcd-ops/mirror';
import { openRepository } from '../moments/open-repository.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { formatCount, formatNumberOf, renderTable } from '../output/table.ts';
import { backupsOf } from './backups-of.ts';
import type { MirrorCommandOptions } from './mirror-command-options.ts';

const SHOWN_MAX = 40;
/** A revision is in the backups after the next delta. */
const STORED_POLL_MS = 1_000;

interface ComparedMirror {
  name: string;
  keys: EtcdKeys;
  target: MirrorTarget;
  /** At which the target was read. */
  targetRevision: number;
  signal: AbortSignal;
}

/**
 * Compares the target with the source at the revision of its checkpoint, while the mirror goes on: the target is read at one revision of its
 * own. Never writes.
 * @throws EtcdOpsError PROOF_FAILED when keys differ.
 */
export async function compareMirror(
  options: MirrorCommandOptions,
  { name, keys, target, targetRevision, signal }: ComparedMirror,
): Promise<void> {
  const checkpoint = target.checkpoint!;
  if (options.fromCluster) {
    throw new EtcdOpsError('USAGE', {
      message: 'Only backups have the source as it was at the revision of the mirror, and this mirror reads none',
      remedy: 'Let the mirror compare, and write what differs: `etcd-ops mirror compare --repair`.',
    });
  }
  if (checkpoint.copying === true || checkpoint.part !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: 'The mirror is between two states',
      remedy: 'Compare again when `mirror status` says that it follows.',
    });
  }
  const { revision, source, prefix, toPrefix, leases: mode } = checkpoint;
  await using repository = await openRepository(options, signal);
  const line = new ProgressLine(process.stderr, options.progress);
  const backups = new RepositorySource({
    ...backupsOf(repository, options, signal),
    onProgress: (phase, done, total) => line.update(phase, done, total),
  });
  const deadline = systemClock.now() + options.wait;
  const find = async (): ReturnType<RepositorySource['find']> => {
    for (;;) {
      try {
        return await backups.find({ kind: 'revision', revision, timeline: source.timeline }, { signal });
      } catch (error) {
        if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') || systemClock.now() > deadline) throw error;
        await systemClock.sleep(STORED_POLL_MS, signal);
      }
    }
  };
  await using moment = await backups.open(await find(), signal);
  const stored = await readLeaseRecords(keys, name, targetRevision);
  const records = new Map(stored.map((lease) => [lease.source, lease.id]));
  const isSameLease = (lease: bigint, there: bigint): boolean =>
    there === (lease === 0n || mode === 'none' ? 0n : records.get(lease));
  const mapping = new KeyMapping(prefix, toPrefix);
  const found: { key: string; difference: string }[] = [];
  let compared = 0;
  const onKey = (): void => void compared++;
  const sides = { moment, keys, mapping, isSameLease, targetRevision, onKey, signal };
  for await (const { key, kind } of compareSides(sides)) {
    found.push({ key: keyText(key), difference: kind });
  }
  line.clear();
  if (options.output === 'json') emitJson({ revision, compared, differences: found });
  else {
    const rows = found.slice(0, SHOWN_MAX).map(({ key, difference }) => [difference, key]);
    const more = found.length - rows.length;
    emitText(
      [
        ...(rows.length === 0 ? [] : [renderTable(['at the target', 'key'], rows)]),
        ...(more > 0 ? [`... and ${formatCount(more)} more; -o json lists all`] : []),
        `${formatNumberOf(compared, 'key')} compared at revision ${formatCount(revision)}: ${found.length === 0 ? 'all equal' : `${formatCount(found.length)} differ`}.`,
      ].join('\n'),
    );
  }
  if (found.length === 0) return;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: `${formatNumberOf(found.length, 'key')} at the target differ from the source`,
    remedy: 'Let the mirror write them again: `etcd-ops mirror compare --repair`. Skipped changes differ on purpose.',
  });
}
