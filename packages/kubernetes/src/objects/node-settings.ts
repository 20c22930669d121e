import { isDeepStrictEqual } from 'node:util';
import { factsOf, fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import type { JsonObject } from './stored-object.ts';

/**
 * Matches the labels with which kubelets and cloud controllers describe the current machine. Source: "Well-Known Labels, Annotations and
 * Taints".
 */
const MACHINE_LABEL = /^(?:(?:beta|node|topology|failure-domain\.beta)\.)?kubernetes\.io\/(?!exclude-from)/;
/** Matches the taints that controllers set while a node starts, fails or is drained. */
const TRANSIENT_TAINT = /^node\.(?:(?:cloudprovider\.)?kubernetes|cilium)\.io\/|ClusterAutoscaler$|^karpenter\.sh\//;

function settingsOf(node: JsonObject): { labels: JsonObject; taints: JsonObject[] } {
  const labels = Object.entries(factsOf(node).labels).filter(([name]) => !MACHINE_LABEL.test(name));
  return {
    labels: Object.fromEntries(labels),
    taints: taintsOf(node).filter(({ key }) => !TRANSIENT_TAINT.test(textIn(key))),
  };
}

/** Returns the names of the labels and taints that users have set on a node. */
export function nodeSettingNames(node: JsonObject): string[] {
  const { labels, taints } = settingsOf(node);
  return [...Object.keys(labels), ...taints.map(nameOfTaint)];
}

/**
 * Copies the labels and taints that users had set on a deleted Node (`old`) to the Node that the kubelet registered again (`now`). Returns
 * undefined if `now` already has all of them.
 */
export function withNodeSettings(now: JsonObject, old: JsonObject): JsonObject | undefined {
  const wanted = settingsOf(old);
  const labels = { ...factsOf(now).labels, ...wanted.labels };
  const present = new Set(taintsOf(now).map(nameOfTaint));
  const missing = wanted.taints.filter((taint) => !present.has(nameOfTaint(taint)));
  if (missing.length === 0 && isDeepStrictEqual(labels, { ...factsOf(now).labels })) return undefined;
  const spec = { ...objectIn(now['spec']), ...(missing.length > 0 && { taints: [...taintsOf(now), ...missing] }) };
  return { ...now, metadata: { ...objectIn(now['metadata']), labels }, spec };
}

function taintsOf(node: JsonObject): JsonObject[] {
  return listIn(fieldAt(node, 'spec', 'taints')).map(objectIn);
}

function nameOfTaint({ key, effect }: JsonObject): string {
  return `${textIn(key)}:${textIn(effect)}`;
}
