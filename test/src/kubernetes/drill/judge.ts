import { inspect, isDeepStrictEqual } from 'node:util';
import type { CliResult } from '../../fixture/index.ts';
import type { KubernetesObject } from '../start-kubernetes.ts';
import { isTracked, lasting, phaseOf, type ClusterState, type Listed } from './cluster-state.ts';

/** What the API server listed before the accident, after it, and after undelete. */
export interface States {
  before: ClusterState;
  damaged: ClusterState;
  after: ClusterState;
}

interface Mention {
  key: string;
  reason: string;
}

interface Report {
  leftOut: Mention[];
  vanished?: Mention[];
  changedMeanwhile?: string[];
  claims?: { volume?: string; data: string }[];
}

/** Reasons for skipping an object that imply no loss, because a controller will recreate the object. */
const PROMISES = new Set(['generated', 'ephemeral', 'event', 'allocation']);

/** Returns what is wrong after `undelete -o json`, judged by the listings of the API server. */
export function faultsOfUndelete(states: States, result: CliResult, excuses: readonly string[]): string[] {
  if (!result.stdout.startsWith('{')) return [`undelete ended with ${result.exitCode} and no report`];
  const { before, damaged, after } = states;
  const report = JSON.parse(result.stdout) as Report;
  const mentions = [
    ...report.leftOut.filter(({ reason }) => !PROMISES.has(reason)),
    ...(report.vanished ?? []).map(({ key }) => ({ key, reason: 'vanished' })),
    ...(report.changedMeanwhile ?? []).map((key) => ({ key, reason: 'changed-meanwhile' })),
  ];
  const lostVolumes = (report.claims ?? []).flatMap(({ volume, data }) => (data === 'gone' ? [volume] : []));
  // An encrypted object hides its owners, so it is written even if one of them had to stay out.
  const mayLackOwner = mentions.some(({ reason }) => reason === 'encryption-key');
  const isExcused = (reason: string): boolean => excuses.includes(reason) || (reason === 'vanished' && mayLackOwner);
  const faults: string[] = [];
  let named = 0;
  for (const old of [...before.values()].filter(isTracked)) {
    const difference = differenceOf(old, states);
    if (difference === undefined) continue;
    const mention = mentions.find(({ key }) => isKeyOf(key, old));
    named++;
    if (old.object.kind === 'PersistentVolume' && lostVolumes.includes(old.object.metadata.name)) continue;
    if (mention !== undefined && isExcused(mention.reason)) continue;
    if ((mention === undefined || mention.reason === 'vanished') && lacksNamedOwner(old, states, mentions)) {
      faults.push(`${old.path} is missing, like an owner that the report names as owner-unknown`);
    } else if (mention === undefined) faults.push(`${old.path} is not named, and ${difference}`);
    else faults.push(`${old.path} is left out without need: ${mention.reason}`);
  }
  if (named > 0 && result.exitCode === 0) faults.push(`undelete ended with 0, although ${named} objects are not back`);
  if (named === 0 && result.exitCode !== 0 && excuses.length === 0) {
    faults.push('undelete failed, although all is back');
  }
  for (const { path, object } of after.values()) {
    const isLost = object.kind === 'PersistentVolumeClaim' && phaseOf(object) === 'Lost';
    const isNew = damaged.get(path) === undefined || phaseOf(damaged.get(path)!.object) !== 'Lost';
    if (isLost && isNew && lostVolumes.length === 0) faults.push(`${path} is Lost without a word`);
  }
  return [...faults, ...otherChanges(states)];
}

