import type { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { factsOf, objectIn, textIn } from '@etcd-ops/kubernetes/objects';
import { ROOT, type MemoryObjects } from './memory-objects.ts';

/** The Kubernetes controllers that delete things. They act immediately, so that a write in the wrong order always causes damage. */
export class MemoryControllers {
  /** The volumes whose disks a provisioner has deleted. */
  readonly erased: string[] = [];
  /** A provisioner that is down erases nothing, so released volumes stay. */
  isProvisionerUp = true;
  bindsClaims = true;
  readonly #etcd: MemoryEtcd;
  readonly #objects: MemoryObjects;
  #settled = 0;

  constructor(etcd: MemoryEtcd, objects: MemoryObjects) {
    this.#etcd = etcd;
    this.#objects = objects;
  }

  /** Runs them until nothing changes. */
  run(): void {
    while (this.#settled < this.#etcd.revision) {
      this.#settled = this.#etcd.revision;
      this.#collectGarbage();
      for (const path of this.#objects.paths('namespaces/')) this.#emptyNamespace(path);
      for (const path of this.#objects.paths('persistentvolumes/')) this.#syncVolume(path);
    }
  }

  #collectGarbage(): void {
    const all = Object.entries(this.#etcd.values(ROOT))
      .filter(([, value]) => value.startsWith('{'))
      .map(([key]) => key.slice(ROOT.length))
      .map((path) => ({ path, ...factsOf(this.#objects.get(path)!) }));
    const uids = new Set(all.map(({ uid }) => uid));
    for (const { path, owners } of all) {
      if (owners.length > 0 && !owners.some(({ uid }) => uids.has(uid))) this.#objects.delete(path);
    }
  }

  #emptyNamespace(path: string): void {
    const objects = this.#objects;
    if (!factsOf(objects.get(path)!).isBeingDeleted) return;
    const content = (): string[] => objects.paths().filter((one) => one.includes(`/${path.split('/')[1]}/`));
    objects.delete(...content());
    if (content().length === 0) objects.patch(path, { spec: { finalizers: null } });
  }

  /** Source: syncVolume and syncUnboundClaim in kubernetes/pkg/controller/volume/persistentvolume/pv_controller.go. */
  #syncVolume(path: string): void {
    const objects = this.#objects;
    const { namespace, name, uid = '' } = objectIn(objects.field(path, 'spec.claimRef'));
    const [claim, disk] = [`persistentvolumeclaims/${textIn(namespace)}/${textIn(name)}`, path.split('/')[1]!];
    const claimUid = objects.field(claim, 'metadata.uid');
    const phase = objects.field(path, 'status.phase');
    if (uid !== '' && uid !== claimUid) {
      if (phase !== 'Released') objects.patch(path, { status: { phase: 'Released' } });
      if (!this.isProvisionerUp || objects.field(path, 'spec.persistentVolumeReclaimPolicy') !== 'Delete') return;
      if (!this.erased.includes(disk)) this.erased.push(disk);
      objects.delete(path);
    } else if (
      this.bindsClaims &&
      objects.field(claim, 'spec.volumeName') === disk &&
      (uid === '' || phase !== 'Bound')
    ) {
      objects.patch(path, { spec: { claimRef: { uid: claimUid! } }, status: { phase: 'Bound' } });
    }
  }
}
