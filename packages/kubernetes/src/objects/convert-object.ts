import { messageOfKind, messageType } from './field-types.ts';
import { fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import { toServedVersion } from './served-version.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

export interface Converted {
  object: JsonObject;
  /** False if the result is only an approximation, because an API server would convert some fields differently. */
  isExact: boolean;
}

/** Maps the fields of a stored event to their names in the group events.k8s.io. Source: kubernetes/pkg/apis/events/v1/conversion.go. */
const EVENT_FIELDS = new Map(
  Object.entries({
    involvedObject: 'regarding',
    message: 'note',
    source: 'deprecatedSource',
    firstTimestamp: 'deprecatedFirstTimestamp',
    lastTimestamp: 'deprecatedLastTimestamp',
    count: 'deprecatedCount',
    reportingComponent: 'reportingController',
  }),
);
/** autoscaling/v1 stores an autoscaler's additional metrics, behavior and conditions in annotations with this prefix. */
const SCALER_ANNOTATIONS = 'autoscaling.alpha.kubernetes.io/';

const compatibilityCache = new Map<string, boolean>();

/** Converts a built-in object to another API version of its kind. The object keeps its version if no conversion of its fields is known. */
export function convertObject(given: JsonObject, apiVersion: string): Converted {
  if (given['apiVersion'] === apiVersion) return { object: given, isExact: true };
  const object = toServedVersion(given);
  const [stored, kind] = [textIn(object['apiVersion']), textIn(object['kind'])];
  if (stored === apiVersion) return { object, isExact: true };
  // Events are stored in the core group, so the other version is that of events.k8s.io.
  if (kind === 'Event') {
    const fields = Object.entries(object).filter(([, value]) => value !== '');
    const renamed = fields.map(([name, value]) => [EVENT_FIELDS.get(name) ?? name, value] as const);
    return { object: { ...Object.fromEntries(renamed), apiVersion }, isExact: true };
  }
  if (stored === 'autoscaling/v1' && apiVersion === 'autoscaling/v2') return autoscalerToV2(object);
  if (stored === 'autoscaling/v2' && apiVersion === 'autoscaling/v1') return autoscalerToV1(object);
  // Any other kind is only relabelled, and only if the other version has all of its fields.
  const [from, to] = [messageOfKind(stored, kind), messageOfKind(apiVersion, kind)];
  const isExact = from !== undefined && to !== undefined && fitsInto(from, to);
  return { object: isExact ? { ...object, apiVersion } : object, isExact };
}

/** Returns whether each field of the message type `from` has the same name and structure in the type `to`. */
function fitsInto(from: string, to: string): boolean {
  if (from === to) return true;
  // Only message types, named like `core.v1.PodSpec`, can be compared field by field. Different scalar types never fit.
  if (![from, to].every((type) => type.split('.').length === 3)) return false;
  const pair = `${from} ${to}`;
  if (!compatibilityCache.has(pair)) {
    // Cache the pair as compatible before comparing its fields. That ends the recursion for a message type that contains itself.
    compatibilityCache.set(pair, true);
    const others = [...messageType(to).fields.values()];
    const fits = [...messageType(from).fields.values()].every(({ jsonName, shape, type }) =>
      others.some((other) => other.jsonName === jsonName && other.shape === shape && fitsInto(type, other.type)),
    );
    compatibilityCache.set(pair, fits);
  }
  return compatibilityCache.get(pair)!;
}

function autoscalerToV2(scaler: JsonObject): Converted {
  const { targetCPUUtilizationPercentage: target, ...spec } = objectIn(scaler['spec']);
  const { currentCPUUtilizationPercentage: current, ...status } = objectIn(scaler['status']);
  const cpu = (values: JsonObject): JsonValue => [{ type: 'Resource', resource: { name: 'cpu', ...values } }];
  if (target !== undefined) spec['metrics'] = cpu({ target: { type: 'Utilization', averageUtilization: target } });
  if (current !== undefined) status['currentMetrics'] = cpu({ current: { averageUtilization: current } });
  const annotations = Object.keys(objectIn(fieldAt(scaler, 'metadata', 'annotations')));
  return {
    object: { ...scaler, apiVersion: 'autoscaling/v2', spec, status },
    isExact: !annotations.some((name) => name.startsWith(SCALER_ANNOTATIONS)),
  };
}

function autoscalerToV1(scaler: JsonObject): Converted {
  const { metrics, behavior, ...spec } = objectIn(scaler['spec']);
  const { currentMetrics, conditions, ...status } = objectIn(scaler['status']);
  const cpuOf = (list: JsonValue | undefined, side: string): JsonValue | undefined => {
    const cpu = listIn(list).find((metric) => fieldAt(objectIn(metric), 'resource', 'name') === 'cpu');
    return fieldAt(objectIn(cpu), 'resource', side, 'averageUtilization');
  };
  const [target, current] = [cpuOf(metrics, 'target'), cpuOf(currentMetrics, 'current')];
  if (target !== undefined) spec['targetCPUUtilizationPercentage'] = target;
  if (current !== undefined) status['currentCPUUtilizationPercentage'] = current;
  status['currentReplicas'] ??= 0;
  // Version 1 has fields only for a CPU target. Any other metric, behavior or condition is lost.
  const isOnlyCpu = listIn(metrics).length === (target === undefined ? 0 : 1);
  return {
    object: { ...scaler, apiVersion: 'autoscaling/v1', spec, status },
    isExact: isOnlyCpu && (behavior ?? conditions ?? currentMetrics ?? null) === null,
  };
}
