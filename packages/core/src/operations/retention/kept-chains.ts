import { chains, type Chain } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { FullEntry, Inventory } from '../../repository/inventory.ts';
import { unusableObjects } from '../../repository/proofs/proof-doubts.ts';
import type { PinnedPoint, ProvenState, RetentionOptions } from './retention-options.ts';
import type { RetentionCode } from './retention-decision.ts';
import type { RetentionPolicy } from './policy.ts';
import { wantedFulls, type RetentionClock } from './wanted-fulls.ts';
import { windowNeeds, type WindowNeed } from './window.ts';
import { contestedFulls } from '../../repository/histories/contested-fulls.ts';

/** If no new backups arrive, the hourly, daily and other calendar rules treat time as stopped this long after the newest backup. */
const CALENDAR_STOPS_MS = 86_400_000;

/** What retention keeps of one timeline: the full snapshots, each with a reason, and the revision ranges whose deltas are needed. */
export interface KeptChains {
  chains: readonly Chain[];
  fulls: ReadonlyMap<string, { code: RetentionCode; reason: string }>;
  /** The revision ranges after full snapshots whose deltas are kept, each with the reason. */
  spans: { first: number; last: number; code: RetentionCode; reason: string }[];
  window: WindowNeed | undefined;
  /** True if this timeline has ended, because a later timeline has a full snapshot. */
  isClosed: boolean;
}

/** Selects, for each timeline, the full snapshots that retention keeps and the revisions whose deltas they need. */
export function keptChains(
  inventory: Inventory,
  policy: RetentionPolicy,
  options: RetentionOptions,
): Map<number, KeptChains> {
  const chainsOf = new Map(inventory.timelines.map((timeline) => [timeline.timeline, chains(timeline)]));
  const allFulls = inventory.timelines.flatMap(({ fulls }) => fulls);
  const lastWithFull = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const newestChain = chainsOf.get(lastWithFull?.timeline ?? 0)?.at(-1);
  const clock = clockOf(inventory, options.nowMs);
  // Interim snapshots are not counted, or they would displace older snapshots, and a busy cluster would keep less history than a quiet one.
  const counted = allFulls.filter(({ manifest }) => manifest.interim !== true);
  const wanted = wantedFulls(
    counted.map((full) => ({ key: full.key, reachedMs: reachedMsOf(full) })),
    policy,
    clock,
  );
  const fullKeys = new Set(allFulls.map(({ key }) => key));
  const unusable = unusableObjects(inventory);
  const required: RequiredFulls = {
    newest: newestChain?.full.key,
    newestTrusted: allFulls.findLast(({ key }) => !unusable.has(key))?.key,
    newestCounted: counted.at(-1)?.key,
    // The first verified chain whose full snapshot still exists.
    proven: options.proven?.find(({ record }) => fullKeys.has(record.full)),
    wanted,
    hosts: newestHostFiles(allFulls),
  };
  // The window prefers to start from a full snapshot that is kept anyway.
  const keptWithoutWindow = new Set(
    [...wanted.keys(), required.newest, required.proven?.record.full].filter((key) => key !== undefined),
  );
  const windowMs = policy.windowMs;
  const needs =
    windowMs > 0
      ? windowNeeds(inventory, chainsOf, { startMs: clock.agingMs - windowMs, windowMs, keptFulls: keptWithoutWindow })
      : new Map<number, WindowNeed>();
  return new Map(
    inventory.timelines.map(({ timeline, ...backups }) => {
      const timelineChains = chainsOf.get(timeline)!;
      const window = needs.get(timeline);
      const pins = (options.pins ?? []).filter((pin) => pin.timeline === timeline);
      const kept = keptOf(timelineChains, required, {
        window,
        pins,
        withBase: policy.deltaRetention === 'with-base',
        contested: contestedFulls(backups, inventory.writers),
      });
      return [
        timeline,
        { ...kept, chains: timelineChains, window, isClosed: timeline < (lastWithFull?.timeline ?? 0) },
      ];
    }),
  );
}

/** The keys of the full snapshots that must be kept, by reason. `wanted` maps each that the policy selects to its rule's description. */
interface RequiredFulls {
  newest: string | undefined;
  /** The newest full snapshot that has not failed a verification. */
  newestTrusted: string | undefined;
  /** The newest full snapshot, ignoring interim full snapshots. */
  newestCounted: string | undefined;
  proven: ProvenState | undefined;
  wanted: ReadonlyMap<string, string>;
  /** The hosts whose newest files are stored with each snapshot. */
  hosts: ReadonlyMap<string, readonly string[]>;
}

/**
 * Finds the full snapshots with which each host's files (such as certificates) were most recently stored, and maps those snapshots to the
 * hosts. These snapshots are kept. Otherwise a host that is down for longer than the retention period would lose the last backup of its
 * files.
 */
function newestHostFiles(fulls: readonly FullEntry[]): Map<string, string[]> {
  const newest = new Map(fulls.flatMap(({ key, hostFiles = [] }) => hostFiles.map(({ host }) => [host, key] as const)));
  const hosts = new Map<string, string[]>();
  for (const [host, key] of newest) hosts.set(key, [...(hosts.get(key) ?? []), host]);
  return hosts;
}

