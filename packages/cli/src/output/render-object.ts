import { formatYaml } from '@etcd-ops/actions/yaml';
import type { JsonObject } from '@etcd-ops/kubernetes/objects';

/** Formats YAML like `kubectl get -o yaml`. */
export function renderYaml(object: JsonObject): string {
  return formatYaml(object, { sortsFields: true });
}

/** Joins several documents into one file. */
export function joinYaml(documents: readonly string[]): string {
  return documents.join('---\n');
}
