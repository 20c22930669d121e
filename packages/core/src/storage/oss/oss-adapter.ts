import { CredentialFiles } from '../common/credential-files.ts';
import type { OssStoreSpec } from '../common/store-spec.ts';
import type { Adapter } from '../remote/adapter.ts';

export const ossAdapter: Adapter<OssStoreSpec> = {
  async open(spec) {
    const { openOssBucket } = await import('./oss-open.ts');
    return await openOssBucket(spec);
  },
  async checkCredentials(location) {
    const files = new CredentialFiles(location);
    files.require(await files.read(), ['accessKeyID', 'accessKeySecret']);
  },
};
