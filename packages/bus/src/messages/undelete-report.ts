import { DELETION_KINDS } from '@etcd-ops/undo/deletions';
import { CLAIM_DATA, PENDING_ACTIONS, VOLUME_STATES } from '@etcd-ops/undo/undelete';
import { z } from 'zod';
import { keyTextSchema } from './api/read-api.ts';
import { isoTimeSchema, revisionSchema } from './tasks/task-base.ts';

const count = z.number().int().min(0);

const timeShape = {
  time: isoTimeSchema.exactOptional().describe('when it was captured'),
  before: isoTimeSchema.exactOptional().describe('instead of `time`, if it may have been long before'),
};

const deletionShape = {
  kind: z.enum(DELETION_KINDS).describe('transaction, series, lease or object'),
  revision: revisionSchema.describe('the last one before it'),
  ...timeShape,
  firstKey: keyTextSchema.describe('the key or object that it began with'),
  keys: count.describe('number of selected keys that it removed'),
};

/**
 * The fields that describe the plan of an undelete, and its outcome once it is applied. The "moment" is the revision from which keys are
 * restored. `returns` lists the keys to write, `present` counts those that already exist unchanged, and `leftOut` lists the skipped ones.
 * The fields from `written` on are filled in after writing. Restorers of 0.2 send only some of the fields.
 */
