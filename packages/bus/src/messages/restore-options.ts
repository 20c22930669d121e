import { posix } from 'node:path';
import { BCRYPT_HASH, ETCD_TARGETS } from '@etcd-ops/core';
import { z } from 'zod';
import { destinationNameSchema } from './destination-spec.ts';
import { restoreChangesShape } from './restore-changes.ts';
import { nameSchema } from './tasks/task-base.ts';

export const pathSchema = z.string().min(1).max(4096);

const dataDirsSchema = z
  .array(z.strictObject({ member: nameSchema, dataDir: pathSchema, walDir: pathSchema.exactOptional() }))
  .min(1)
  .max(64)
  .check(checkDataDirs);
type DataDirs = { member: string; dataDir: string; walDir?: string }[];

/**
 * Rejects conflicting directories when the request is validated. Without this check, the conflict might be noticed only half an hour later,
 * on the host that runs the restore.
 */
function checkDataDirs({ value, issues }: { value: DataDirs; issues: z.core.$ZodRawIssue[] }): void {
  const members = new Set<string>();
  const paths: string[] = [];
  for (const [index, { member, dataDir, walDir }] of value.entries()) {
    const refuse = (field: string, input: string, message: string) =>
      issues.push({ code: 'custom', path: [index, field], message, input });
    if (members.has(member)) refuse('member', member, `the member ${member} already has a directory`);
    members.add(member);
    for (const [field, path] of Object.entries({ dataDir, walDir })) {
      if (path === undefined) continue;
      const normalized = posix.join(path, '/');
      if (paths.includes(normalized)) {
        refuse(field, path, `${path} is named twice: the directories must all be different`);
      } else if (paths.some((other) => normalized.startsWith(other) || other.startsWith(normalized))) {
        refuse(field, path, `${path} and another directory are nested: no directory may be inside another`);
      }
      paths.push(normalized);
    }
  }
}

/**
 * Options for generating the files that start each etcd member, such as a systemd unit. Except for `startFiles`, these paths refer to the
 * members' hosts. The restore service only copies them into the generated files, and does not open them.
 */
const startFilesShape = {
  /** The parent directory for the generated start-up files. The restore service creates one subdirectory in it for each member. */
  startFiles: pathSchema.exactOptional(),
  startDataDir: pathSchema.exactOptional(),
  clientUrls: z.string().min(1).max(65_536).exactOptional(),
  etcdImage: z.string().min(1).max(1024).exactOptional(),
  cacert: pathSchema.exactOptional(),
  cert: pathSchema.exactOptional(),
  key: pathSchema.exactOptional(),
};

/** The options that say which files a restore writes, and for which members. Restore requests and the restore task share these options. */
export const restoreOptionsShape = {
  /** One data directory for each member to write, with the member's name. */
  dataDirs: dataDirsSchema,
  /** Same syntax as etcd's --initial-cluster: `m1=http://10.0.0.1:2380,m2=...`. */
  initialCluster: z.string().min(1).max(65_536),
  token: z.string().min(1).max(256).default('etcd-cluster'),
  target: z.enum(ETCD_TARGETS).exactOptional(),
  /** Restores from this copy destination instead of the primary store. */
  destination: destinationNameSchema.exactOptional(),
  /**
   * Accepts an older state instead of refusing the restore. It applies to `latest` if the newest captured revisions cannot be restored, and
   * to a time whose state is unknown.
   */
  allowOlder: z.boolean().exactOptional(),
  skipHashCheck: z.boolean().exactOptional(),
  /** The checksum that is verified while objects are read. The default is `crc`. */
  verify: z.enum(['crc', 'sha256']).exactOptional(),
  /** Number of deltas fetched in parallel; default 4. */
  maxFetchers: z.number().int().min(1).max(64).exactOptional(),
  /**
   * Writes a standard snapshot file, `snapshot.db`, instead of a data directory. The request must name exactly one member, whose directory
   * receives the file.
   */
  snapshotFile: z.literal(true).exactOptional(),
  /**
   * Maps etcd user names to bcrypt hashes that replace their passwords from the backup. Tasks are stored in NATS, so they never contain
   * plain passwords.
   */
  passwordHashes: z
    .record(z.string().min(1).max(256), z.string().regex(BCRYPT_HASH, 'must be a bcrypt hash, not the password'))
    .refine((hashes) => Object.keys(hashes).length <= 100, 'must name at most 100 users')
    .exactOptional(),
  ...restoreChangesShape,
  ...startFilesShape,
};
