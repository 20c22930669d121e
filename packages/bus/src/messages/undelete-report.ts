import { DELETION_KINDS } from '@etcd-ops/undo/deletions';
import { CLAIM_DATA, PENDING_ACTIONS, VOLUME_STATES } from '@etcd-ops/undo/undelete';
import { z } from 'zod';
import { keyTextSchema } from './api/read-api.ts';
import { isoTimeSchema, revisionSchema } from './tasks/task-base.ts';

const count = z.number().int().min(0);

const timeShape = {
  time: isoTimeSchema.exactOptional().describe('when the revision was captured'),
  before: isoTimeSchema
    .exactOptional()
    .describe('replaces `time` if only an upper bound is known; the revision may be much older'),
};

const deletionShape = {
  kind: z.enum(DELETION_KINDS).describe('transaction, series, lease or object'),
  revision: revisionSchema.describe('the last revision before the deletion'),
  ...timeShape,
  firstKey: keyTextSchema.describe('the first key or object that was deleted'),
  keys: count.describe('number of selected keys that were deleted'),
};

/**
 * The fields that describe the plan of an undelete, and its outcome once it is applied. Keys are restored from one point in time. `returns`
 * lists the keys to write, `present` counts those that already exist unchanged, and `leftOut` lists the skipped keys. The fields from
 * `written` on are filled in after writing.
 */