export const undeleteReportShape = {
  ...timeShape,
  deletions: z
    .array(
      z.object({
        target: keyTextSchema.describe('the key, object, prefix or namespace that it is the newest deletion of'),
        ...deletionShape,
        isGuessed: z
          .boolean()
          .exactOptional()
          .describe('no times were recorded, so its extent was judged by revisions'),
        isAfterBackups: z.boolean().exactOptional().describe('read from the history of the live cluster'),
        expiredSince: count.exactOptional().describe('keys that went with their leases after it'),
        earlier: z.array(z.object(deletionShape)).describe('some deletions before it, which are not undone'),
      }),
    )
    .exactOptional()
    .describe('the reason for the moment; absent if it was named'),
  isSnapshotEnd: z
    .boolean()
    .exactOptional()
    .describe('the moment is the end of a snapshot that is older than the loss'),
  accidents: z
    .array(
      z.object({
        id: z.string().describe('for --deletion'),
        parts: count.describe('number of deletions that followed each other closely'),
        isCutOff: z.boolean().exactOptional().describe('the revisions after them cannot be read, so it may have more'),
        left: z
          .object({ keys: count, firstKey: keyTextSchema })
          .exactOptional()
          .describe('what else went in it, and is neither back nor in this plan'),
      }),
    )
    .exactOptional()
    .describe('those that were named as a whole, and those of which this undoes only a part'),
  missingReferences: z
    .array(z.object({ key: keyTextSchema, neededBy: keyTextSchema }))
    .exactOptional()
    .describe('classes, service accounts, Secrets, ConfigMaps, claims and roles that a written object needs in vain'),
  registryPrefixes: z.array(z.string()).exactOptional().describe('as named, or as found in the data'),
  otherRegistries: z
    .array(
      z.object({
        prefix: z.string(),
        deleted: z
          .array(z.string())
          .exactOptional()
          .describe('selected namespaces that were deleted there after the moment, but not below /registry'),
      }),
    )
    .exactOptional()
    .describe('further API servers of this etcd, if objects were selected below the default prefix'),
  otherCluster: z
    .object({ backups: z.string(), live: z.string() })
    .exactOptional()
    .describe('ids of the clusters, if they differ'),
  terminating: z
    .array(z.string())
    .exactOptional()
    .describe('namespaces that are still being deleted: nothing is written into them until they are gone'),
  skipsTerminating: z
    .boolean()
    .exactOptional()
    .describe('their objects are left out, so that other namespaces can be written; otherwise nothing is written'),
  heldNamespaces: z
    .array(
      z.object({
        name: z.string(),
        since: isoTimeSchema.exactOptional().describe('when its deletion began'),
        holders: z.array(z.object({ key: keyTextSchema, finalizers: z.array(z.string()) })).describe('the first 20'),
        message: z.string().exactOptional().describe('what Kubernetes reports besides'),
      }),
    )
    .exactOptional()
    .describe('what keeps the first 20 of them from going'),
  volumes: z
    .array(
      z.object({
        key: keyTextSchema,
        claim: keyTextSchema,
        policy: z.string().describe('its own reclaim policy'),
        state: z
          .enum(VOLUME_STATES)
          .describe('endangered, kept (with Retain), bound (with its own policy again) or lost'),
        wasReleased: z.boolean().exactOptional().describe('a provisioner may have begun to delete its disk'),
        keptFrom: z
          .string()
          .exactOptional()
          .describe('the GitOps controller that may prune its claim, so it stays kept'),
        isBound: z.boolean().exactOptional().describe('it stays kept although it is bound to its claim'),
      }),
    )
    .exactOptional()
    .describe('PersistentVolumes that get the policy Retain first, and their own when their claims are back'),
  gitOps: z
    .array(
      z.object({
        controller: z.string(),
        name: z.string(),
        pause: z.array(z.string()).describe('the words of a command'),
      }),
    )
    .exactOptional()
    .describe('what applies these objects from Git, and would undo the writes; the first 50'),
  replacedClaims: z
    .array(
      z.object({
        key: keyTextSchema,
        volume: z.string().describe('the old one, which still exists'),
        newVolume: z.string().exactOptional(),
        users: z.array(keyTextSchema).describe('the workloads that mounted it'),
        revision: revisionSchema.describe('one that has the old claim'),
      }),
    )
    .exactOptional()
    .describe('claims that were created anew without their volumes; the first 200'),
  blockedWorkloads: z
    .array(z.object({ key: keyTextSchema, message: z.string() }))
    .exactOptional()
    .describe('written, but admission refuses their pods; the first 20'),
  pendingDeletions: z
    .array(
      z.object({
        key: keyTextSchema,
        action: z.enum(PENDING_ACTIONS).describe(PENDING_ACTIONS.join(', ')),
        lostOwner: z.string().exactOptional().describe('it is gone, so cancelling also needs `orphans`'),
      }),
    )
    .exactOptional()
    .describe('claims and volumes that `cancelDeletion` takes out of their deletion'),
  returns: z.array(
    z.object({
      key: keyTextSchema,
      action: z.enum(['create', 'revert']).describe('create, or revert a key that was changed since'),
      orphaned: z.boolean().exactOptional().describe('without ownerReferences'),
      guessedTtlSeconds: count
        .exactOptional()
        .describe('the TTL that it gets, if neither the backups nor the request know that of its lease'),
    }),
  ),
  present: count.exactOptional(),
  leftOut: z.array(
    z.object({
      key: keyTextSchema,
      reason: z
        .string()
        .max(64)
        .describe('such as changed, generated or no-owner; the report for people explains each with --show-all'),
      detail: z.string().exactOptional().describe('such as the owner, key name or address'),
    }),
  ),
  claims: z
    .array(
      z.object({
        key: keyTextSchema,
        volume: z.string().exactOptional().describe('the PersistentVolume that it had'),
        data: z.enum(CLAIM_DATA).describe(CLAIM_DATA.join(', ')),
      }),
    )
    .exactOptional()
    .describe('what became of the data of each PersistentVolumeClaim'),
  notFound: z.array(z.string()).exactOptional().describe('named, but neither in the backups nor in the cluster'),
  written: count.exactOptional(),
  changedMeanwhile: z.array(z.object({ key: keyTextSchema })),
  refused: z
    .array(z.object({ key: keyTextSchema, status: z.int().describe('of HTTP'), message: z.string() }))
    .exactOptional()
    .describe('through an API server: objects that it or its admission did not take'),
  withoutManagers: z
    .array(z.object({ key: keyTextSchema, message: z.string() }))
    .exactOptional()
    .describe('through an API server: objects that are back, but whose fields belong to the manager etcd-ops'),
  verified: count.exactOptional().describe('written keys that were still there when they were read back'),
  vanished: z
    .array(
      z.object({
        key: keyTextSchema,
        reason: z
          .enum(['container', 'owner', 'lease', 'deleted'])
          .describe('container (its namespace or definition), owner, lease or deleted'),
        detail: z.string().exactOptional(),
        generated: z.boolean().exactOptional().describe('controllers recreate it'),
      }),
    )
    .exactOptional()
    .describe('written, and gone again'),
  changedAgain: z
    .array(z.object({ key: keyTextSchema }))
    .exactOptional()
    .describe('written, and overwritten by another writer'),
};
