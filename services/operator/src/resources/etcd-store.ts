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
    provider: z.enum(REMOTE_PROVIDER_NAMES).describe('The object storage provider.'),
    bucket: textMatching(
      /^[A-Za-z0-9][A-Za-z0-9._-]+$/,
      255,
      'write only the name of the bucket; put a folder name into the field prefix',
    ).describe('The bucket. It must exist.'),
    prefix: textMatching(
      /^[A-Za-z0-9_=-][A-Za-z0-9._=-]*(\/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*\/?$/,
      512,
      'write a path such as etcd/prod, using letters, digits and . _ = -; no folder may begin with a dot or a slash',
    )
      .optional()
      .describe('The folder in the bucket under which the backups of all clusters are stored.'),
    endpoint: textMatching(
      /^(https?:\/\/)?[^\s/@?#]+(\/[a-z0-9/]*)?$/,
      1024,
      'write host:port or http(s)://host:port, without credentials',
    )
      .optional()
      .describe(
        "The address of the store, as host:port or http(s)://host:port. Default: the provider's standard endpoint.",
      ),
    region: textMatching(/^[A-Za-z0-9-]{1,64}$/, 64, 'write a region such as eu-central-1')
      .optional()
      .describe('The region of the bucket.'),
    account: textMatching(/^[a-z0-9]{3,24}$/, 24, 'write 3 to 24 lower-case letters and digits')
      .optional()
      .describe('The Azure storage account. Used only with the provider ABS. Default: the account in the credentials.'),
    forcePathStyle: z
      .boolean()
      .optional()
      .describe(
        'For S3 only: puts the bucket name in the URL path instead of the host name. Default: detected automatically.',
      ),
    sse: z
      .object({
        mode: z
          .enum(['AES256', 'KMS'])
          .describe("AES256 uses keys that the store manages. KMS uses the provider's key management service."),
        kmsKeyId: z
          .string()
          .min(1)
          .max(2048)
          .optional()
          .describe("The id of the KMS key. Default: the provider's default key."),
      })
      .optional()
      .describe(
        'Enables server-side encryption of the objects at rest, with keys that the store manages or with a KMS key.',
      ),
    credentials: z
      .object({
        secretName: secretNameSchema.optional(),
        podIdentity: z
          .literal(true)
          .optional()
          .describe(
            "Authenticates with the cloud identity of the etcd-ops pods. This is allowed only for an EtcdStore in the operator's namespace.",
          ),
      })
      .meta(rules([`${countOf('secretName', 'podIdentity')} == 1`, 'set either secretName or podIdentity']))
      .describe('How etcd-ops authenticates to the object store.'),
    encryption: z
      .object({
        recipients: recipientsSchema.describe(
          'The public age keys to which backups are encrypted. Each of the matching private keys can decrypt every backup by itself.',
        ),
      })
      .optional()
      .describe('Encrypts all backups for this store in the etcd-ops pods, before they are uploaded.'),
    encrypt: z
      .literal(false)
      .optional()
      .describe(
        'Turns encryption off for EtcdBackups that have no public keys. Without this field, an encrypted repository stays encrypted with its recorded keys.',
      ),
    allowedNamespaces: z
      .array(textMatching(/^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$/, 63, 'write the name of a namespace, or * for all'))
      .max(2_000)
      .optional()
      .describe('Other namespaces whose EtcdBackups may use this store. `*` allows all namespaces.'),
  })
  .meta(
    rules(
      ["!has(self.forcePathStyle) || self.provider == 'S3'", 'forcePathStyle is allowed only with the provider S3'],
      ["!has(self.account) || self.provider == 'ABS'", 'account is allowed only with the provider ABS'],
      ['!has(self.encrypt) || !has(self.encryption)', 'set either encryption or encrypt'],
    ),
  );

const statusSchema = z.object({
  observedGeneration: generationSchema,
  observedAt: timeSchema
    .optional()
    .describe('When the store was last checked. The operator checks it every five minutes.'),
  conditions: conditionsSchema
    .optional()
    .describe('The condition Ready is true if the operator could list the bucket with the configured credentials.'),
});

export type StoreStatus = z.infer<typeof statusSchema>;
export type EtcdStore = Resource<z.infer<typeof specSchema>, StoreStatus>;

/** The custom resource EtcdStore, which declares a bucket for backups and its credentials. */
export const STORES: Kind = {
  kind: 'EtcdStore',
  plural: 'etcdstores',
  description: 'A bucket for etcd backups. Deleting this resource keeps the backups in the bucket.',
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
