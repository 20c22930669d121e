import { REMOTE_PROVIDER_NAMES } from '@etcd-ops/core/providers';
import { z } from 'zod';
import {
  conditionColumn,
  conditionsSchema,
  countOf,
  generationSchema,
  OBSERVED_COLUMN,
  recipientsSchema,
  rules,
  secretNameSchema,
  textMatching,
  timeSchema,
  type Kind,
  type Resource,
} from './fields.ts';

const specSchema = z
  .object({
    provider: z.enum(REMOTE_PROVIDER_NAMES).describe('The kind of store.'),
    bucket: textMatching(
      /^[A-Za-z0-9][A-Za-z0-9._-]+$/,
      255,
      'write only the name of the bucket; a folder belongs in prefix',
    ).describe('The bucket. It must exist.'),
    prefix: textMatching(
      /^[A-Za-z0-9_=-][A-Za-z0-9._=-]*(\/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*\/?$/,
      512,
      'write folders such as etcd/prod, of letters, digits and . _ = -, and begin none with a dot or a slash',
    )
      .optional()
      .describe('The folder in the bucket that contains the repositories.'),
    endpoint: textMatching(
      /^(https?:\/\/)?[^\s/@?#]+(\/[a-z0-9/]*)?$/,
      1024,
      'write host:port or http(s)://host:port, without credentials',
    )
      .optional()
      .describe("host:port or http(s)://host:port. Default: the provider's own."),
    region: textMatching(/^[A-Za-z0-9-]{1,64}$/, 64, 'write a region such as eu-central-1')
      .optional()
      .describe('The region of the bucket.'),
    account: textMatching(/^[a-z0-9]{3,24}$/, 24, 'write 3 to 24 lower-case letters and digits')
      .optional()
      .describe('ABS: the storage account. Default: that of the credentials.'),
    forcePathStyle: z
      .boolean()
      .optional()
      .describe('S3: name the bucket in the path and not in the host. Default: found out by a request.'),
    sse: z
      .object({
        mode: z.enum(['AES256', 'KMS']).describe("AES256: the store's own keys. KMS: its key service."),
        kmsKeyId: z.string().min(1).max(2048).optional().describe("The key for KMS. Default: the provider's own."),
      })
      .optional()
      .describe('Asks the store to encrypt objects at rest, with its own keys or its key service.'),
    credentials: z
      .object({
        secretName: secretNameSchema.optional(),
        podIdentity: z
          .literal(true)
          .optional()
          .describe("Use the cloud identity of the services' pods. Only for stores in the operator's namespace."),
      })
      .meta(rules([`${countOf('secretName', 'podIdentity')} == 1`, 'name either secretName or podIdentity']))
      .describe('How the services sign in to the store.'),
    encryption: z
      .object({ recipients: recipientsSchema.describe('Public age keys. Each of them can open every backup.') })
      .optional()
      .describe('Encrypts all backups in this store before they leave the pods.'),
    allowedNamespaces: z
      .array(textMatching(/^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$/, 63, 'write the name of a namespace, or * for all'))
      .max(2_000)
      .optional()
      .describe('Other namespaces whose backups may use this store; `*` allows all.'),
  })
  .meta(
    rules(
      ["!has(self.forcePathStyle) || self.provider == 'S3'", 'forcePathStyle is a setting of S3'],
      ["!has(self.account) || self.provider == 'ABS'", 'account is a setting of ABS'],
    ),
  );

const statusSchema = z.object({
  observedGeneration: generationSchema,
  observedAt: timeSchema.optional().describe('When the store was last checked, which is done every five minutes.'),
  conditions: conditionsSchema.optional().describe('Ready: the operator could list the store with its credentials.'),
});

export type StoreStatus = z.infer<typeof statusSchema>;
export type EtcdStore = Resource<z.infer<typeof specSchema>, StoreStatus>;

/** The custom resource EtcdStore, which declares a bucket for backups and its credentials. */
export const STORES: Kind = {
  kind: 'EtcdStore',
  plural: 'etcdstores',
  description: 'A bucket for backups of etcd. Deleting this resource deletes no backup.',
  spec: specSchema,
  status: statusSchema,
  columns: [
    conditionColumn('Ready', 'Ready', 'status'),
    { name: 'Provider', type: 'string', jsonPath: '.spec.provider' },
    { name: 'Bucket', type: 'string', jsonPath: '.spec.bucket' },
    OBSERVED_COLUMN,
    { ...conditionColumn('Message', 'Ready', 'message'), priority: 1 },
  ],
};
