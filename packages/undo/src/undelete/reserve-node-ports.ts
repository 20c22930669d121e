import { addressesOf, normalPrefix, textIn, withBytesField } from '@etcd-ops/kubernetes/objects';
import { openValue, plainValue, rootOf } from './decode-key.ts';
import type { TargetStore } from './target-store.ts';
import { nameOfKey, type UndeleteOptions, type UndeleteStep } from './undelete-types.ts';

/**
 * The field number of RangeAllocation.data. The field is a big-endian bitmap, in which bit n is set if the nth port after the start of the
 * range is in use.
 */
const DATA_FIELD = 3;
/** Maximum attempts to update the table of node ports. Each conflict means that the API server allocated a port at the same time. */
const ATTEMPTS_MAX = 5;

type Options = Pick<UndeleteOptions, 'registryPrefixes' | 'encryption'> & { store: TargetStore };

/**
 * Marks the node ports of restored Services as used in the API server's allocation table. The API server repairs that table only every
 * three minutes, and until then it could give the same port to another Service. Changing the table is safe: the API server reloads a table
 * that has changed, and frees any port that no Service uses. Source: kubernetes/pkg/registry/core/service, allocator/storage/storage.go and
 * portallocator/controller/repair.go.
 */
export async function reserveNodePorts(
  steps: readonly Pick<UndeleteStep, 'key' | 'value' | 'object'>[],
  options: Options,
): Promise<void> {
  const services = steps.filter(({ object }) => object?.kind === 'Service');
  const ports = services.flatMap(({ key, value }) => {
    const { stored } = openValue(key, value, options.encryption);
    return 'object' in stored ? addressesOf(stored.object).nodePorts : [];
  });
  if (ports.length === 0) return;
  const root = rootOf(services[0]!.object!, options.registryPrefixes.map(normalPrefix));
  const key = Buffer.from(`${root}/ranges/servicenodeports`);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) if (await markPorts(key, ports, options)) return;
}

/**
 * Marks the ports in the allocation table, and returns false after a write conflict. An unreadable table is left unchanged, for the API
 * server to repair.
 */
async function markPorts(key: Buffer, ports: readonly number[], { store, encryption }: Options): Promise<boolean> {
  const table = (await store.read([key])).get(nameOfKey(key));
  if (table === undefined) return true;
  const { stored, decrypted } = openValue(key, table.value, encryption);
  if (stored.form !== 'protobuf') return true;
  // `range` is a text such as `30000-32767`. The `0x0` keeps an empty bitmap a valid number.
  const [first = 0, last = 0] = textIn(stored.object['range']).split('-').map(Number);
  const usedBits = BigInt(`0x0${Buffer.from(textIn(stored.object['data']), 'base64').toString('hex')}`);
  const inRange = ports.filter((port) => port >= first && port <= last);
  const marked = inRange.reduce((bits, port) => bits | (1n << BigInt(port - first)), usedBits);
  if (marked === usedBits) return true;
  const digits = marked.toString(16);
  const data = Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex');
  const plain = withBytesField(plainValue({ value: table.value, decrypted }), DATA_FIELD, data);
  const value = decrypted === undefined ? plain : encryption!.encrypt(decrypted.key, key, plain);
  return (await store.putAll([{ key, value, expectedModRevision: table.modRevision, lease: 0n }])) !== 'conflict';
}
