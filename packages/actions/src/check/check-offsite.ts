import type { DestinationSpec } from '@etcd-ops/bus';
import {
  comparePositions,
  EtcdOpsError,
  orError,
  readInventory,
  readProofs,
  requireOwnReplica,
  restorableRanges,
  type Identities,
  type Inventory,
  type ObjectStore,
  type OpenedStore,
  type Remedy,
} from '@etcd-ops/core';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import { formatCount, revisionOfTimeline, type LocalizedText } from '@etcd-ops/texts';
import { copyLimitMs, readBackupFacts, type BackupFacts } from '@etcd-ops/health';
import { findingOfFailure, ok, skip, warn, type CheckFinding } from './check-finding.ts';
import { judgeBackups } from './judge-backups.ts';

/** The off-site store that is configured on this machine. */
export interface OffsiteStore extends Pick<DestinationSpec, 'name' | 'periodMs'> {
  open: () => Promise<OpenedStore>;
  /** True on a workstation, which knows the address of the off-site store but may have no credentials for it. */
  mayLackAccess?: boolean | undefined;
}

interface OffsiteContext {
  cluster: string;
  /** The primary store, if it could be read. */
  first: { store: ObjectStore; inventory: Inventory } | undefined;
  identities: Identities | undefined;
  nowMs: number;
  signal: AbortSignal;
}

const ABOUT = { id: 'offsite.copy', what: { en: 'off-site copy', zh: '异地副本' } };

/**
 * Checks that the off-site store is readable and undamaged, and has all backups that should have been copied by now. It writes nothing to
 * that store. A fault is only a warning, because the primary store still has the backups. The warning changes the exit code only with
 * --strict.
 * @throws EtcdOpsError CANCELLED.
 */
export async function checkOffsite(offsite: OffsiteStore, context: OffsiteContext): Promise<CheckFinding> {
  const result = await orError(async () => {
    await using store = await offsite.open();
    return await judgeCopy(store, offsite, context);
  });
  if (!(result instanceof EtcdOpsError)) return result;
  const { why, code } = findingOfFailure(result);
  if (offsite.mayLackAccess === true && (code === 'STORE_CREDENTIALS' || code === 'STORE_DENIED')) {
    return skip({
      ...ABOUT,
      why: { en: `not tested from this workstation: ${why.en}`, zh: `未在本工作站上检查：${why.zh}` },
    });
  }
  // The error's advice names the flags of the primary store, so it is replaced. The advice of STORE_EXISTS is kept: that error means
  // that the copy belongs to a different primary store.
  const remedy = {
    en: 'Check the off-site store, and its address and credentials in the settings (--offsite-bucket, --offsite-credentials-file).',
    zh: '请检查异地存储，以及设置中它的地址和凭证（--offsite-bucket、--offsite-credentials-file）。',
  };
  return warn({ ...ABOUT, ...(code === 'STORE_EXISTS' ? findingOfFailure(result) : { why, remedy, code }) });
}

/**
 * Lists the copy destinations that are recorded in the primary store but were not tested. The check does not connect to them, because an
 * address that was read from a store is not trusted.
 */
export function untestedDestinations({ record }: BackupFacts, tested: OffsiteStore | undefined): CheckFinding[] {
  const recorded = typeof record === 'object' ? parseRecordedSpec(record.spec)?.destinations : undefined;
  return (recorded ?? [])
    .filter(({ name }) => name !== tested?.name)
    .map(({ name }) => {
      const why = {
        en: `the secondary store ${name} was not tested, because this machine is not set up to read it; to test that store, run the check command with --bucket set to that store`,
        zh: `本机未设置对 ${name} 的访问，因此未检查；请用它的 --bucket 运行 check`,
      };
      return skip({ ...ABOUT, why });
    });
}