/** Collects what one timeline keeps. A full snapshot that is kept for several reasons reports the first, so the order matters. */
function keptOf(
  timelineChains: readonly Chain[],
  { newest, newestTrusted, newestCounted, proven, wanted, hosts }: RequiredFulls,
  {
    window,
    pins,
    withBase,
    contested,
  }: {
    window: WindowNeed | undefined;
    pins: readonly PinnedPoint[];
    withBase: boolean;
    contested: ReadonlySet<FullEntry>;
  },
): Pick<KeptChains, 'fulls' | 'spans'> {
  const fulls = new Map<string, { code: RetentionCode; reason: string }>();
  const spans: KeptChains['spans'] = [];
  // Keeps a chain's full snapshot, and its deltas up to `last`: all of them by default, and none if `last` is the snapshot's revision.
  const keep = ({ full, to }: Chain, code: RetentionCode, reason: string, last?: number): void => {
    if (!fulls.has(full.key)) fulls.set(full.key, { code, reason });
    const deltaSpan = { first: full.revision + 1, last: last ?? to };
    if (deltaSpan.first <= deltaSpan.last) spans.push({ ...deltaSpan, code, reason });
  };
  const byKey = new Map(timelineChains.map((chain) => [chain.full.key, chain]));
  const find = (key: string | undefined): Chain | undefined => (key === undefined ? undefined : byKey.get(key));
  for (const chain of [find(newest), find(newestTrusted), find(newestCounted)]) {
    if (chain !== undefined) keep(chain, 'newest', 'the newest chain');
  }
  const provenChain = find(proven?.record.full);
  if (provenChain !== undefined) keep(provenChain, 'proven', 'the last chain that was proved', proven?.provenTo);
  for (const pin of pins) {
    const chain = chainOfPin(timelineChains, byKey.get(pin.full), pin.revision);
    if (chain !== undefined) keep(chain, 'pinned', `pinned at revision ${pin.revision}`, pin.revision);
  }
  for (const chain of timelineChains) {
    const reason = wanted.get(chain.full.key);
    if (reason !== undefined) keep(chain, 'rule', reason, withBase ? chain.to : chain.full.revision);
  }
  // An interim snapshot is kept only where the deltas around it are kept anyway, because it shortens their restore.
  const oldestWithDeltas = timelineChains.find(
    ({ full }) => full.key === newestCounted || (withBase && wanted.has(full.key)),
  );
  for (const chain of timelineChains.filter(({ full }) => full.manifest.interim === true)) {
    const { revision } = chain.full;
    if (revision >= (oldestWithDeltas?.full.revision ?? Infinity)) keep(chain, 'rule', 'shortens a chain that is kept');
    else if (revision >= (window?.from ?? Infinity)) keep(chain, 'window', 'shortens a chain in the window', revision);
  }
  const inWindow = 'inside of the point-in-time window';
  for (const chain of timelineChains) {
    if (window?.fulls.has(chain.full.key) === true) keep(chain, 'window', inWindow, chain.full.revision);
  }
  // A lead is the range of deltas between a full snapshot and the start of the window.
  for (const lead of window?.leads ?? []) {
    spans.push({ ...lead, code: 'window', reason: 'leads into the point-in-time window' });
  }
  for (const chain of timelineChains) {
    const names = hosts.get(chain.full.key);
    if (names === undefined) continue;
    keep(chain, 'host-files', `has the newest files of ${names.join(' and ')}`, chain.full.revision);
  }
  // The order is descending, because the snapshot that this keeps may be contested too.
  for (const [index, { full }] of [...timelineChains.entries()].toReversed()) {
    const previous = timelineChains[index - 1];
    if (previous === undefined || !contested.has(full) || !fulls.has(full.key)) continue;
    keep(
      previous,
      'rule',
      'the next full snapshot may belong to another history',
      Math.min(previous.to, full.revision),
    );
  }
  return { fulls, spans };
}

/**
 * Returns the full snapshot and deltas to keep so that a pinned revision stays restorable. The first choice is the full snapshot that the
 * pin names. The second is the nearest snapshot before the revision. The last choice is a later snapshot, from which a restore must remove
 * the newer revisions.
 */
function chainOfPin(
  timelineChains: readonly Chain[],
  preferred: Chain | undefined,
  revision: number,
): Chain | undefined {
  const canRestore = ({ from, to }: Chain): boolean => from <= revision && revision <= to;
  if (preferred !== undefined && canRestore(preferred)) return preferred;
  return (
    timelineChains.findLast((chain) => chain.full.revision <= revision && canRestore(chain)) ??
    timelineChains.find(canRestore)
  );
}

/**
 * Returns the reference times for a retention plan. Ages are measured from the time of the newest backup, so that no backup expires while
 * no new backups arrive. The newest backup is never deleted, so a new plan after the deletions has the same reference time.
 */
export function clockOf({ timelines }: Inventory, nowMs: number): RetentionClock {
  const { fulls = [], deltas = [] } = timelines.findLast((timeline) => timeline.fulls.length > 0) ?? {};
  const full = fulls.at(-1);
  if (full === undefined) return { nowMs, agingMs: nowMs, calendarMs: nowMs };
  // Ignore times in the future, which come from a wrong clock. 0 means that no usable time is known.
  const reachedMs = reachedMsOf(full);
  let newestMs = reachedMs <= nowMs ? reachedMs : 0;
  for (const { last, lastObservedMs } of deltas) {
    if (last > full.revision && lastObservedMs <= nowMs) newestMs = Math.max(newestMs, lastObservedMs);
  }
  if (newestMs === 0) return { nowMs, agingMs: nowMs, calendarMs: nowMs };
  return { nowMs, agingMs: newestMs, calendarMs: Math.min(nowMs, newestMs + CALENDAR_STOPS_MS) };
}
