import { EtcdOpsError, isEtcdOpsError, keyText, retry, systemClock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { ComparedCluster, RepositorySource, type ComparedState } from '@etcd-ops/mirror';
import {
  compareSides,
  FOREGROUND_SHARE,
  KeyMapping,
  readLeaseRecords,
  type Checkpoint,
  type MirrorTarget,
} from '@etcd-ops/actions';
import { openRepository } from '../moments/open-repository.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { formatNumberOf, renderTable, terminalLanguage } from '@etcd-ops/messages';
import { backupsOf } from './backups-of.ts';
import type { MirrorCommandOptions } from './mirror-command-options.ts';
import { MIRROR_TEXTS } from './mirror-texts.ts';
import { openSource } from './open-target.ts';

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
  if (checkpoint.copying === true || checkpoint.part !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: 'The mirror is between two states',
      facts: { ofMirror: 'mixed' },
      remedy: 'Compare again when `mirror status` says that it follows.',
    });
  }
  const { revision, prefix, toPrefix, leases: mode } = checkpoint;
  const mapping = new KeyMapping(prefix, toPrefix);
  const line = new ProgressLine(process.stderr, options.progress);
  await using opened = new AsyncDisposableStack();
  const source = { checkpoint, mapping, line, opened, signal };
  const moment = opened.use(await (options.fromCluster ? stateOfCluster : stateOfBackups)(options, source));
  const stored = await readLeaseRecords(keys, name, targetRevision);
  const records = new Map(stored.map((lease) => [lease.source, lease.id]));
  const isSameLease = (lease: bigint, there: bigint): boolean =>
    there === (lease === 0n || mode === 'none' ? 0n : records.get(lease));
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
    const texts = MIRROR_TEXTS[terminalLanguage()];
    const rows = found.slice(0, SHOWN_MAX).map(({ key, difference }) => [texts.word(difference), key]);
    const more = found.length - rows.length;
    emitText(
      [
        ...(rows.length === 0 ? [] : [renderTable([texts.word('at the target'), 'key'], rows)]),
        ...(more > 0 ? [`${texts.more(more)}; ${texts.word('-o json lists all')}`] : []),
        texts.compared(compared, revision, found.length),
      ].join('\n'),
    );
  }
  if (found.length === 0) return;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: `The target differs from the source in ${formatNumberOf(found.length, 'key')}`,
    facts: { ofMirror: 'differs', count: found.length },
    remedy:
      'Let the mirror write them again: `etcd-ops mirror compare --repair`. That also writes the changes that were skipped.',
  });
}

interface WantedState {
  checkpoint: Checkpoint;
  mapping: KeyMapping;
  line: ProgressLine;
  /** Gets what has to stay open as long as the state. */
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

async function stateOfBackups(
  options: MirrorCommandOptions,
  { checkpoint: { revision, source }, line, opened, signal }: WantedState,
): Promise<ComparedState> {
  const backups = new RepositorySource({
    ...backupsOf(opened.use(await openRepository(options, signal)), options, signal),
    onProgress: (phase, done, total) => line.update(phase, done, total),
  });
  const point = await retry(() => backups.find({ kind: 'revision', revision, timeline: source.timeline }, { signal }), {
    signal,
    deadlineMs: options.wait,
    delayMsMax: STORED_POLL_MS,
    shouldRetry: (error) => isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE'),
  });
  return await backups.open(point, signal);
}

async function stateOfCluster(
  options: MirrorCommandOptions,
  { checkpoint, mapping: { prefix }, opened, signal }: WantedState,
): Promise<ComparedState> {
  const { keys } = opened.use(await openSource(options, signal));
  const cluster = new ComparedCluster(keys, { prefix, share: FOREGROUND_SHARE, clock: systemClock });
  const point = await cluster.find(checkpoint);
  if (point !== undefined) return await cluster.open(point, signal);
  throw new EtcdOpsError('ETCD_COMPACTED', {
    message: `The source compacted revision ${checkpoint.revision}, at which the target is`,
    facts: { ofMirror: 'position-compacted', position: checkpoint.revision },
    remedy: 'Start or resume the mirror, and compare when it follows again.',
  });
}
