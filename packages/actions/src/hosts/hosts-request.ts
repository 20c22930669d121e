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
import { warningsShape } from '../restore/restore-result.ts';
import type { Connect } from './reach/connect-host.ts';

/** The options of the `etcd-ops recover` commands that work on the members' hosts over SSH. */
export interface HostsRequest {
  /** SSH destinations, as `user@host` or `member=user@host`. */
  ssh: readonly string[];
  /** Members whose hosts the user declares to be off, so that the recovery may leave them out. */
  stopped?: readonly string[] | undefined;
  allowOtherCluster?: boolean | undefined;
  /** The timeout of each single wait. */
  timeoutMs: number;
  /** The plan is only shown, so no host is locked. */
  isPreview?: boolean | undefined;
}

/** A request to replace the data of all members. `wanted` says which state to restore. */
export interface RebuildRequest extends HostsRequest, ResumeChoice {
  action: HostAction;
  wanted: WantedRestore;
  /** The flags that chose the state, as they were typed. A call with the same ones continues an interrupted one. */
  targetFlags: readonly string[];
  /** Members beyond those that the backups and the hosts know. */
  initialCluster?: string | undefined;
  /** Copies of further data directories, on this machine. */
  fromDataDirs?: readonly string[] | undefined;
}

export interface HostsContext extends BackupsContext, Pick<MemberContext, 'onProgress'> {
  connect: Connect;
  /** The bucket is read as it was at this time (`--store-as-of`), so the recovery cannot wait for a new backup. */
  storeAsOfMs?: number | undefined;
  /** ssh may prompt on the terminal, so the hosts are connected one at a time. */
  isInteractive?: boolean | undefined;
  /** Asks the user whether hosts that do not answer are off. Without it, only `stopped` leaves a host out. */
  confirmStopped?: ((risk: LocalizedText) => Promise<boolean>) | undefined;
  /** The user of etcd, and a certificate that replaces those of the hosts. */
  credentials: Pick<EtcdAccess, 'auth' | 'maintenanceAuth' | 'tls'>;
  /** This is called once, if the keys of the backups do not decrypt the files of a blank host. */
  obtainRecoveryKey?: (opens: (key: Identities) => Promise<boolean>) => Promise<Identities | undefined>;
  /** This is called when all hosts have recorded a step or the end. */
  onRecord?: ((record: HostRecord) => Promise<void>) | undefined;
  onRestoreProgress?: OnRestoreProgress | undefined;
}

export const hostsResultSchema = z.object({
  isPlan: z.boolean(),
  token: z.string().describe('of the new cluster'),
  isContinued: z.boolean().describe('an interrupted call has begun it'),
  steps: z.array(z.enum(STEP_NAMES)).describe('those of this call'),
  hosts: z.array(
    z.object({
      name: z.string().describe('of the member'),
      host: z.string(),
      service: z.string().describe('the systemd unit, or the manifest of the static pod'),
      version: z.string().optional(),
      dataDir: z.string(),
      walDir: z.string().optional(),
      freeBytes: z.int(),
      files: z
        .array(z.object({ path: z.string(), state: z.enum(['new', 'same', 'replaced', 'skipped']) }))
        .optional()
        .describe('what a blank host gets from the backups'),
    }),
  ),
  absent: z.array(z.string()).describe('members that are left out'),
  replaced: z.array(z.string()).describe('recorded members that hosts at new addresses stand in for'),
  revision: z.int().optional().describe('of the restored state'),
  raisedTo: z.int().optional(),
  freshness: backupFreshnessSchema.optional(),
  otherApiServers: z
    .array(z.string())
    .optional()
    .describe('addresses of API servers that are not stopped; empty: none is known'),
  v2Keys: z.array(z.string()).optional().describe('the first names of the v2 API, which the new cluster lacks'),
  ...warningsShape,
  backups: z.enum(['continue', 'unknown']).optional().describe('continue, or unknown: no daemon was known to run'),
});
export type HostsResult = z.infer<typeof hostsResultSchema>;
