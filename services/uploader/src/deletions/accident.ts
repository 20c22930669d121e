import type { DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import { keyText } from '@etcd-ops/core';
import { describeLocation, type ObjectLocation } from '@etcd-ops/kubernetes/objects';

/** An alarm, with what the next deltas need to continue or end it. */
export type TrackedAlarm = DeletionWatch['alarms'][number];
/** The key of a claim, and the name of the volume that it had. */
export type Disk = NonNullable<TrackedAlarm['disks']>[number];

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
    Pick<TrackedAlarm, 'disks' | 'nodes' | 'pattern'> {
  atMs: number;
  /** Several deletions added up to it, so no single id undoes it. */
  isSum: boolean;
  /** Some of the deleted keys. The alarm ends when they exist again. */
  awaitedKeys: string[];
  /** The prefix of its API server. */
  registry?: string;
  /** This command undoes the accident, where `undelete` does not. */
  command?: string[];
  /** The garbage collector did it, after another deletion. */
  isConsequence?: boolean;

  /** The API server and the end of the deletion so far, for joining later ones to it. It is absent if the time is imprecise. */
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
  /** The key of the PersistentVolumeClaim. It is set for a claim, and for a volume that could be read. */
  claim?: string;
  /** It was created recently or has a generated name, so a CI pipeline may have made it. */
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
