import { age, boolean, joined, lengthOf, NAME, NONE, text, UNSET, wide, type CellOf, type Columns } from './cells.ts';
import type { Fields } from './fields.ts';

const ACCESS_MODES = { ReadWriteOnce: 'RWO', ReadOnlyMany: 'ROX', ReadWriteMany: 'RWX', ReadWriteOncePod: 'RWOP' };
const ANNOTATION_DOMAINS = ['storageclass.kubernetes.io', 'storageclass.beta.kubernetes.io'];

const phase: CellOf = (object) => (object.isDeleting ? 'Terminating' : object.text('status.phase') || 'Pending');
const CLASSES: Columns = {
  StorageClass: (object) =>
    object.entry('metadata.annotations', 'volume.beta.kubernetes.io/storage-class') ??
    object.text('spec.storageClassName'),
  VolumeAttributesClass: text('spec.volumeAttributesClassName', UNSET),
};
const VOLUME_MODE = wide(text('spec.volumeMode', UNSET));

/** The columns that `kubectl get` shows for storage kinds. */
export const STORAGE_COLUMNS: Readonly<Record<string, Columns>> = {
  PersistentVolume: {
    Capacity: text('spec.capacity.storage', '0'),
    'Access Modes': (volume) => accessModes(volume.at('spec')),
    'Reclaim Policy': text('spec.persistentVolumeReclaimPolicy'),
    Status: phase,
    Claim: (volume) =>
      volume.has('spec.claimRef')
        ? `${volume.text('spec.claimRef.namespace')}/${volume.text('spec.claimRef.name')}`
        : '',
    ...CLASSES,
    Reason: text('status.reason'),
    Age: age,
    VolumeMode: VOLUME_MODE,
  },
  PersistentVolumeClaim: {
    Status: phase,
    Volume: text('spec.volumeName'),
    // These two cells stay empty until the claim is bound to a volume.
    Capacity: (claim) => claim.text('spec.volumeName') && (claim.text('status.capacity.storage') || '0'),
    'Access Modes': (claim) => claim.text('spec.volumeName') && accessModes(claim.at('status')),
    ...CLASSES,
    Age: age,
    VolumeMode: VOLUME_MODE,
  },
  StorageClass: {
    Name: { ...NAME, cell: (object) => `${object.text('metadata.name')}${isDefault(object) ? ' (default)' : ''}` },
    Provisioner: text('provisioner'),
    ReclaimPolicy: text('reclaimPolicy', 'Delete'),
    VolumeBindingMode: text('volumeBindingMode', 'Immediate'),
    AllowVolumeExpansion: boolean('allowVolumeExpansion'),
    Age: age,
  },
  VolumeAttributesClass: { DriverName: text('driverName'), Age: age },
  VolumeAttachment: {
    // The API server gives this column the format `name` too, so kubectl prefixes its values with the kind.
    Attacher: { cell: text('spec.attacher'), format: 'name' },
    PV: text('spec.source.persistentVolumeName'),
    Node: text('spec.nodeName'),
    Attached: boolean('status.attached'),
    Age: age,
  },
  CSINode: { Drivers: lengthOf('spec.drivers'), Age: age },
  CSIDriver: {
    AttachRequired: boolean('spec.attachRequired'),
    PodInfoOnMount: boolean('spec.podInfoOnMount'),
    StorageCapacity: boolean('spec.storageCapacity'),
    TokenRequests: (driver, nowMs) =>
      driver.has('spec.tokenRequests') ? joined('spec.tokenRequests', 'audience')(driver, nowMs) : UNSET,
    RequiresRepublish: boolean('spec.requiresRepublish'),
    Modes: (driver) => driver.texts('spec.volumeLifecycleModes').join(',') || NONE,
    Age: age,
  },
  CSIStorageCapacity: { StorageClassName: text('storageClassName'), Capacity: text('capacity', UNSET) },
};

function accessModes(parent: Fields): string {
  const modes = parent.texts('accessModes');
  return Object.entries(ACCESS_MODES)
    .flatMap(([mode, short]) => (modes.includes(mode) ? short : []))
    .join(',');
}

function isDefault(storageClass: Fields): boolean {
  return ANNOTATION_DOMAINS.some(
    (domain) => storageClass.entry('metadata.annotations', `${domain}/is-default-class`) === 'true',
  );
}
