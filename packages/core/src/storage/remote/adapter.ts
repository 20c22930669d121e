import type { CredentialLocation } from '../common/credential-files.ts';
import type { RemoteBucket } from './remote-bucket.ts';

/** The adapter for one provider. It loads the provider's SDK only in `open`. */
export interface Adapter<Spec> {
  /** Opens the bucket without sending a request to it. */
  open(spec: Spec): Promise<RemoteBucket>;
  /**
   * Reads a folder or file of credentials as `open` would, and sends nothing.
   * @throws EtcdOpsError STORE_CREDENTIALS naming what is missing or unreadable.
   */
  checkCredentials(location: CredentialLocation, spec: Spec): Promise<void>;
}
