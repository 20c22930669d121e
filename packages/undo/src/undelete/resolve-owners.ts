import {
  factsOf,
  removeOwnerReferences,
  splitApiVersion,
  type ObjectLocation,
  type OwnerReference,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';
import type { ClusterEvidence } from './cluster-evidence.ts';
import type { LeftOutCause } from './undelete-types.ts';

/** An object that is restored unless its owners are gone. */
export interface Candidate {
  location: ObjectLocation;
  /** The unencrypted value to write, and the object decoded from it. */
  plain: Buffer;
  stored: StoredObject;
  /** The earliest stage in which the object may be written. Stages are groups of writes that run one after the other, from 0 upwards. */
  earliest: number;
}

/** An object that will be restored, after its owners have been checked. */
export interface Returning<One extends Candidate> {
  candidate: One;
  /** The unencrypted value to write. If the object is restored without its owners, the value has no ownerReferences. */
  plain: Buffer;
  isOrphaned: boolean;
  /** The stage in which the object is written. It comes after the stages of the object's restored owners. */
  stage: number;
}

export interface ResolvedOwners<One extends Candidate> {
  returning: Returning<One>[];
  leftOut: (LeftOutCause & { candidate: One })[];
}

interface OwnerNode<One extends Candidate> {
  candidate: One;
  owners: readonly OwnerReference[];
  /** The candidates that own this object. `below` lists those that this object owns. */
  above: OwnerNode<One>[];
  below: OwnerNode<One>[];
  /** How many of the object's owners are still undecided, that is, may or may not be restored. */
  undecided: number;
  /** The stage of the object. It is set once the object is known to be restored. */
  stage?: number;
}

/**
 * Decides which objects can be restored, and orders owners before their dependents. Kubernetes' garbage collector deletes an object when
 * none of its owners exists. An object with owners can therefore be restored only if one of them exists or is restored too, or if its
 * ownerReferences are removed.
 */
export function resolveOwners<One extends Candidate>(
  candidates: readonly One[],
  { evidence, orphans }: { evidence: ClusterEvidence; orphans: boolean },
): ResolvedOwners<One> {
  const nodes = buildOwnerGraph(candidates);
  const result: ResolvedOwners<One> = { returning: [], leftOut: [] };
  // This is a topological sort. An object is decided once all its owners are, and the loop also visits the nodes that it appends.
  const ready = nodes.filter(({ undecided }) => undecided === 0);
  for (const node of ready) {
    const { candidate, owners, above } = node;
    // An owner that is left out has no stage.
    const ownerStages = above.flatMap(({ stage }) => stage ?? []);
    const [firstOwner] = owners;
    const isOrphaned =
      firstOwner !== undefined && ownerStages.length === 0 && !owners.some(({ uid }) => evidence.ownerUids.has(uid));
    if (isOrphaned && !orphans) {
      result.leftOut.push({ candidate, reason: 'no-owner', detail: `${firstOwner.kind} ${firstOwner.name}` });
    } else {
      node.stage = Math.max(candidate.earliest, ...ownerStages.map((stage) => stage + 1));
      const plain = isOrphaned ? removeOwnerReferences(candidate.plain)! : candidate.plain;
      result.returning.push({ candidate, plain, isOrphaned, stage: node.stage });
    }
    for (const next of node.below) if (--next.undecided === 0) ready.push(next);
  }
  // The remaining objects own each other in a cycle, or depend on such a cycle. They are all restored together, after everything else.
  const cycle = nodes.filter(({ undecided }) => undecided > 0).map(({ candidate }) => candidate);
  const afterAllOthers = result.returning.reduce((highest, one) => Math.max(highest, one.stage), -1) + 1;
  const stage = cycle.reduce((lowest, { earliest }) => Math.max(lowest, earliest), afterAllOthers);
  for (const candidate of cycle) {
    result.returning.push({ candidate, plain: candidate.plain, isOrphaned: false, stage });
  }
  return result;
}

function buildOwnerGraph<One extends Candidate>(candidates: readonly One[]): OwnerNode<One>[] {
  const nodes = candidates.map((candidate): OwnerNode<One> => {
    const owners = 'object' in candidate.stored ? factsOf(candidate.stored.object).owners : [];
    return { candidate, owners, above: [], below: [], undecided: 0 };
  });
  const byIdentity = Map.groupBy(nodes, ({ candidate }) => identityOf(candidate));
  for (const node of nodes) {
    const identities = node.owners.flatMap((owner) => possibleIdentities(owner, node.candidate.location));
    node.above = identities.flatMap((identity) => byIdentity.get(identity) ?? []);
    node.undecided = node.above.length;
    for (const owner of node.above) owner.below.push(node);
  }
  return nodes;
}

/**
 * Returns an id for an object: its uid, or the parts of its etcd key if it is encrypted. The key of a custom resource contains its API
 * group, but not its kind.
 */
function identityOf({ stored, location: { kind, group, namespace = '', name } }: Candidate): string {
  return 'object' in stored ? factsOf(stored.object).uid : `${kind ?? group}/${namespace}/${name}`;
}

/** Returns every id that `identityOf` may have given to this owner. */
function possibleIdentities({ uid, kind, apiVersion, name }: OwnerReference, { namespace }: ObjectLocation): string[] {
  const scopes = namespace === undefined ? [''] : [namespace, ''];
  const { group } = splitApiVersion(apiVersion);
  return [uid, ...[kind, group].flatMap((type) => scopes.map((scope) => `${type}/${scope}/${name}`))];
}
