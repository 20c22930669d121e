import { setVariables } from '../common/machine-env.ts';
import type { Environment } from '../common/proxy-environment.ts';
import type { Adapter } from '../remote/adapter.ts';
import { httpOptionsOf } from '../remote/http-connection.ts';
import type { RemoteBucket } from '../remote/remote-bucket.ts';
import { GcsBucket } from './gcs-bucket.ts';
import { GcsConnection } from './gcs-connection.ts';
import { GcsSettingsSource, type GcsSpec } from './gcs-settings.ts';

export const gcsAdapter: Adapter<GcsSpec> = {
  open: async (spec) => await openGcsBucket(spec, setVariables()),
  async checkCredentials(_, spec) {
    await new GcsSettingsSource(spec, setVariables()).read();
  },
};

/**
 * Opens the Google Cloud Storage bucket of a spec.
 * @throws EtcdOpsError STORE_CREDENTIALS, CONFIG_INVALID.
 */
async function openGcsBucket(spec: GcsSpec, environment: Environment): Promise<RemoteBucket> {
  const source = new GcsSettingsSource(spec, environment);
  const [settings, options] = [await source.read(), await httpOptionsOf(spec, environment)];
  return new GcsBucket(new GcsConnection(spec.bucket, source, settings, options), spec);
}
