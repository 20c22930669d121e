import {
  compareMoments,
  compareStates,
  compareToLatest,
  distinctWarnings,
  EtcdOpsError,
  isStateName,
  momentsOf,
  requirePin,
  type Comparison,
  type KeyChange,
  type Moment,
  type RestorePlan,
} from '@etcd-ops/core';
import type { MomentWord } from '@etcd-ops/texts/parse';
import { resolveMoment } from '../moment/resolve-moment.ts';
import { momentSource } from '../selection/key-sources.ts';
import type { LocalReadContext, ReadBackups, ReadContext } from './read-context.ts';
import type { DiffReadRequest } from './read-requests.ts';
import type { DiffResult, ReadResult, ValuesOfChange } from './read-results.ts';
import { historyOfBackups, selectForRead, type ReadSelection } from './select-for-read.ts';

/**
 * Opens the running cluster as one side of a diff. If the cluster is read through an API server, the other side of the diff is opened too,
 * to recognise unchanged objects.
 */
type OpenLive = (openOther: () => Promise<Moment>) => Promise<Moment>;
type Compared = ReadResult & { compared: Comparison };

/**
 * Implements `etcd-ops diff`: finds the selected keys that were created, changed and deleted between two points in time. `from` and `to`
 * are each a revision, a time, `latest` for the newest backup, or `live` for the running cluster.
 * @throws SelectionError; EtcdOpsError of the backups.
 */
export async function readDiff(request: DiffReadRequest, context: ReadContext): Promise<DiffResult> {
  if ('restorers' in context) return await (await import('./ask-for-lists.ts')).askForDiff(request, context);
  const { backups } = context;
  const servedSide = context.api && new (await import('./served-side.ts')).ServedSide(context.api, request, context);
  const openLive: OpenLive = async (openOther) =>
    await (servedSide === undefined ? context.cluster!.moment() : servedSide.open(await openOther()));
  const { compared, explainMissing } = await ('file' in backups
    ? compareInFile(request, openLive, context)
    : compareInRepository(request, { backups, openLive }, context));
  const readValues = async (change: KeyChange): Promise<ValuesOfChange> => {
    const moments = momentsOf(compared, change)!;
    const [old, fresh] = await Promise.all([moments.before.get(change.key), moments.after.get(change.key)]);
    return { before: old?.value, after: fresh?.value };
  };
  const { before, after } = compared;
  const changes = comparesValues(request) ? withoutEqualValues(compared.changes, readValues) : compared.changes;
  return {
    before,
    after,
    // `known` drops the keys that only look deleted, because an API server does not show them.
    changes: servedSide?.known(changes) ?? changes,
    explainMissing,
    assertComplete: servedSide && (() => servedSide.assertComplete()),
    readValues: request.values === true ? readValues : undefined,
  };
}

/**
 * Returns whether a diff reads the values of the written keys, to leave out those that ended up with their old value. It does so if the
 * request has `values` or one side is a named backup, but never if one side is the running cluster.
 */
function comparesValues({ from, to, values }: DiffReadRequest): boolean {
  const kinds = [from.kind, to.kind];
  return !kinds.includes('live') && (values === true || kinds.includes('snapshot'));
}

async function* withoutEqualValues(
  changes: Comparison['changes'],
  readValues: (change: KeyChange) => Promise<ValuesOfChange>,
): AsyncGenerator<KeyChange, void, undefined> {
  for await (const one of changes) {
    const { before, after } = one.change === 'changed' ? await readValues(one) : {};
    if (before === undefined || after === undefined || Buffer.compare(before, after) !== 0) yield one;
  }
}

