/**
 * The URL names a point in time by its revision, and only the lookup of a time reports that the state may be older than that time. Such a
 * time is therefore kept for this tab, so that its warning is still shown after a reload.
 */
import type { Moment } from '@etcd-ops/http-api';
import { isUnknownState } from '@etcd-ops/texts';

const storageKey = (cluster: string, id: string): string => `etcd-ops-time/${cluster}/${id}`;

export function mayBeOlder(warning: { id: string } | undefined): boolean {
  return warning?.id === 'timeUncertain' || isUnknownState(warning);
}

/** Records by which time a point in time was found. Without a time, or without such a warning, it forgets the earlier record. */
export function keepAskedTime(cluster: string, moment: Pick<Moment, 'id' | 'warningFacts'>, time?: string): void {
  const key = storageKey(cluster, moment.id);
  if (time !== undefined && moment.warningFacts?.some(mayBeOlder) === true) sessionStorage.setItem(key, time);
  else sessionStorage.removeItem(key);
}

export function askedTime(cluster: string, id: string): string | undefined {
  return sessionStorage.getItem(storageKey(cluster, id)) ?? undefined;
}
