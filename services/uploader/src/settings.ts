import { concurrencySetting, integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const MIB = 1024 * 1024;

/** The shared description of the concurrency settings. Settings with the same description share a line in docs/SETTINGS.md. */
const AT_A_TIME =
  'Maximum number of uploads that run at the same time. The limit applies separately to deltas and to full snapshots. For the defaults, see docs/operations/scheduling.md.';

/** Settings specific to the uploader. */
export const uploaderSettings = z.object({
  deltaObjectBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 16 * MIB }).describe(
    'Maximum size of a delta. Each delta is built in memory, and uploaded with one conditional request.',
  ),
  deltaConcurrencyMax: concurrencySetting(256).describe(AT_A_TIME),
  fullConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  spoolBytesMax: integerSetting({ min: MIB, max: Number.MAX_SAFE_INTEGER, default: 64 * 1024 * MIB }).describe(
    'Maximum size of one full snapshot in the spool directory, where snapshots are kept until they are uploaded.',
  ),
  taskAttemptsMax: integerSetting({ min: 1, max: 100, default: 5 }).describe(
    'Maximum number of attempts for an upload task.',
  ),
  taskBackoffMs: integerSetting({ min: 1, max: 600_000, default: 1_000 }).describe(
    'Delay before the first retry of an upload task. The delay grows with each retry.',
  ),
  spoolFullBackoffMs: integerSetting({ min: 0, max: 600_000, default: 0 }).describe(
    'Delay before a full snapshot is retried if the spool directory (temporary storage for snapshots) has run out of space. The delay doubles with each retry. No other full snapshot of the cluster can run during the delay. If the value is 0, the task fails immediately, and the scheduler requests the snapshot again later.',
  ),
  taskAckWaitMs: integerSetting({ min: 1_000, max: 600_000, default: 30_000 }).describe(
    'If an uploader sends no heartbeat for this long, its task is reassigned to another uploader.',
  ),
});

export type UploaderSettings = z.output<typeof uploaderSettings>;
