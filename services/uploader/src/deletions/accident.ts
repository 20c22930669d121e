import type { DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import { keyText } from '@etcd-ops/core';
import { describeLocation, type ObjectLocation } from '@etcd-ops/kubernetes/objects';

/** An alarm, with what the next deltas need to continue or end it. */
export type Standing = DeletionWatch['alarms'][number];
/** The key of a claim, and the name of the volume that it had. */
export type Disk = NonNullable<Standing['disks']>[number];

export const WEIGHT = { light: 0, usual: 1, heavy: 2 } as const;
/** A prefix may be as long as a key, and an alarm must fit into a message. */
const NAME_LENGTH_MAX = 512;
const NAMED_MAX = 5;

/** A deletion that is worth an alarm. Names and keys are latin1 text. */
export interface Accident
  extends
    Pick<
      DeletionAlarm,
      'id' | 'what' | 'name' | 'keys' | 'keysBefore' | 'revision' | 'release' | 'objects' | 'weight' | 'unreadClaims'
    >,
    Pick<Standing, 'disks' | 'nodes' | 'pattern'> {
  atMs: number;
  /** Several deletions added up to it, so no single id undoes it. */
  isSum: boolean;
  /** Some of its keys, whose return shows that it was undone. */
  witnesses: string[];
  /** The prefix of its API server. */
  registry?: string;
  /** What undoes it, if that is no undelete. */
  command?: string[];
  /** The garbage collector did it, after another deletion. */
  isConsequence?: boolean;

  /** Its API server and its end so far. Without a close time, no other deletion can be said to follow it. */
  span?: { scope: string; endMs: number };
}

/** An object whose deletion is worth an alarm by itself. */
export interface VitalLoss {
  key: string;
  location: ObjectLocation;
  registry: string;
  began: number;
  hasOwner: boolean;
  isReadable: boolean;
  /** Of a claim, and of a volume that could be read: the key of the claim. */
  claim?: string;
  /** It looks like the work of a pipeline. */
  isYoung?: boolean;
}

export function weightOf({ weight = WEIGHT.usual }: Pick<DeletionAlarm, 'weight'>): number {
  return weight;
}

/** Names the first few objects as kubectl takes them. */
export function namesOfObjects(objects: readonly ObjectLocation[]): string[] {
  const names = objects
    .slice(0, NAMED_MAX)
    .map((one) => describeLocation(one) + (one.namespace === undefined ? '' : ` -n ${one.namespace}`));
  return [...names.map((name) => keyText(Buffer.from(name, 'latin1'))), ...(objects.length > NAMED_MAX ? ['...'] : [])];
}

/** Returns the fields of an alarm that say what is lost. */
export function subjectOf({
  what,
  name,
  keys,
  keysBefore,
  release,
  objects,
  unreadClaims,
  weight = WEIGHT.usual,
}: Accident) {
  return {
    what,
    name: keyText(Buffer.from(name.slice(0, NAME_LENGTH_MAX), 'latin1')),
    keys,
    ...(keysBefore !== undefined && { keysBefore }),
    ...(release && { release }),
    ...(objects && { objects }),
    ...(unreadClaims !== undefined && { unreadClaims }),
    ...(weight !== WEIGHT.usual && { weight }),
  };
}
