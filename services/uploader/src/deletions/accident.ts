import type { DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import { latin1KeyText } from '@etcd-ops/core';
import { describeLocation, type ObjectLocation } from '@etcd-ops/kubernetes/objects';

/** A deletion alarm, together with the state that is needed to extend or resolve it when later deltas are reviewed. */
export type TrackedAlarm = DeletionWatch['alarms'][number];
/** A disk, described by the etcd key of a PersistentVolumeClaim and the name of the PersistentVolume that it was bound to. */
export type Disk = NonNullable<TrackedAlarm['disks']>[number];

/** The severity of an alarm. `light` is for what looks like a CI pipeline's clean-up, and `heavy` is for lost disks or workloads. */
export const WEIGHT = { light: 0, usual: 1, heavy: 2 } as const;
/** Maximum length of a name in an alarm. A prefix can be as long as a key, but an alarm must fit into one NATS message. */
const NAME_LENGTH_MAX = 512;
const OBJECTS_NAMED_MAX = 5;

/** A deletion that may be a mistake, and therefore raises an alarm. Names and keys are latin1 text, with one character for each byte. */
export interface Accident
  extends
    Pick<
      DeletionAlarm,
      'id' | 'what' | 'name' | 'keys' | 'keysBefore' | 'revision' | 'release' | 'objects' | 'weight' | 'unreadClaims'
    >,
    Pick<TrackedAlarm, 'disks' | 'nodes' | 'pattern'> {
  atMs: number;
  /** True if the keys cannot be undeleted with the id of one deletion, for example because several small deletions added up. */
  isSum: boolean;
  /** Some of the deleted keys. The alarm ends when they exist again. */
  awaitedKeys: string[];
  /** The API server's key prefix in etcd, usually `/registry`. */
  registry?: string;
  /** The command that undoes the accidental deletion. It is set only if `undelete` is not the right command. */
  command?: string[];
  /** True if Kubernetes' garbage collector deleted the objects, because their owner was deleted. */
  isConsequence?: boolean;

  /**
   * The Kubernetes API server through which the keys were deleted (`scope`), and the time of the most recent of these deletions. Both
   * values are used to group later deletions with this one. The field is absent if the time is imprecise.
   */
  span?: { scope: string; endMs: number };
}

/** A deleted Kubernetes object that is important enough to raise an alarm by itself. */
export interface VitalLoss {
  key: string;
  location: ObjectLocation;
  registry: string;
  /** The revision at which the deletion of the object began. */
  began: number;
  /** The revision that created the object, or 0 if it is unknown. */
  created: number;
  hasOwner: boolean;
  /** False if the object's value could not be read, as with encryption at rest. */
  isReadable: boolean;
  /** The key of the PersistentVolumeClaim. It is set if the object is a claim, or a PersistentVolume whose value could be read. */
  claim?: string;
  /** True if the object was created recently or has a generated name, which suggests that a CI pipeline created it. */
  isYoung?: boolean;
}

export function weightOf({ weight = WEIGHT.usual }: Pick<DeletionAlarm, 'weight'>): number {
  return weight;
}

/** Returns the names of the first few objects, in the form that kubectl accepts. */
export function namesOfObjects(objects: readonly ObjectLocation[]): string[] {
  const names = objects
    .slice(0, OBJECTS_NAMED_MAX)
    .map((one) => describeLocation(one) + (one.namespace === undefined ? '' : ` -n ${one.namespace}`));
  return [...names.map(latin1KeyText), ...(objects.length > OBJECTS_NAMED_MAX ? ['...'] : [])];
}

/** Returns the fields of an alarm that describe what was deleted. */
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
    name: latin1KeyText(name.slice(0, NAME_LENGTH_MAX)),
    keys,
    ...(keysBefore !== undefined && { keysBefore }),
    ...(release && { release }),
    ...(objects && { objects }),
    ...(unreadClaims !== undefined && { unreadClaims }),
    ...(weight !== WEIGHT.usual && { weight }),
  };
}
