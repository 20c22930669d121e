import type { Identities } from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { backupFreshnessSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { STEP_NAMES, type HostAction, type HostRecord } from '@etcd-ops/health/recovery';
import type { MemberContext } from '../members/member-context.ts';
import type { BackupsContext } from '../recover/compare-with-backups.ts';
import type { ResumeChoice } from '../recover/resume-rules.ts';
import type { OnRestoreProgress, WantedRestore } from '../restore/restore-request.ts';
import { warningsAndNotesShape } from '../restore/restore-result.ts';
import type { Connect } from './reach/connect-host.ts';

/** The options of the `etcd-ops recover` commands that work on the members' hosts over SSH. */
export interface HostsRequest {
  /** SSH destinations, as `user@host` or `member=user@host`. */
  ssh: readonly string[];
  /** Members whose hosts the user has confirmed to be off, so that the recovery may leave them out. */
  stopped?: readonly string[] | undefined;
  allowOtherCluster?: boolean | undefined;
  /** The timeout for each individual wait. */
  timeoutMs: number;
  /** True if the plan is only shown. No host is then locked. */
  isPreview?: boolean | undefined;
}

/** A request to replace the data of all members. `wanted` says which state to restore. */
export interface RebuildRequest extends HostsRequest, ResumeChoice {
  action: HostAction;
  wanted: WantedRestore;
  /**
   * The flags that selected the state to restore, as the user typed them. An interrupted recovery is resumed if it used these same flags.
   */
  targetFlags: readonly string[];
  /** Additional members that are listed neither in the backups nor on the hosts. */
  initialCluster?: string | undefined;
  /** Paths on this machine with copies of additional data directories. */
  fromDataDirs?: readonly string[] | undefined;
}

export interface HostsContext extends BackupsContext, Pick<MemberContext, 'onProgress'> {
  connect: Connect;
  /** Set if the bucket is read as it was at this earlier time (`--store-as-of`). The recovery then cannot wait for a new backup. */
  storeAsOfMs?: number | undefined;
  /** True if ssh may prompt on the terminal. In that case, the command connects to one host at a time. */
  isInteractive?: boolean | undefined;
  /** Asks the user whether unreachable hosts are off. Without this callback, only the hosts in `stopped` are left out. */
  confirmStopped?: ((risk: LocalizedText) => Promise<boolean>) | undefined;
  /** The etcd login, and a client certificate to use instead of the certificates on the hosts. */
  credentials: Pick<EtcdAccess, 'auth' | 'maintenanceAuth' | 'tls'>;
  /**
   * Asks the user for the recovery key. It is called once, if the available keys cannot decrypt the backed-up files for a reinstalled host.
   */
  obtainRecoveryKey?: (opens: (key: Identities) => Promise<boolean>) => Promise<Identities | undefined>;
  /** Called each time that all hosts have saved the recovery's progress: at each step, and at the end. */
  onRecord?: ((record: HostRecord) => Promise<void>) | undefined;
  onRestoreProgress?: OnRestoreProgress | undefined;
}

export const hostsResultSchema = z.object({
  isPlan: z.boolean(),
  token: z.string().describe('the initial cluster token of the new cluster'),
  isContinued: z.boolean().describe('whether this run resumes an interrupted recovery'),
  steps: z.array(z.enum(STEP_NAMES)).describe('the steps of this run'),
  hosts: z.array(
    z.object({
      name: z.string().describe('the name of the member'),
      host: z.string(),
      service: z.string().describe('the systemd unit, or the manifest of the static pod'),
      version: z.string().optional(),
      dataDir: z.string(),
      walDir: z.string().optional(),
      freeBytes: z.int(),
      files: z
        .array(z.object({ path: z.string(), state: z.enum(['new', 'same', 'replaced', 'skipped']) }))
        .optional()
        .describe('the files that are restored from the backups to a host without etcd'),
    }),
  ),
  absent: z.array(z.string()).describe('members that are left out of the new cluster'),
  replaced: z.array(z.string()).describe('members that are replaced by hosts at new addresses'),
  revision: z.int().optional().describe('the revision of the restored state'),
  raisedTo: z.int().optional(),
  freshness: backupFreshnessSchema.optional(),
  otherApiServers: z
    .array(z.string())
    .optional()
    .describe('addresses of API servers that the recovery does not stop; empty if their addresses are unknown'),
  v2Keys: z
    .array(z.string())
    .optional()
    .describe('the first top-level keys of the v2 API, which the new cluster does not have'),
  ...warningsAndNotesShape,
  backups: z.enum(['continue', 'unknown']).optional().describe('continue, or unknown if no running daemon was found'),
});
export type HostsResult = z.infer<typeof hostsResultSchema>;
