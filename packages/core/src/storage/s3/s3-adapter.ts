import { CredentialFiles } from '../common/credential-files.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';
import type { Adapter } from '../remote/adapter.ts';

export const s3Adapter: Adapter<S3StoreSpec> = {
  async open(spec) {
    const { S3Bucket } = await import('./s3-bucket.ts');
    return new S3Bucket(spec);
  },
  async checkCredentials(place) {
    const files = new CredentialFiles(place);
    const values = await files.read();
    if (values['roleARN'] === undefined) files.require(values, ['accessKeyID', 'secretAccessKey']);
  },
};
