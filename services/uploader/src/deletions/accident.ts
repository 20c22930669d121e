import type { DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import { keyText } from '@etcd-ops/core';
import { describeLocation, type ObjectLocation } from '@etcd-ops/kubernetes/objects';

/** An alarm, with what the next deltas need to continue or end it. */
export type TrackedAlarm = DeletionWatch['alarms'][number];
/** The etcd key of a PersistentVolumeClaim, and the name of the PersistentVolume that it was bound to. */
export type Disk = NonNullable<TrackedAlarm['disks']>[number];

/** The severity of an alarm. `light` is for what looks like the clean-up of a CI pipeline, and `heavy` for lost disks or workloads. */
export const WEIGHT = { light: 0, usual: 1, heavy: 2 } as const;
/** A prefix may be as long as a key, and an alarm must fit into a message. */
const NAME_LENGTH_MAX = 512;
const NAMED_MAX = 5;

/** A deletion that may be a mistake, and so is worth an alarm. Names and keys are latin1 text, one character for each byte. */
export interface Accident
  extends
    Pick<
      DeletionAlarm,
      'id' | 'what' | 'name' | 'keys' | 'keysBefore' | 'revision' | 'release' | 'objects' | 'weight' | 'unreadClaims'
    >,
    Pick<TrackedAlarm, 'disks' | 'nodes' | 'pattern'> {
  atMs: number;
  /** True if no single deletion id undoes it, as when several small deletions have added up. */
  isSum: boolean;
  /** Some of the deleted keys. The alarm ends when they exist again. */
  awaitedKeys: string[];
  /** The API server's key prefix in etcd, usually `/registry`. */
  registry?: string;
  /** This command undoes the accident, where `undelete` does not. */
  command?: string[];
  /** True if Kubernetes' garbage collector deleted the objects, because their owner was deleted. */
  isConsequence?: boolean;

  /** The API server and the end of the deletion so far, for joining later ones to it. It is absent if the time is imprecise. */
  span?: { scope: string; endMs: number };
}

/** An object whose deletion is worth an alarm by itself. */
export interface VitalLoss {
  key: string;
  location: ObjectLocation;
  registry: string;
  /** The revision at which its deletion began. */
  began: number;
  /** The revision that created it, or 0 if that is unknown. */
  created: number;
  hasOwner: boolean;
  /** False if the object's value could not be read, as with encryption at rest. */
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