export const undeleteReportShape = {
  ...timeShape,
  deletions: z
    .array(
      z.object({
        target: keyTextSchema.describe('the key, object, prefix or namespace whose most recent deletion this is'),
        ...deletionShape,
        isGuessed: z
          .boolean()
          .exactOptional()
          .describe('no times were recorded, so the extent of the deletion was estimated from revisions'),
        isAfterBackups: z
          .boolean()
          .exactOptional()
          .describe('the deletion is newer than the backups, and was read from the live cluster'),
        expiredSince: count.exactOptional().describe('number of keys whose leases expired after the deletion'),
        earlier: z.array(z.object(deletionShape)).describe('some earlier deletions, which are not undone'),
      }),
    )
    .exactOptional()
    .describe('the deletions that determined the point in time; absent if the request gave a point in time'),
  isSnapshotEnd: z
    .boolean()
    .exactOptional()
    .describe('the point in time is the last revision of a snapshot taken before the keys were lost'),
  accidents: z
    .array(
      z.object({
        id: z.string().describe('the id to pass to --deletion'),
        parts: count.describe('number of deletions that happened in quick succession'),
        isCutOff: z
          .boolean()
          .exactOptional()
          .describe('the following revisions cannot be read, so the group may have more deletions'),
        left: z
          .object({ keys: count, firstKey: keyTextSchema })
          .exactOptional()
          .describe('other keys deleted in this group that are still missing and not in this plan'),
      }),
    )
    .exactOptional()
    .describe('the groups of deletions that were requested as a whole, or that this plan undoes only in part'),
  missingReferences: z
    .array(z.object({ key: keyTextSchema, neededBy: keyTextSchema }))
    .exactOptional()
    .describe(
      'missing classes, service accounts, Secrets, ConfigMaps, claims and roles that a restored object refers to',
    ),
  registryPrefixes: z
    .array(z.string())
    .exactOptional()
    .describe('key prefixes of the API servers, as given or as detected in the data'),
  otherRegistries: z
    .array(
      z.object({
        prefix: z.string(),
        deleted: z
          .array(z.string())
          .exactOptional()
          .describe(
            'selected namespaces that were deleted under this prefix after the point in time, but not under /registry',
          ),
      }),
    )
    .exactOptional()
    .describe('other API servers that use this etcd, if objects were selected under the default prefix'),
  otherCluster: z
    .object({ backups: z.string(), live: z.string() })
    .exactOptional()
    .describe('cluster ids of the backups and of the live cluster, if they differ'),
  terminating: z
    .array(z.string())
    .exactOptional()
    .describe('namespaces that are still terminating; nothing is written to them until their deletion has finished'),
  skipsTerminating: z
    .boolean()
    .exactOptional()
    .describe(
      'objects in terminating namespaces are skipped, so that other namespaces can be restored; otherwise nothing is written',
    ),
  heldNamespaces: z
    .array(
      z.object({
        name: z.string(),
        since: isoTimeSchema.exactOptional().describe('when the deletion of the namespace began'),
        holders: z
          .array(z.object({ key: keyTextSchema, finalizers: z.array(z.string()) }))
          .describe('the first 20 objects that block the deletion'),
        message: z.string().exactOptional().describe('any further reason that Kubernetes reports'),
      }),
    )
    .exactOptional()
    .describe('what blocks the deletion of the first 20 terminating namespaces'),
  volumes: z
    .array(
      z.object({
        key: keyTextSchema,
        claim: keyTextSchema,
        policy: z.string().describe('the original reclaim policy of the volume'),
        state: z
          .enum(VOLUME_STATES)
          .describe('endangered (at risk of deletion), kept (set to Retain), bound (original policy restored) or lost'),
        wasReleased: z
          .boolean()
          .exactOptional()
          .describe('a provisioner may have begun to delete the disk of the volume'),
        keptFrom: z
          .string()
          .exactOptional()
          .describe('the GitOps controller that may prune the claim, so the volume keeps the policy Retain'),
        isBound: z
          .boolean()
          .exactOptional()
          .describe('the volume keeps the policy Retain although it is bound to its claim'),
      }),
    )
    .exactOptional()
    .describe(
      'PersistentVolumes that are first set to Retain, and get their original policy back once their claims are restored',
    ),
  gitOps: z
    .array(
      z.object({
        controller: z.string(),
        name: z.string(),
        pause: z.array(z.string()).describe('the command that pauses the controller, as a list of arguments'),
      }),
    )
    .exactOptional()
    .describe('the first 50 GitOps resources that apply these objects from Git and would revert the writes'),
  replacedClaims: z
    .array(
      z.object({
        key: keyTextSchema,
        volume: z.string().describe('the old volume, which still exists'),
        newVolume: z.string().exactOptional(),
        users: z.array(keyTextSchema).describe('the workloads that mounted the claim'),
        revision: revisionSchema.describe('a revision at which the old claim exists'),
      }),
    )
    .exactOptional()
    .describe('the first 200 claims that were recreated without their old volumes'),
  blockedWorkloads: z
    .array(z.object({ key: keyTextSchema, message: z.string() }))
    .exactOptional()
    .describe('the first 20 restored workloads whose pods are rejected by admission control'),
  pendingDeletions: z
    .array(
      z.object({
        key: keyTextSchema,
        action: z.enum(PENDING_ACTIONS).describe(PENDING_ACTIONS.join(', ')),
        lostOwner: z
          .string()
          .exactOptional()
          .describe('an owner that no longer exists, so cancelling the deletion also needs `orphans`'),
      }),
    )
    .exactOptional()
    .describe('claims and volumes whose pending deletion `cancelDeletion` cancels'),
  returns: z.array(
    z.object({
      key: keyTextSchema,
      action: z.enum(['create', 'revert']).describe('create, or revert a key that was changed since'),
      orphaned: z.boolean().exactOptional().describe('written without its ownerReferences'),
      guessedTtlSeconds: count
        .exactOptional()
        .describe('the TTL that the key gets if neither the backups nor the request give the TTL of its lease'),
    }),
  ),
  present: count.exactOptional(),
  leftOut: z.array(
    z.object({
      key: keyTextSchema,
      reason: z
        .string()
        .max(64)
        .describe('such as changed, generated or no-owner; the text output explains each reason with --show-all'),
      detail: z.string().exactOptional().describe('such as the owner, key name or address'),
      hasOnlyMoved: z.literal(true).exactOptional().describe('a Service that differs only in its addresses'),
    }),
  ),
  claims: z
    .array(
      z.object({
        key: keyTextSchema,
        volume: z.string().exactOptional().describe('the PersistentVolume that the claim was bound to'),
        data: z.enum(CLAIM_DATA).describe(CLAIM_DATA.join(', ')),
      }),
    )
    .exactOptional()
    .describe('what happened to the data of each PersistentVolumeClaim'),
  notFound: z
    .array(z.string())
    .exactOptional()
    .describe('requested keys or objects that are neither in the backups nor in the cluster'),
  written: count.exactOptional(),
  changedMeanwhile: z.array(z.object({ key: keyTextSchema })),
  refused: z
    .array(z.object({ key: keyTextSchema, status: z.int().describe('HTTP status code'), message: z.string() }))
    .exactOptional()
    .describe('when restoring through an API server: objects that the server or its admission control rejected'),
  withoutManagers: z
    .array(z.object({ key: keyTextSchema, message: z.string() }))
    .exactOptional()
    .describe(
      'when restoring through an API server: restored objects whose fields belong to the field manager etcd-ops',
    ),
  verified: count.exactOptional().describe('number of written keys that were confirmed by reading them back'),
  vanished: z
    .array(
      z.object({
        key: keyTextSchema,
        reason: z
          .enum(['container', 'owner', 'lease', 'deleted'])
          .describe('what caused the deletion: container (its namespace or CRD), owner, lease or deleted'),
        detail: z.string().exactOptional(),
        generated: z.boolean().exactOptional().describe('controllers recreate the object'),
      }),
    )
    .exactOptional()
    .describe('keys that were written, and then deleted again'),
  changedAgain: z
    .array(z.object({ key: keyTextSchema }))
    .exactOptional()
    .describe('keys that were written, and then overwritten by another client'),
};
