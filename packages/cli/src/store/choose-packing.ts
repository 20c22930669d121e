import { newestFullOf, readInventory, readRecipients, type ObjectStore, type Packing } from '@etcd-ops/core';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import { findEncryption, missingKeys } from '@etcd-ops/service-kit';
import { packingOf, type PackingOptions } from '../options/packing-options.ts';
import { chooseEncryption, type EncryptionOptions } from './choose-encryption.ts';
import { requireCurrentHostKeys } from './outdated-keys.ts';
import { storeSpec } from './store-spec.ts';

/**
 * Returns the compression and encryption for a command that writes to a repository without reading etcd, such as `import`. Without public
 * keys or --no-encrypt, what it adds to an encrypted repository is encrypted too.
 * @throws EtcdOpsError as `packingOf`, `findEncryption` and `chooseEncryption`.
 */
export async function choosePacking(
  store: ObjectStore,
  options: PackingOptions & EncryptionOptions & { encrypt?: boolean | undefined },
): Promise<Packing> {
  await requireCurrentHostKeys(options);
  const packing = await packingOf(options);
  if (packing.recipients !== undefined || options.encrypt === false) return packing;
  const spec = (await readStoredSpec(store, options.clusterName))?.spec;
  if (spec !== undefined && spec.encryption === undefined) {
    // This throws if the settings of a copy are from before encryption was turned on.
    const { encrypt: _, ...inheriting } = spec;
    await findEncryption(store, { ...inheriting, store: storeSpec(options) });
  }
  // Without recorded settings, the newest full snapshot shows whether the repository is encrypted.
  const { encryption } = spec ?? newestFullOf(await readInventory(store, options.clusterName))?.manifest ?? {};
  const chosen = encryption && (await chooseEncryption(store, spec, options));
  if (chosen === undefined && options.encrypt === true) throw missingKeys(options.clusterName);
  return { ...packing, recipients: chosen && (await readRecipients(chosen)) };
}
