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

/** Refuses directories that would otherwise fail half an hour later, on the host that restores. */
function checkDataDirs({ value, issues }: { value: DataDirs; issues: z.core.$ZodRawIssue[] }): void {
  const members = new Set<string>();
  const places: string[] = [];
  for (const [index, { member, dataDir, walDir }] of value.entries()) {
    const refuse = (field: string, input: string, message: string) =>
      issues.push({ code: 'custom', path: [index, field], message, input });
    if (members.has(member)) refuse('member', member, `the member ${member} already has a directory`);
    members.add(member);
    for (const [field, path] of Object.entries({ dataDir, walDir })) {
      if (path === undefined) continue;
      const place = posix.join(path, '/');
      if (places.includes(place)) refuse(field, path, `${path} is named twice: every directory needs its own place`);
      else if (places.some((other) => place.startsWith(other) || other.startsWith(place))) {
        refuse(field, path, `${path} and another one lie in each other: every directory needs its own place`);
      }
      places.push(place);
    }
  }
}

/**
 * Options for the files that start each member, such as a systemd unit. Except for `startFiles`, the paths are only written into those
 * files: they belong to the members' hosts, and the restorer does not open them.
 */
const startFilesShape = {
  /** The directory in which the restorer creates a folder of start files for each member. */
  startFiles: pathSchema.exactOptional(),
  startDataDir: pathSchema.exactOptional(),
  clientUrls: z.string().min(1).max(65_536).exactOptional(),
  etcdImage: z.string().min(1).max(1024).exactOptional(),
  cacert: pathSchema.exactOptional(),
  cert: pathSchema.exactOptional(),
  key: pathSchema.exactOptional(),
};

/** What a restore writes, and for which membership; shared by the requests and the task. */
export const restoreOptionsShape = {
  /** One data directory for each member to write, with the member's name. */
  dataDirs: dataDirsSchema,
  /** Same syntax as etcd's --initial-cluster: `m1=http://10.0.0.1:2380,m2=...`. */
  initialCluster: z.string().min(1).max(65_536),
  token: z.string().min(1).max(256).default('etcd-cluster'),
  target: z.enum(ETCD_TARGETS).exactOptional(),
  /** Restores from the copy in this destination of the cluster. */
  destination: destinationNameSchema.exactOptional(),
  /** For `latest`: accept the newest restorable revision even if later ones were captured. Without it, such a restore is refused. */
  allowOlder: z.boolean().exactOptional(),
  skipHashCheck: z.boolean().exactOptional(),
  /** The checksum with which objects are read; default crc. */
  verify: z.enum(['crc', 'sha256']).exactOptional(),
  /** Number of deltas fetched in parallel; default 4. */
  maxFetchers: z.number().int().min(1).max(64).exactOptional(),
  /**
   * Writes the moment as `snapshot.db`, a standard snapshot file, into the directory of the only member named, instead of a data
   * directory.
   */
  snapshotFile: z.literal(true).exactOptional(),
  /** By user, the bcrypt hash that replaces the password in the backup. Tasks are stored in NATS, so they hold no password itself. */
  passwordHashes: z
    .record(z.string().min(1).max(256), z.string().regex(BCRYPT_HASH, 'must be a bcrypt hash, not the password'))
    .refine((hashes) => Object.keys(hashes).length <= 100, 'must name at most 100 users')
    .exactOptional(),
  ...restoreChangesShape,
  ...startFilesShape,
};
