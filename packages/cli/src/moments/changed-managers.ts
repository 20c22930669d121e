import { loadKubernetes } from '@etcd-ops/core';

/** Only values that may be objects are decoded: protobuf by its first bytes, JSON and CBOR by the name of the field. */
function mayHaveManagers(value: Uint8Array): boolean {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  return bytes.toString('latin1', 0, 4) === 'k8s\0' || bytes.includes('managedFields');
}

/** Returns the field managers, such as `kubectl-edit`, that the API server recorded for a change of an object. */
export async function changedManagers(
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
): Promise<string[]> {
  if (before === undefined || after === undefined || !mayHaveManagers(after)) return [];
  const { readStoredObject, formatJson } = await loadKubernetes();
  const entriesOf = (value: Uint8Array): Map<string, string> => {
    const stored = readStoredObject(value);
    const metadata = ('object' in stored ? stored.object['metadata'] : undefined) as
      | { managedFields?: unknown }
      | undefined;
    const entries = (Array.isArray(metadata?.managedFields) ? metadata.managedFields : []) as Record<string, string>[];
    // A manager that only loses fields to another one keeps its time.
    return new Map(
      entries.map(({ manager = '', operation = '', subresource = '', time = '' }) => [
        formatJson([manager, operation, subresource, time]),
        manager,
      ]),
    );
  };
  const known = entriesOf(before);
  return [...new Set([...entriesOf(after)].flatMap(([entry, manager]) => (known.has(entry) ? [] : [manager])))];
}
