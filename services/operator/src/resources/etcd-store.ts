import { REMOTE_PROVIDER_NAMES } from '@etcd-ops/core/providers';
import { z } from 'zod';
import {
  conditionColumn,
  conditionsSchema,
  countOf,
  countSchema,
  recipientsSchema,
  rules,
  secretNameSchema,
  type Kind,
  type Resource,
} from './fields.ts';

const specSchema = z
  .object({
    provider: z.enum(REMOTE_PROVIDER_NAMES).describe('The kind of store.'),
    bucket: z
      .string()
      .max(255)
      .regex(/^[A-Za-z0-9][A-Za-z0-9._-]+$/)
      .describe('The bucket. It must exist.'),
    prefix: z
      .string()
      .max(512)
      .regex(/^[A-Za-z0-9_=-][A-Za-z0-9._=-]*(\/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*\/?$/)
      .optional()
      .describe('The folder in the bucket that contains the repositories.'),
    endpoint: z
      .string()
      .max(1024)
      .regex(/^(https?:\/\/)?[^\s/@?#]+(\/[a-z0-9/]*)?$/)
      .optional()
      .describe("host:port or http(s)://host:port. Default: the provider's own."),
    region: z
      .string()
      .regex(/^[A-Za-z0-9-]{1,64}$/)
      .optional()
      .describe('The region of the bucket.'),
    account: z
      .string()
      .regex(/^[a-z0-9]{3,24}$/)
      .optional()
      .describe('ABS: the storage account. Default: that of the credentials.'),
    forcePathStyle: z
      .boolean()
      .optional()
      .describe('S3: name the bucket in the path and not in the host. Default: found out by a request.'),
    sse: z
      .object({ mode: z.enum(['AES256', 'KMS']), kmsKeyId: z.string().min(1).max(2048).optional() })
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
      .array(
        z
          .string()
          .max(63)
          .regex(/^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$/),
      )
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
  observedGeneration: countSchema.optional(),
  conditions: conditionsSchema.optional().describe('Ready: the operator could list the store with its credentials.'),
});

export type StoreStatus = z.infer<typeof statusSchema>;
export type EtcdStore = Resource<z.infer<typeof specSchema>, StoreStatus>;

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
    { ...conditionColumn('Message', 'Ready', 'message'), priority: 1 },
  ],
};