/** Returns what is wrong after `undelete -o yaml` and `kubectl apply`. Identities are new, so names and contents are compared. */
export function faultsOfManifests(states: States, { stderr }: CliResult): string[] {
  const { before, damaged, after } = states;
  const faults: string[] = [];
  for (const { path, plural, object } of [...before.values()].filter(isTracked)) {
    if (damaged.has(path)) continue;
    const now = after.get(path)?.object;
    const isNamed = new RegExp(`${plural}(\\.\\S+)?/${object.metadata.name}\\b|\\(${object.metadata.name}\\)`).test(
      stderr,
    );
    if (object.kind === 'Job' && now !== undefined) faults.push(`${path} runs again`);
    if (now === undefined && !isNamed) faults.push(`${path} is missing and not named`);
    if (now === undefined) continue;
    const isToken = object['type'] === 'kubernetes.io/service-account-token';
    if (isDeepStrictEqual(now['data'], object['data']) === isToken) faults.push(`${path} has the wrong data`);
    const volume = (object['spec'] as { volumeName?: string } | undefined)?.volumeName;
    const isRetained = volume !== undefined && damaged.has(`/api/v1/persistentvolumes/${volume}`);
    if (isRetained && phaseOf(now) !== 'Bound') faults.push(`${path} does not bind its retained volume`);
  }
  return faults;
}

/** Returns whether an object is missing together with its owners, up to one that was left out as `owner-unknown`. */
function lacksNamedOwner({ path, object }: Listed, states: States, mentions: readonly Mention[]): boolean {
  if (states.after.has(path)) return false;
  const references = (object.metadata['ownerReferences'] ?? []) as { uid: string }[];
  return [...states.before.values()]
    .filter((one) => !states.after.has(one.path) && references.some(({ uid }) => uid === one.object.metadata.uid))
    .some(
      (owner) =>
        mentions.some(({ key, reason }) => reason === 'owner-unknown' && isKeyOf(key, owner)) ||
        lacksNamedOwner(owner, states, mentions),
    );
}

function isKeyOf(key: string, { plural, object: { metadata } }: Listed): boolean {
  const namespacePart = metadata.namespace === undefined ? '' : `/${metadata.namespace}`;
  return key.includes(`/${plural}/`) && key.endsWith(`${namespacePart}/${metadata.name}`);
}

function differenceOf({ path, object }: Listed, { before, damaged, after }: States): string | undefined {
  const isRecreated = (one: string): boolean =>
    damaged.has(one) && damaged.get(one)!.object.metadata.uid !== before.get(one)?.object.metadata.uid;
  // A workload that was made anew has a history of its own.
  const isHistory = object.kind === 'ReplicaSet' || object.kind === 'ControllerRevision';
  const [owner] = (object.metadata['ownerReferences'] ?? []) as { kind: string; name: string }[];
  const ownerPath = path.replace(/[^/]+\/[^/]+$/, `${owner?.kind.toLowerCase()}s/${owner?.name}`);
  if (isHistory && (isRecreated(ownerPath) || !after.has(ownerPath))) return undefined;
  const now = after.get(path)?.object;
  if (now === undefined) return 'it is missing';
  if (isRecreated(path) && now.metadata.uid !== damaged.get(path)!.object.metadata.uid) return 'it lost its live uid';
  const [wanted, found] = [object, now].map((one) => (isRecreated(path) ? contentOf(one) : lasting(one)));
  const show = (value: unknown): string => inspect(value, { depth: 8, breakLength: Infinity, compact: true });
  return isDeepStrictEqual(wanted, found) ? undefined : `it was\n    ${show(wanted)}\n  and is\n    ${show(found)}`;
}

function contentOf(object: KubernetesObject): Record<string, unknown> {
  return { ...lasting(object), metadata: object.metadata['labels'] };
}

/** Nothing may appear that did not exist before the accident, and nothing may change that was made after it. */
function otherChanges({ before, damaged, after }: States): string[] {
  const faults: string[] = [];
  for (const one of [...after.values()].filter(isTracked)) {
    const isHistory = one.object.kind === 'ReplicaSet' || one.object.kind === 'ControllerRevision';
    if (!before.has(one.path) && !damaged.has(one.path) && !isHistory) faults.push(`${one.path} appeared`);
  }
  for (const { path, object } of [...damaged.values()].filter(isTracked)) {
    const now = after.get(path)?.object;
    const isSame =
      now !== undefined && (object.kind === 'ReplicaSet' || isDeepStrictEqual(lasting(now), lasting(object)));
    if (!before.has(path) && !isSame) faults.push(`${path} was made after the accident, and has changed`);
  }
  return faults;
}
