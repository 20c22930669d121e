import { loadSdk } from '../common/load-sdk.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';
import type { Adapter } from '../remote/adapter.ts';
import { awsEnvironment } from './s3-env.ts';

export const s3Adapter: Adapter<S3StoreSpec> = {
  async open(spec) {
    const { S3Bucket } = await loadSdk('@aws-sdk/client-s3', () => import('./s3-bucket.ts'));
    return new S3Bucket(spec);
  },
  async checkCredentials(location) {
    const { s3CredentialFiles } = await import('./s3-credential-file.ts');
    const files = s3CredentialFiles(location, awsEnvironment());
    const values = await files.read();
    if (values['roleARN'] === undefined) files.require(values, ['accessKeyID', 'secretAccessKey']);
  },
};