async function compareInFile(
  request: DiffReadRequest,
  openLive: OpenLive,
  context: LocalReadContext,
): Promise<Compared> {
  const { from, to } = request;
  const file = await context.backups.open({});
  // The live side may need the other side. If both sides are live, the file's newest state takes that place.
  const momentAt = async (word: MomentWord, other: MomentWord): Promise<Moment> => {
    if (word.kind === 'live') {
      return await openLive(() => momentAt(other.kind === 'live' ? { kind: 'latest' } : other, word));
    }
    if (word.kind === 'latest') return file;
    if (word.kind === 'revision' && word.timeline === undefined) return file.at(word.revision);
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'A state in a snapshot file cannot be selected by time or by timeline (backup history)',
        zh: '文件中没有时间与时间线',
      },
      remedy: {
        en: 'Specify a revision that the file contains, or the word `latest` or `live`.',
        zh: '请指定其中的 revision、latest 或 live。',
      },
    });
  };
  const [earlier, later] = [await momentAt(from, to), await momentAt(to, from)];
  const { selection, explainMissing } = await selectInBoth(request, [async () => later, async () => earlier], context);
  const isOneHistory = from.kind !== 'live' && to.kind !== 'live';
  return { compared: compareMoments(earlier, later, { selection, isOneHistory }), explainMissing };
}

async function compareInRepository(
  request: DiffReadRequest,
  { backups, openLive }: { backups: Extract<ReadBackups, { repository: unknown }>; openLive: OpenLive },
  context: LocalReadContext,
): Promise<Compared> {
  const { from, to, timeline, allowOlder } = request;
  const needsValues = comparesValues(request);
  const { signal, progress, onWarnings } = context;
  const repository = await backups.repository();
  const { store, inventory, identities } = repository;
  /** Returns which backup files to restore for one side of the diff. Returns undefined if that side is the running cluster. */
  const planFor = async (word: MomentWord): Promise<RestorePlan | undefined> => {
    if (word.kind === 'live') return undefined;
    if (word.kind === 'snapshot' && !isStateName(word.key)) requirePin(inventory.retention?.pins ?? [], word.key);
    const target = timeline === undefined ? word : { timeline, ...word };
    return (await resolveMoment(repository, target, { signal, allowOlder })).plan;
  };
  const [before, after] = [await planFor(from), await planFor(to)];
  // The warning `fullCut` is dropped, because it concerns only leases and users, which a diff does not show.
  onWarnings?.(distinctWarnings(before?.warnings ?? [], after?.warnings ?? []).filter(({ id }) => id !== 'fullCut'));
  // Each side is opened at most once, and only when it is needed. An undefined plan stands for the running cluster.
  const opening = new Map<RestorePlan | undefined, Promise<Moment>>();
  const open = (plan: RestorePlan | undefined): Promise<Moment> => {
    if (!opening.has(plan)) {
      // The live side may need the other side. If both sides are live, the newest backup takes that place.
      const openOther = (): Promise<Moment> =>
        (before ?? after) === undefined ? backups.open({}) : open(before ?? after);
      opening.set(plan, plan === undefined ? openLive(openOther) : backups.openPlanned(plan));
    }
    return opening.get(plan)!;
  };
  const { selection, explainMissing } = await selectInBoth(request, [() => open(after), () => open(before)], context);
  const onBytes = (done: number, total: number): void => progress?.update('deltas', done, total);
  const sides = { store, inventory, identities, signal, selection, values: needsValues, before, after, open, onBytes };
  try {
    const compared =
      to.kind === 'latest' && from.kind !== 'live' && timeline === undefined
        ? await compareToLatest({ ...sides, from, before: before!, after: after! })
        : await compareStates(sides);
    return { compared, explainMissing };
  } finally {
    progress?.clear?.();
  }
}

/**
 * Resolves the selection against both sides of a diff.
 * @param sides The later state comes first, because the history in its database usually contains the earlier state.
 */
async function selectInBoth(
  request: DiffReadRequest,
  sides: (() => Promise<Moment>)[],
  context: LocalReadContext,
): Promise<ReadSelection> {
  const sources = { moments: sides.map((open) => momentSource(open)), history: historyOfBackups(context) };
  return await selectForRead(request, { sources }, context);
}
