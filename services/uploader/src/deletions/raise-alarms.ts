import { undeleteCommand } from '@etcd-ops/actions/undelete';
import type { AlarmSettings, DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import {
  createPin,
  describeError,
  firstFailure,
  isEtcdOpsError,
  orError,
  readRetentionRecords,
  type ObjectStore,
} from '@etcd-ops/core';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { accidentId, hashOfKey } from '@etcd-ops/undo/deletions';
import type { Logger } from '@etcd-ops/service-kit';
import { subjectOf, WEIGHT, weightOf, type Accident, type TrackedAlarm } from './accident.ts';
import { lastPartOf, seriesOf, coversAccident, withPart, withRepetition } from './join-accidents.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** This must be at least the largest `alarmsPerHourMax`, because the hourly limit is enforced by counting the remembered alarms. */
const REMEMBERED_MAX = 50;
/** Maximum total size of the remembered alarms, because a cluster's detection state must fit into a NATS message of 1 MiB. */
const REMEMBERED_BYTES_MAX = 600_000;

export interface RaiseContext {
  cluster: string;
  taskId: string;
  settings: AlarmSettings;
  store: ObjectStore;
  logger: Logger;
  nowMs: number;
  signal: AbortSignal;
}

type Alarms = Pick<DeletionWatch, 'alarms' | 'unreported'>;

/**
 * Raises an alarm for each accident, and pins the revision before the deletion. An accident is added to an open alarm instead if it closely
 * follows that alarm's deletion, or continues a series of similar names such as `ci-*`. Accidents beyond the hourly limit of alarms are
 * only counted, in `unreported`. `watch` is the detection state that is carried from delta to delta.
 */
export async function raiseAlarms(
  watch: DeletionWatch,
  accidents: readonly Accident[],
  context: RaiseContext,
): Promise<Alarms> {
  const { settings, nowMs, taskId } = context;
  const alarms = watch.alarms.filter(({ raisedMs }) => nowMs - raisedMs < DAY_MS);
  let unreported =
    watch.unreported !== undefined && nowMs - watch.unreported.lastMs < DAY_MS ? watch.unreported : undefined;
  for (const accident of accidents) {
    if (alarms.some(({ alarm }) => alarm.id === accident.id)) continue;
    const series = await findVisibleSeries(alarms, accident, context);
    if (addToExisting(alarms, accident, { series, timeline: watch.timeline, taskId })) continue;
    const { alarmsLeft, pinsMax } = limitsFor(accident, alarms, context);
    if (alarmsLeft <= 0) {
      unreported = { count: (unreported?.count ?? 0) + 1, lastMs: nowMs };
      continue;
    }
    const alarm = {
      ...describeAccident(accident, watch.timeline, context.cluster),
      ...(await pinBefore(accident, watch.timeline, { ...context, settings: { ...settings, pinsMax } })),
      // The alarm names the API server's prefix unless the default prefix is the only one in this etcd.
      ...(accident.registry !== undefined &&
        watch.registries.join() !== REGISTRY_PREFIX && { registryPrefix: accident.registry }),
      ...(alarmsLeft === 1 ? { isLastOfHour: true } : {}),
    };
    const { disks, nodes, pattern } = accident;
    alarms.push({
      alarm,
      raisedMs: nowMs,
      taskId,
      awaited: accident.awaitedKeys.map(hashOfKey),
      ...(disks && { disks }),
      ...(nodes && { nodes }),
      ...(pattern !== undefined && { pattern }),
      ...lastPartOf(accident),
    });
  }
  return { alarms: trimAlarms(alarms), ...(unreported && { unreported }) };
}

/**
 * Returns the alarm for a series of similar deletions, if this accident continues that series. A user can hide an alarm by releasing its
 * pin. Only accidents with the severity `light` may be added to a hidden alarm.
 */
async function findVisibleSeries(
  alarms: readonly TrackedAlarm[],
  accident: Accident,
  { store, cluster, signal }: RaiseContext,
): Promise<TrackedAlarm | undefined> {
  const series = seriesOf(alarms, accident);
  if (series?.alarm.pin === undefined || weightOf(accident) === WEIGHT.light) return series;
  const records = await orError(() => readRetentionRecords(store, cluster, { signal }));
  // If the pins cannot be read, `records` is an error, and the accident gets an alarm of its own.
  return 'pins' in records && records.pins.some(({ record }) => record.id === series.alarm.pin) ? series : undefined;
}

/** Adds an accident to its series, or to the alarm that directly preceded it, in place. Returns false if it needs a new alarm. */
function addToExisting(
  alarms: TrackedAlarm[],
  accident: Accident,
  { series, timeline, taskId }: { series: TrackedAlarm | undefined; timeline: number; taskId: string },
): boolean {
  // A serious deletion must not join a low-severity alarm that was already sent, because no new notification would report the deletion.
  const wouldHide = (one: TrackedAlarm): boolean =>
    weightOf(one.alarm) === WEIGHT.light &&
    weightOf(accident) > WEIGHT.light &&
    accident.isConsequence !== true &&
    (one.taskId !== taskId || one.alarm.series !== undefined);

  const tracked = series ?? alarms.findLast((one) => coversAccident(one, accident, timeline) && !wouldHide(one));
  if (tracked === undefined) return false;
  const joined = coversAccident(tracked, accident, timeline) ? withPart(tracked, accident) : tracked;
  alarms[alarms.indexOf(tracked)] = series === undefined ? joined : withRepetition(joined, accident);
  return true;
}

/**
 * Returns how many more alarms may be raised in this hour, and how many revisions all alarms may pin. Less severe alarms do not count
 * towards the hourly limit of a new alarm, and `heavy` alarms have no hourly limit.
 */
function limitsFor(
  accident: Accident,
  alarms: readonly TrackedAlarm[],
  { settings, nowMs }: RaiseContext,
): { alarmsLeft: number; pinsMax: number } {
  const weight = weightOf(accident);
  const { lighter = [], others: atLeastAsHeavy = [] } = Object.groupBy(alarms, ({ alarm }) =>
    weightOf(alarm) < weight ? 'lighter' : 'others',
  );
  const lightPins = lighter.filter(({ alarm }) => weightOf(alarm) === WEIGHT.light && alarm.pin !== undefined).length;
  // Pins of light alarms must not use up the limit for more severe alarms, and heavy alarms get an additional allowance.
  const pinsMax = settings.pinsMax + Math.min(lightPins, settings.pinsMax);
  if (weight === WEIGHT.heavy) return { alarmsLeft: Infinity, pinsMax: pinsMax + settings.pinsMax };
  return {
    alarmsLeft: settings.alarmsPerHourMax - atLeastAsHeavy.filter(({ raisedMs }) => nowMs - raisedMs < HOUR_MS).length,
    pinsMax,
  };
}

/** Trims the list of alarms to its limits. Resolved alarms are dropped first, and then the least severe and oldest. */
function trimAlarms(alarms: readonly TrackedAlarm[]): TrackedAlarm[] {
  const keepPriority = ({ alarm }: TrackedAlarm): number => (alarm.backAt === undefined ? weightOf(alarm) : -1);
  const ranked = alarms
    .toReversed()
    .toSorted((left, right) => keepPriority(right) - keepPriority(left))
    .slice(0, REMEMBERED_MAX);
  let bytes = 0;
  const kept = new Set(ranked.filter((one) => (bytes += JSON.stringify(one).length) <= REMEMBERED_BYTES_MAX));
  return alarms.filter((one) => kept.has(one));
}

/** Adds the alarms that another task has raised in the past day. An alarm that another task has resolved stays resolved. */
export function joinAlarms(own: Alarms['alarms'], others: Alarms['alarms'], nowMs: number): Alarms['alarms'] {
  const isNew = ({ alarm, raisedMs }: Alarms['alarms'][number]): boolean =>
    nowMs - raisedMs < DAY_MS && !own.some((one) => one.alarm.id === alarm.id);
  const preferResolved = (one: Alarms['alarms'][number]): Alarms['alarms'][number] => {
    const other = others.find(({ alarm }) => alarm.id === one.alarm.id);
    return other?.alarm.backAt === undefined ? one : other;
  };
  return trimAlarms(
    [...own.map(preferResolved), ...others.filter(isNew)].toSorted((left, right) => left.raisedMs - right.raisedMs),
  );
}

function describeAccident(accident: Accident, timeline: number, cluster: string): DeletionAlarm {
  const { id, revision, atMs, isSum, command } = accident;
  const subject = subjectOf(accident);
  // A sum of several deletions has no id that `undelete` accepts, so its command selects by prefix and revision.
  const selection = isSum ? { prefix: subject.name, revision } : { deletion: accidentId(id) };
  return {
    id,
    at: new Date(atMs).toISOString(),
    ...subject,
    timeline,
    revision,
    command: [...(command ?? undeleteCommand(selection, [])), '--cluster-name', cluster],
    ...(isSum ? { isSum } : { accident: accidentId(id) }),
  };
}

/**
 * Pins the revision before a deletion, so that retention keeps its backups. Pins are stored unencrypted, so the pin must not contain any
 * key name. The pin's id is derived from the deletion, so a retried task writes the same pin.
 */
async function pinBefore(
  { id, revision, atMs }: Accident,
  timeline: number,
  { cluster, settings, store, logger, nowMs, signal }: RaiseContext,
): Promise<Pick<DeletionAlarm, 'pin' | 'pinnedUntil'>> {
  try {
    const { pins } = await readRetentionRecords(store, cluster, { signal });
    // Count the unexpired pins of other deletions. The defaults exclude pins that belong to no deletion or have no expiry.
    const otherAlarmPins = pins.filter(
      ({ record: { deletion = id, until = '' } }) => deletion !== id && Date.parse(until) > nowMs,
    );
    if (otherAlarmPins.length >= settings.pinsMax) return {};
    const { record } = await createPin(store, {
      cluster,
      target: { kind: 'revision', revision, timeline },
      reason: `the state before the deletion ${id}`,
      deletion: id,
      // The pin's id consists of this time and the tag, which is the revision as eight hex digits.
      nowMs: Math.min(atMs, nowMs),
      untilMs: nowMs + settings.pinMs,
      tag: (revision % 2 ** 32).toString(16).padStart(8, '0'),
      signal,
    });
    return { pin: record.id, pinnedUntil: record.until! };
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    logger.warn('deletion-unpinned', { cluster, deletion: id, reason: describeError(error) });
    return {};
  }
}
