import { withShownTimes } from '@etcd-ops/texts';
import { namedZone } from '@etcd-ops/texts/parse';
import type { EtcdTask } from '../resources/etcd-task.ts';

/** Converts the times in a task's message to the UTC offset that the user wrote in the task's spec. */
export function withTypedZone(message: string, { restore, rollback, undelete, pin }: EtcdTask['spec']): string {
  const specTime = (restore?.to ?? rollback?.to ?? undelete?.from ?? pin?.at)?.time ?? undelete?.since ?? pin?.until;
  // Matches an offset such as `+08:00`. A time that ends in `Z` has none, so the message stays in UTC.
  const [offset] = /[+-][01]\d:[0-5]\d$/.exec(specTime ?? '') ?? [];
  return offset === undefined ? message : withShownTimes(message, namedZone(offset));
}