async function judgeCopy(
  store: ObjectStore,
  { name, periodMs }: OffsiteStore,
  { cluster, first, identities, nowMs, signal }: OffsiteContext,
): Promise<CheckFinding> {
  // The receipts record the last complete copy in both stores. This throws if the copy belongs to a different primary store.
  const receipts =
    first && (await requireOwnReplica({ source: first.store, target: store, cluster, destination: name, signal }));
  const [inventory, proofs] = await Promise.all([
    readInventory(store, cluster, { signal }),
    readProofs(store, cluster, { signal }),
  ]);
  const facts = await readBackupFacts(store, { inventory, proofs, decryption: { identities }, nowMs, signal });
  const withStoreName = ({ en, zh }: LocalizedText): LocalizedText => ({
    en: `${store.description}: ${en}`,
    zh: `${store.description}：${zh}`,
  });
  // Gaps are ignored while a copy is in progress. If the copy never completes, it is reported as overdue below.
  const settled = isCopyComplete(inventory) ? facts : { ...facts, later: undefined, gaps: [] };
  const damage = findDamage(settled, nowMs);
  if (damage !== undefined) {
    return warn({ ...ABOUT, why: withStoreName(damage.why), remedy: repair(name), code: damage.code! });
  }

  // `due` is the newest state that should have been copied by now.
  const due = first && newestStoredBefore(first.inventory, nowMs - copyLimitMs(periodMs));
  const copied = restorableRanges(inventory).at(-1);
  if (copied === undefined) {
    // An empty copy is normal while nothing is due, and neither store has the receipt of an earlier copy.
    const isFirstCopyPending = receipts !== undefined && (due ?? receipts.sent ?? receipts.received) === undefined;
    return isFirstCopyPending
      ? skip({ ...ABOUT, why: withStoreName({ en: 'the first copy has not been made yet', zh: '尚未进行首次复制' }) })
      : warn({
          ...ABOUT,
          why: withStoreName({ en: 'contains no backups', zh: '其中没有备份' }),
          remedy: COPY,
          code: 'NO_BACKUP',
        });
  }
  // The copy is behind if it is on an earlier timeline, or at an earlier revision of the same timeline.
  if (due !== undefined && comparePositions(due, { timeline: copied.timeline, revision: copied.to }) > 0) {
    const [has, needs] = [
      revisionOfTimeline(copied.to, copied.timeline),
      revisionOfTimeline(due.revision, due.timeline),
    ];
    const why = withStoreName({
      en: `the copy ends at revision ${has.en}, but revision ${needs.en} should have been copied by now`,
      zh: `止于 revision ${has.zh}，而 revision ${needs.zh}本应已复制`,
    });
    return warn({ ...ABOUT, why, remedy: COPY, code: 'BACKUP_STALE' });
  }
  const revision = formatCount(copied.to);
  return ok({
    ...ABOUT,
    why: withStoreName({ en: `has backups up to revision ${revision}`, zh: `备份直到 revision ${revision}` }),
  });
}

/** Checks the off-site store for damaged backup files, with the checks that are also used for the primary store. */
function findDamage(facts: BackupFacts, nowMs: number): CheckFinding | undefined {
  // Without a usable full snapshot, the usual checks report only that there is no backup. In that case, look for damaged objects directly.
  const [object] = facts.newestFull === undefined ? facts.damaged : [];
  if (object !== undefined) {
    const why = { en: `${object.key} is damaged: ${object.reason}`, zh: `${object.key} 已损坏：${object.reason}` };
    return { ...ABOUT, level: 'fail', why, code: 'OBJECT_DAMAGED' };
  }
  return judgeBackups(facts, { nowMs }).find(
    // A warning of `backup.whole` is a gap, which counts as damage too.
    ({ id, level }) =>
      (id === 'backup.whole' && level === 'warn') ||
      (['backup.whole', 'backup.key', 'backup.proof'].includes(id) && level === 'fail'),
  );
}

/**
 * Returns whether the most recent copy to the off-site store finished. Each copy run ends by writing a receipt file. A backup that is newer
 * than the receipt therefore means that a run is still in progress or was interrupted.
 */
function isCopyComplete({ timelines, receivedAtMs }: Inventory): boolean {
  return timelines.every(({ fulls, deltas }) =>
    [...fulls, ...deltas].every(({ modifiedAtMs }) => modifiedAtMs <= (receivedAtMs ?? 0)),
  );
}

/** Returns the newest state that could be restored from the backups that were uploaded before `timeMs`. */
function newestStoredBefore(inventory: Inventory, timeMs: number): { timeline: number; revision: number } | undefined {
  const timelines = inventory.timelines.map((timeline) => ({
    ...timeline,
    fulls: timeline.fulls.filter(({ modifiedAtMs }) => modifiedAtMs < timeMs),
    deltas: timeline.deltas.filter(({ modifiedAtMs }) => modifiedAtMs < timeMs),
  }));
  const range = restorableRanges({ ...inventory, timelines }).at(-1);
  return range && { timeline: range.timeline, revision: range.to };
}

const COPY: Remedy = (say) => ({
  en: `${say.command('copy')} copies the missing backups now, or reports why it cannot.`,
  zh: `${say.command('copy')} 可立即复制缺少的备份，或报告无法复制的原因。`,
});

function repair(destination: string): Remedy {
  return (say) => ({
    en: `${say.command('verify', '--destination', destination)} lists the damage. Delete damaged objects in the off-site store, and run ${say.command('copy')}.`,
    zh: `${say.command('verify', '--destination', destination)} 可列出损坏之处。请在异地存储中删除损坏的对象，然后运行 ${say.command('copy')}。`,
  });
}
