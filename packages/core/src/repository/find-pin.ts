import { EtcdOpsError } from '../base/errors.ts';
import type { Inventory } from './inventory.ts';
import { unusableObjects } from './proofs/proof-doubts.ts';
import type { PinRecord } from './retention-records.ts';

const NAMES_SHOWN_MAX = 10;

type Pins = readonly { record: PinRecord }[];
type PinnedTarget = { kind: 'snapshot'; key: string } | { kind: 'revision'; revision: number; timeline: number };

export function isLivePin({ until }: PinRecord, nowMs: number): boolean {
  return until === undefined || Date.parse(until) > nowMs;
}

/** Returns the pins that `word` identifies. It may be a pin's name (compared case-insensitively), its id, or the final part of its id. */
export function pinsNamed(pins: Pins, word: string): PinRecord[] {
  const wanted = word.normalize('NFKC').trim().toLowerCase();
  return pins
    .map(({ record }) => record)
    .filter(({ id, name }) => name?.toLowerCase() === wanted || id === wanted || id.endsWith(`-${wanted}`));
}

/**
 * Finds the pin that `word` identifies. An expired pin can be found until it is deleted, unless another pin has the same name.
 * @throws EtcdOpsError USAGE if several pins match, for example after two repositories were merged by copying.
 */
export function findPin(pins: Pins, word: string, nowMs = Date.now()): PinRecord | undefined {
  const named = pinsNamed(pins, word);
  const live = named.filter((pin) => isLivePin(pin, nowMs));
  if (live.length <= 1) return live[0] ?? named.at(-1);
  const choices = live.map(({ id, revision, timeline }) => `${id} (${revision}@${timeline})`).join(', ');
  throw new EtcdOpsError('USAGE', {
    message: { en: `${word} matches several pins: ${choices}`, zh: `${word} 对应多个固定点：${choices}` },
    remedy: { en: 'Specify the pin by its id instead.', zh: '请改用固定点的 id 来指定。' },
  });
}

/** Finds the pin whose name the user has typed instead of a time or a revision. The error lists the names of the existing pins. */
export function requirePin(pins: Pins, word: string): PinRecord {
  const pin = findPin(pins, word);
  if (pin !== undefined) return pin;
  const names = pinNames(pins);
  throw new EtcdOpsError('USAGE', {
    message: { en: `"${word}" is not a point in time`, zh: `"${word}" 不是有效的时间点` },
    remedy: {
      en: `Specify a time (10m, "yesterday 14:00"), a revision (184467), latest, or the name of a pin (${names || 'no pin has a name'}).`,
      zh: `请指定时间（10分钟前、“昨天 14:00”）、revision（184467）、latest 或固定点的名称（${names || '目前没有'}）。`,
    },
  });
}

/** Lists the names of the newest pins, for use in a message. */
export function pinNames(pins: Pins): string {
  return pins
    .flatMap(({ record }) => record.name ?? [])
    .slice(-NAMES_SHOWN_MAX)
    .join(', ');
}

/**
 * If a `snapshot` target is the name of a pin, returns the backup that the pin protects. Other targets are returned unchanged. If the pin
 * refers to a full snapshot, exactly that snapshot is used. Another snapshot of the same revision could have different etcd users and
 * roles, because changing them does not increase the revision.
 */
export function resolvePin<Target extends { kind: string; key?: string }>(
  inventory: Inventory,
  target: Target,
): Target | PinnedTarget {
  // `target.key` is the name that the user typed.
  const pin = target.kind === 'snapshot' ? findPin(inventory.retention?.pins ?? [], target.key ?? '') : undefined;
  if (pin === undefined) return target;
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  // If the name matches both a full snapshot and a pin, the full snapshot takes precedence.
  if (fulls.some(({ key }) => key === target.key || key.endsWith(`/${target.key}`))) return target;
  // Plan by revision if the pin is at another revision than its snapshot, or if the snapshot is gone or has failed a verification.
  const { revision, timeline, full: key } = pin;
  const pinsWholeFull = fulls.some((full) => full.key === key && full.revision === revision);
  return pinsWholeFull && !unusableObjects(inventory).has(key)
    ? { kind: 'snapshot', key }
    : { kind: 'revision', revision, timeline };
}
